using System.Globalization;
using System.Text.RegularExpressions;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// Whole stack files, unchanged, on containers: images are made under the files' names, and each published port answers. STACKS_TO_RUN names more directories
/// with a stack.yml, a colon between them.
/// </summary>
public sealed partial class SampleStackTests
{
    private static readonly int[] Ports = [80, 3000, 8080, 9090, 9093, 9094];

    public static TheoryData<string> Directories =>
    [
        Path.Combine(BuiltPrograms.Repository, "tests", "Unit.Tests", "StackSamples", "guestbook"),
        .. (Environment.GetEnvironmentVariable("STACKS_TO_RUN") ?? "").Split(':', StringSplitOptions.RemoveEmptyEntries),
    ];

    [Theory]
    [MemberData(nameof(Directories))]
    public async Task Stack_AnswersOnItsPorts_AndIsRemovedWhole(string directory)
    {
        DockerDaemon.RequireDocker(needsNetworkNamespaces: true);
        await using var hosts = await ContainerHosts.StartAsync(1);
        var (name, file) = (Path.GetFileName(directory), Path.Combine(directory, "stack.yml"));
        foreach (var image in ImageLine().Matches(await hosts.Swarm.DoAsync("stack", "config", "--no-env-file", "-c", file)).Select(m => m.Groups[1].Value).Distinct())
        {
            await hosts.ImportAsync(image, Ports);
        }

        await hosts.Swarm.DoAsync("stack", "deploy", "--detach", "--no-env-file", "-c", file, name);
        var published = PublishedPort().Matches(await hosts.Swarm.DoAsync("stack", "services", "--format", "{{.Ports}}", name)).Select(m => int.Parse(m.Groups[1].Value, CultureInfo.InvariantCulture)).ToList();
        Assert.NotEmpty(published);
        foreach (var port in published)
        {
            await hosts.Swarm.UntilAsync($"port {port} answers", async () => (await hosts.AskAsync(0, port)).Length > 0);
        }

        await hosts.Swarm.DoAsync("stack", "rm", "--detach=false", name);
        await hosts.Swarm.UntilAsync("its networks are gone", async () => !(await hosts.Swarm.RunAsync("network", "ls")).Contains($" {name}_", StringComparison.Ordinal));
    }

    [GeneratedRegex("^ +image: \"?([^\"\\s]+)", RegexOptions.Multiline)]
    private static partial Regex ImageLine();

    [GeneratedRegex(@"\*:(\d+)")]
    private static partial Regex PublishedPort();
}
