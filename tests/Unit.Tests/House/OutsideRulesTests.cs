using System.Xml.Linq;
using YamlDotNet.RepresentationModel;

namespace SwarmOrleans.Tests.Unit.House;

/// <summary>Settings that only a system which the tests lack would show to be wrong.</summary>
public sealed class OutsideRulesTests
{
    // On Apple Silicon, .NET 10.0.12 crashes in a compressed bundle (dotnet/runtime#123324).
    [Fact]
    public void Swarmctl_IsCompressedOnlyForWindows()
    {
        var project = XDocument.Parse(RepositoryFiles.Read("Cli/Cli.csproj"));

        var setting = Assert.Single(project.Descendants("EnableCompressionInSingleFile"));
        Assert.Equal("$(RuntimeIdentifier.StartsWith('win'))", setting.Value);
    }

    // GitHub blocks pull_request_target in public repositories, and sends no pull_request during a merge conflict.
    [Fact]
    public void Preview_IsRemovedOnBothEvents_AndNotDeployedWhenItCloses()
    {
        var yaml = new YamlStream();
        yaml.Load(new StringReader(RepositoryFiles.Read("examples/previews/workflow.yml")));
        var workflow = yaml.Documents[0].RootNode;

        foreach (var name in new[] { "pull_request", "pull_request_target" })
        {
            Assert.Contains("closed", ((YamlSequenceNode)workflow["on"][name]["types"]).Select(type => $"{type}"));
        }

        var removes = $"{workflow["jobs"]["remove"]["if"]}";
        Assert.StartsWith("github.event.action == 'closed'", removes, StringComparison.Ordinal);
        Assert.DoesNotContain("event_name", removes, StringComparison.Ordinal);
        var deploys = $"{workflow["jobs"]["preview"]["if"]}";
        Assert.Contains("&& github.event.action != 'closed'", deploys, StringComparison.Ordinal);
    }
}
