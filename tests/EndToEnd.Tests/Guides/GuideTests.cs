using System.Text;
using System.Text.RegularExpressions;
using CliWrap.Buffered;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// Follows pages on a manager: saves each code block that starts with <c># FILE</c>, and runs the commands of each
/// console block. The test's output is the transcript that the page shows, with m1 to m3 for the lab's h0 to h2.
/// </summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed partial class GuideTests : LabTest
{
    private static readonly LabOptions Options = new() { Images = [new LabImage("busybox")] };

    private string _variables = "";

    [Theory]
    [InlineData("docs/concepts/overview.md")]
    [InlineData("docs/guides/compose.md")]
    [InlineData("docs/reference/tasks/placement.md")]
    [InlineData("docs/reference/releases/rolling-updates.md")]
    [InlineData("docs/guides/routes.md")]
    [InlineData("docs/reference/deployments/secrets.md")]
    [InlineData("docs/reference/deployments/variables.md")]
    [InlineData("docs/operations/monitoring.md")]
    public async Task Commands_PrintWhatThePageShows(string page)
    {
        await StartAsync(Options, "curl", "docker-init");
        await FollowAsync(page);
    }

    [Fact]
    public async Task Volume_MovesAsItsPageShows()
    {
        await StartAsync(Options, "curl", "docker-init");

        // The page moves the volume to this node, so the scheduler must prefer another.
        await Swarm.CtlAsync(
            "service", "create", "--name", "load", "--constraint", $"node.hostname=={Hosts[2]}", "--init",
            "--detach=false", "busybox", "sleep", "600");
        await FollowAsync("docs/guides/volumes.md");
    }

    [Fact]
    public async Task ReadmeProject_IsServedOverHttps()
    {
        await StartAsync(Options, "curl", "openssl", "pebble");
        var pebble = await Pebble.StartAsync(Lab, TimeSpan.FromDays(90));
        await Lab.Dns.AddAsync("shop.example.com", Hosts[1]);

        // The settings outlast the proxy, so the page's own command uses this CA.
        await Hosts[0].ShellAsync($"swarmctl ingress enable {pebble.Flags}; swarmctl ingress disable");
        _variables = $"export EMAIL=ops@shop.test CURL_CA_BUNDLE={pebble.Root}";
        await FollowAsync("README.md");

        Assert.Equal(1, pebble.Orders);
    }

    [GeneratedRegex(@"^```(?<language>\w*)\n(?<text>(?:# (?<file>\S+)\n)?(?:.*\n)*?)```$", RegexOptions.Multiline)]
    private static partial Regex CodeBlock();

    [GeneratedRegex(@"\bm[1-3]\b")]
    private static partial Regex ManualsMachine();

    private async Task FollowAsync(string page)
    {
        var text = await File.ReadAllTextAsync(Path.Combine(BuiltPrograms.Repository, page));
        text = ManualsMachine().Replace(text, match => Hosts[match.Value[1] - '1'].Name);
        Assert.Contains("```console\n$ ", text, StringComparison.Ordinal);
        await Hosts[0].ShellAsync("mkdir shop");
        var differences = new StringBuilder();
        foreach (var block in CodeBlock().Matches(text).Select(match => match.Groups))
        {
            if (block["file"].Success)
            {
                await Hosts[0].WriteAsync($"shop/{block["file"].Value}", block["text"].Value);
            }
            else if (block["language"].Value == "console")
            {
                foreach (var command in GuideCommand.Parse(block["text"].Value))
                {
                    differences.Append(await FindDifferenceAsync(command));
                }
            }
        }

        // Failing only now gives the whole transcript, from which the page can be corrected.
        Assert.True(differences.Length == 0, differences.ToString());
    }

    private async Task<string?> FindDifferenceAsync(GuideCommand command)
    {
        var output = "";
        try
        {
            await Wait.UntilAsync("the result matches the page", MatchesAsync, seconds: command.IsQuery ? 30 : 0);
            return null;
        }
        catch (LabException difference)
        {
            return $"{difference.Message}\n";
        }
        finally
        {
            TestContext.Current.TestOutputHelper?.WriteLine($"$ {command.Line}\n{output}");
        }

        async Task<bool> MatchesAsync()
        {
            var result = await RunAsync(command.Line);
            output = result.StandardOutput;
            command.Verify(result.ExitCode, output);
            return true;
        }
    }

    private Task<BufferedCommandResult> RunAsync(string line) =>
        Hosts[0].TryAsync("bash", "-eo", "pipefail", "-c", $"exec 2>&1; cd shop; {_variables}\n{line}");
}
