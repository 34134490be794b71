using System.Globalization;
using System.Text.RegularExpressions;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// Whole stack files, unchanged, on containers: images are made under the files' names, and each published port answers. STACKS_TO_RUN names more directories
/// with a stack.yml, a colon between them.
/// </summary>
public sealed partial class SampleStackTests(SharedLab shared) : SharedLabTest(shared)
{
    // It serves on the usual ports, whatever its command is.
    private static readonly LabImage Server = LabImage.Tiny with
    {
        Instructions = ["""ENTRYPOINT ["/bin/serve-all"]"""],
        Scripts = new Dictionary<string, string>(LabImage.Tiny.Scripts)
        {
            ["/bin/serve-all"] = "for port in 3000 8080 9090 9093 9094; do httpd -p $port -h /www; done; exec serve",
        },
    };

    public static TheoryData<string> Directories =>
    [
        Path.Combine(BuiltPrograms.Repository, "tests", "Unit.Tests", "StackSamples", "guestbook"),
        .. (Environment.GetEnvironmentVariable("STACKS_TO_RUN") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries),
    ];

    [Theory]
    [MemberData(nameof(Directories))]
    public async Task Stack_AnswersOnItsPorts_AndIsRemovedWhole(string directory)
    {
        await StartAsync();
        var (name, file) = (Path.GetFileName(directory), Path.Combine(directory, "stack.yml"));
        foreach (var image in ImageLine().Matches(await Swarm.CtlAsync("stack", "config", "--no-env-file", "-c", file)).Select(m => m.Groups[1].Value).Distinct())
        {
            await Lab.ImportAsync(Server with { Name = image });
        }

        await Swarm.CtlAsync("stack", "deploy", "--detach", "--no-env-file", "-c", file, name);
        var published = PublishedPort().Matches(await Swarm.CtlAsync("stack", "services", "--format", "{{.Ports}}", name)).Select(m => int.Parse(m.Groups[1].Value, CultureInfo.InvariantCulture)).ToList();
        Assert.NotEmpty(published);
        foreach (var port in published)
        {
            await Client.UntilReachesAsync($"h0:{port}");
        }

        await Swarm.CtlAsync("stack", "rm", "--detach=false", name);
        await Wait.UntilAsync("its networks are gone", async () => !(await Swarm.CtlAsync("network", "ls")).Contains($" {name}_", StringComparison.Ordinal));
    }

    [GeneratedRegex("^ +image: \"?([^\"\\s]+)", RegexOptions.Multiline)]
    private static partial Regex ImageLine();

    [GeneratedRegex(@"\*:(\d+)")]
    private static partial Regex PublishedPort();
}
