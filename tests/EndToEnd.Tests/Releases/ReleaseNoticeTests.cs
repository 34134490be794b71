using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A project whose checkout is on a node.</summary>
public sealed class ReleaseNoticeTests(SharedLab shared) : SharedLabTest(shared)
{
    private const string Project = """
        services:
          web: {image: tiny, init: true, restart: always, environment: [VERSION], volumes: ["./www:/www"]}
          worker: {image: tiny, init: true, restart: always}
        """;

    [Fact]
    public async Task Rollback_LeavesAStoppedService_AndUpNamesAReplacedDirectory()
    {
        await StartAsync();
        await Hosts[0].WriteAsync("memos/compose.yaml", Project);
        await RunAsync("mkdir www; VERSION=1 swarmctl compose up --no-push-local");
        await RunAsync("VERSION=2 swarmctl compose up --no-push-local; swarmctl compose stop worker");

        Assert.Contains("has succeeded", await RunAsync("swarmctl compose rollback"), StringComparison.Ordinal);

        var output = await RunAsync("rmdir www; mkdir www; VERSION=1 swarmctl compose up --no-push-local web");
        Assert.Matches("www was deleted, moved or replaced, and memos_web still has", output);

        // The former directory had no data, so nothing holds the next task.
        await RunAsync("echo new > www/page; VERSION=3 swarmctl compose up --no-push-local web");
        Assert.Equal("new\n", await Hosts[0].InsideAsync("memos_web", "cat /www/page"));
        await RunAsync("swarmctl compose down");
    }

    private Task<string> RunAsync(string line) => Hosts[0].ShellAsync($"cd memos; {line}");
}
