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
}
