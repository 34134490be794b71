using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class LogTests
{
    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Logs_OfTasksOnTwoNodes_ThroughAManagerThatServesNeither()
    {
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 3, workers: 2);
        await swarm.DoAsync(
            "service", "create", "--name", "talk", "--image", "none", "--replicas", "2", "--constraint", "node.role==worker",
            "--command", "/bin/sh", "--args", "-c", "--args", "echo hello; echo trouble >&2; i=0; while :; do sleep 0.2; i=$((i+1)); echo line $i; done");
        await swarm.UntilAsync("running", async () => (await swarm.RunningAsync("talk")).Count == 2);

        // The workers joined through m1 and stay with it.
        swarm.Contact = "m2";
        await swarm.UntilAsync("known to m2", async () => (await swarm.RunningAsync("talk")).Count == 2);
        var once = await swarm.TryAsync("service", "logs", "talk");
        Assert.Equal((0, 2, 2), (once.ExitCode, TestSwarm.Count(once.StandardOutput, "❯ hello\n"), TestSwarm.Count(once.StandardError, "❯ trouble\n")));
        Assert.Contains("@w1❯ hello", once.StandardOutput, StringComparison.Ordinal);
        Assert.Contains("@w2❯ hello", once.StandardOutput, StringComparison.Ordinal);
        // What came on two streams in the same second is in no order.
        await swarm.UntilAsync("lines of two seconds", async () => TestSwarm.Count(await swarm.DoAsync("service", "logs", "talk"), "❯ line 10\n") == 2);
        Assert.Equal(4, (await swarm.DoAsync("service", "logs", "--tail", "2", "talk")).Split('\n', StringSplitOptions.RemoveEmptyEntries).Length);

        // Followed, while the manager that serves the workers is lost: they move, and not a line is missing.
        using var follower = NodeProcess.Start(BuiltPrograms.Swarmctl, "--socket", swarm.SocketOf("m2"), "service", "logs", "--follow", "talk");
        await swarm.UntilAsync("followed", () => Task.FromResult(follower.Log.Contains("@w1❯ line 10", StringComparison.Ordinal)));
        await swarm.KillAsync("m1");
        var last = 0;
        await swarm.UntilAsync("followed on", () => Task.FromResult((last = LinesOf(follower.Log, "w1").Max()) > 40 && LinesOf(follower.Log, "w2").Max() > 40));
        await follower.KillAsync();
        foreach (var worker in new[] { "w1", "w2" })
        {
            var lines = LinesOf(follower.Log, worker);
            Assert.Equal(Enumerable.Range(1, lines.Count), lines);
        }
    }

    private static List<int> LinesOf(string log, string worker) =>
        [.. log.Split('\n').Where(l => l.Contains($"@{worker}❯ line ", StringComparison.Ordinal)).Select(l => int.Parse(l.Split(' ')[^1], System.Globalization.CultureInfo.InvariantCulture))];
}
