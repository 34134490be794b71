using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary><c>swarmctl service</c> as scripts use it.</summary>
public sealed class ServiceCommandTests(SharedSwarms shared)
{
    private const string Talk = "echo hello; exec sleep 1000";

    [Fact]
    public async Task Create_WaitsWhenItIsTold_AndAUpdateThatFailsSaysSo()
    {
        var swarm = await shared.WithProcessesAsync();
        string[] settings = ["--replicas", "3", "--update-monitor", "1s", "--update-parallelism", "1", "--command", "/bin/sh"];
        var created = await swarm.TryAsync(["service", "create", "--detach=false", "--name", "web", .. settings, "x", "-c", Talk]);
        Assert.Equal((0, 3), (created.ExitCode, (await swarm.RunningAsync("web")).Count));
        Assert.Matches("^[0-9a-z]{25}\n$", created.StandardOutput);
        Assert.EndsWith("3 of 3 tasks running\nthe service has converged\n", created.StandardError, StringComparison.Ordinal);

        var updated = await swarm.TryAsync("service", "update", "--detach=false", "web", "--env-add", "A=1");
        Assert.EndsWith("the update is complete\n", updated.StandardError, StringComparison.Ordinal);
        var failed = await swarm.TryAsync("service", "update", "--detach=false", "web", "--entrypoint", "/bin/false");
        Assert.NotEqual(0, failed.ExitCode);
        Assert.Contains("Error: the update is paused: ", failed.StandardError, StringComparison.Ordinal);
        await swarm.DoAsync("service", "rm", "web");
    }

    [Fact]
    public async Task Logs_ThatAreFollowed_HaveAllThatLaterContainersWrite_AndTheirDetails()
    {
        var (swarm, _) = await shared.WithDockerAsync();
        await swarm.DoAsync(
            "service", "create", "--name", "talk", "--entrypoint", "/bin/sh", "--container-label", "tier=front", "--log-driver", "json-file", "--log-opt", "labels=tier",
            "busybox:1", "-c", "echo hello; echo last; exec sleep 1000");
        await swarm.UntilAsync("the first task has logged", async () => (await swarm.RunAsync("service", "logs", "talk")).Contains("❯ last", StringComparison.Ordinal));
        using var follower = NodeProcess.Start(BuiltPrograms.Swarmctl, "--socket", swarm.SocketOf("m1"), "service", "logs", "--follow", "--details", "--tail", "1", "talk");
        await swarm.UntilAsync("the follower has subscribed", () => Task.FromResult(follower.Log.Contains("tier=front last", StringComparison.Ordinal)));
        await swarm.DoAsync("service", "scale", "talk=3");
        await swarm.UntilAsync("both read", () => Task.FromResult(TestSwarm.Count(follower.Log, "@m1❯ tier=front hello") == 2));
        await swarm.DoAsync("service", "update", "talk", "--force");
        await swarm.UntilAsync("all five read", () => Task.FromResult(TestSwarm.Count(follower.Log, "@m1❯ tier=front hello") == 5));
        await follower.KillAsync();
    }
}
