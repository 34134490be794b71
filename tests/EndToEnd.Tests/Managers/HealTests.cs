using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Three managers, three workers, twelve tasks, and processes that are killed.</summary>
public sealed class HealTests
{
    [Fact]
    [Covers("TestRestartLeader", "TestRestartClusterSimultaneously")]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Swarm_Heals_AfterItsLeader_AllItsNodes_AndAWorkerAreKilled()
    {
        await using var swarm = await TwelveTasksAsync();
        await KilledLeaderMovesNoTaskAsync(swarm);
        await EverythingKilledComesBackAsync(swarm);
        await KilledWorkersTasksRunElsewhereAsync(swarm);
    }

    [Fact]
    [Covers("TestForceNewCluster")]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task TwoOfThreeManagersLost_TheLastGoesOnAloneWithEverything()
    {
        await using var swarm = await TwelveTasksAsync();
        using (var client = ControlConnection.Open(swarm.SocketOf("m2")))
        {
            await client.WriteAsync("acknowledged");
        }

        // The other two are a quorum, so only a read shows that the write has reached the survivor.
        using (var client = ControlConnection.Open(swarm.SocketOf("m3")))
        {
            Assert.Equal(1, await client.ConfigsAsync());
        }

        swarm.Contact = "m3";
        await Task.WhenAll(new[] { "m1", "m2" }.Select(swarm.KillAsync));
        await NothingCanBeChangedAsync(swarm);
        await swarm.KillAsync("m3");
        swarm.Restart("m3", "--force-new-cluster");
        await swarm.UntilAsync("m3 leads", async () => (await swarm.RunAsync("node", "ls")).Contains(" REACHABLE *", StringComparison.Ordinal));
        using (var client = ControlConnection.Open(swarm.SocketOf("m3")))
        {
            Assert.Equal(1, await client.ConfigsAsync());
        }

        await swarm.DoAsync("service", "update", "web", "--replicas", "13");
        await swarm.UntilAsync("thirteen tasks", async () => (await swarm.RunningAsync("web")).Count == 13, 90);

        // Together the lost ones would have a majority of the old group: they must not go on with its old state.
        swarm.Restart("m1");
        swarm.Restart("m2");
        swarm.Join("m4", swarm.AddressOf("m3"), (await swarm.TokensAsync()).Manager);
        await swarm.UntilAsync("four managers", async () => TestSwarm.Count(await swarm.RunAsync("cluster", "status"), " REACHABLE") == 4);
        Assert.Equal(13, (await swarm.RunningAsync("web")).Count);
    }

    private static async Task KilledLeaderMovesNoTaskAsync(TestSwarm swarm)
    {
        var before = await swarm.RunningAsync("web");
        var leader = await swarm.LeaderAsync();
        swarm.Contact = swarm.Names.First(name => name != leader);
        await swarm.KillAsync(leader);
        await using (var load = WriteLoad.Start(swarm.SocketOf(swarm.Contact), clients: 1))
        {
            await swarm.UntilAsync("a write is accepted", () => Task.FromResult(load.Acknowledged > 0));
        }

        swarm.Restart(leader);
        await swarm.UntilAsync("three managers", async () => TestSwarm.Count(await swarm.RunAsync("node", "ls"), " REACHABLE") == 3);
        await AllAgentsReportAsync(swarm, "leader");
        Assert.Equal(before.Select(t => (t.Id, t.Node)).Order(), (await swarm.RunningAsync("web")).Select(t => (t.Id, t.Node)).Order());
    }

    private static async Task KilledWorkersTasksRunElsewhereAsync(TestSwarm swarm)
    {
        await swarm.KillAsync("w1");
        await swarm.UntilAsync(
            "twelve tasks without w1",
            async () =>
            {
                var running = await swarm.RunningAsync("web");
                return running.Count == 12 && running.TrueForAll(t => t.Node != "w1");
            });
        Assert.Matches(@"w1\s+ACCEPTED\s+DOWN", await swarm.DoAsync("node", "ls"));
    }

    private static async Task EverythingKilledComesBackAsync(TestSwarm swarm)
    {
        var before = await swarm.RunningAsync("web");
        var cluster = (await swarm.DoAsync("cluster", "ls", "-q")).Trim();
        await Task.WhenAll(swarm.Names.Select(swarm.KillAsync));
        foreach (var name in swarm.Names.ToList())
        {
            swarm.Restart(name);
        }

        await swarm.UntilReadyAsync(6);
        await AllAgentsReportAsync(swarm, "everything");
        Assert.Equal(cluster, (await swarm.DoAsync("cluster", "ls", "-q")).Trim());
        Assert.Equal(before.Select(t => (t.Id, t.Node)).Order(), (await swarm.RunningAsync("web")).Select(t => (t.Id, t.Node)).Order());
    }

    // An agent that runs a new task has a session, and has processed its earlier assignments.
    private static async Task AllAgentsReportAsync(TestSwarm swarm, string after)
    {
        var name = $"probe-{after}";
        await swarm.DoAsync(
            "service", "create", "--name", name, "--image", "x", "--mode", "global",
            "--command", "sleep", "--args", "1000");
        await swarm.UntilAsync("a new task on each node", async () => TestSwarm.Count(await swarm.RunAsync("service", "ps", name), " RUNNING ") == 2 * swarm.Names.Count());
    }

    // Without quorum, reads are marked as stale, writes fail and tasks keep running.
    private static async Task NothingCanBeChangedAsync(TestSwarm swarm)
    {
        await swarm.UntilAsync("reads that say that they may be old", async () =>
            (await swarm.TryAsync("node", "ls")) is { ExitCode: 0 } read && read.StandardError.Contains("may be out of date", StringComparison.Ordinal));
        var write = await swarm.TryAsync("service", "update", "web", "--replicas", "20");
        Assert.Contains("no leader", write.StandardError, StringComparison.Ordinal);
        Assert.Equal(12, (await swarm.RunningAsync("web")).Count);
        Assert.Contains("1 of 3 managers are reachable, and quorum needs 2", await swarm.DoAsync("cluster", "status"), StringComparison.Ordinal);
    }

    private static async Task<TestSwarm> TwelveTasksAsync()
    {
        var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 3, workers: 3);
        await swarm.DoAsync("service", "create", "--name", "web", "--image", "x", "--replicas", "12", "--command", "sleep", "--args", "1000");
        await swarm.UntilAsync("twelve tasks", async () => (await swarm.RunningAsync("web")).Count == 12);
        return swarm;
    }
}
