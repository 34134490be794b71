using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Managers come, go and change places under a service whose tasks must not notice.</summary>
public sealed class TopologyTests
{
    [Fact]
    [Covers(
        "TestClusterCreate", "TestNodeOps", "TestPromoteDemote", "TestDemoteLeader", "TestDemotePromote", "TestDemotePromoteLeader", "TestDemoteDownedManager", "TestDemoteToSingleManager")]
    public async Task Nodes_ArePromotedAndDemoted_WhileTheSwarmRuns()
    {
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 2, workers: 1);
        await swarm.DoAsync("service", "create", "--name", "web", "--image", "x", "--replicas", "6", "--command", "sleep", "--args", "1000");
        await swarm.UntilAsync("six tasks", async () => (await swarm.RunningAsync("web")).Count == 6);
        var before = (await swarm.RunningAsync("web")).Order().ToList();

        // A worker becomes a manager, the leader a worker.
        await swarm.DoAsync("node", "promote", "w1");
        await AreManagersAsync(swarm, "m1", "m2", "w1");
        await swarm.DoAsync("node", "demote", "m1");
        swarm.Contact = "m2";
        await AreManagersAsync(swarm, "m2", "w1");
        await swarm.UntilAsync("m1 has no log any more", () => Task.FromResult(!Directory.Exists(Path.Combine(swarm.DirectoryOf("m1"), "raft"))));

        // And back. One that is down learns what it is now when it returns.
        await swarm.DoAsync("node", "promote", "m1");
        await AreManagersAsync(swarm, "m1", "m2", "w1");
        await swarm.KillAsync("w1");
        await swarm.DoAsync("node", "demote", "w1");
        await AreManagersAsync(swarm, "m1", "m2");
        swarm.Restart("w1");
        await swarm.UntilAsync("w1 has no log any more", () => Task.FromResult(!Directory.Exists(Path.Combine(swarm.DirectoryOf("w1"), "raft"))));

        await swarm.DoAsync("node", "demote", "m1");
        await AreManagersAsync(swarm, "m2");
        Assert.Contains("last manager", (await swarm.TryAsync("node", "demote", "m2")).StandardError, StringComparison.Ordinal);
        await swarm.UntilReadyAsync(3);
        // The killed node may have been away for longer than its grace, and its tasks replaced; no others.
        await swarm.UntilAsync("six tasks", async () => (await swarm.RunningAsync("web")).Count == 6);
        Assert.Subset((await swarm.RunningAsync("web")).ToHashSet(), before.Where(t => t.Node != "w1").ToHashSet());

        // A node that is removed stops by itself.
        await swarm.DoAsync("node", "remove", "--force", "w1");
        Assert.Equal(1, await swarm["w1"].WaitAsync(TimeSpan.FromSeconds(60)));
        Assert.Contains("was removed from swarm", swarm["w1"].Log, StringComparison.Ordinal);
    }

    [Fact]
    [Covers("TestServiceCreate", "TestServiceCreateLateBind")]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task ServiceWithoutWorkers_WaitsForThem()
    {
        await using var swarm = new TestSwarm();
        var address = await swarm.StartFirstAsync("m1");
        await swarm.DoAsync(
            "service", "create", "--name", "late", "--image", "x", "--replicas", "30", "--constraint", "node.role==worker", "--command", "sleep", "--args", "1000");
        await swarm.UntilAsync("thirty wait", async () => TestSwarm.Count(await swarm.DoAsync("task", "ls"), " PENDING ") == 30);
        var (token, _) = await swarm.TokensAsync();
        swarm.Join("w1", address, token);
        swarm.Join("w2", address, token);
        await swarm.UntilAsync("thirty run", async () => (await swarm.RunningAsync("late")).Count == 30);
    }

    [Fact]
    [Covers("TestRaftWipedState")]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task AManagerThatLostItsLog_GetsItAnew()
    {
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 3, workers: 0);
        await swarm.KillAsync("m3");
        Directory.Delete(Path.Combine(swarm.DirectoryOf("m3"), "raft"), recursive: true);
        Assert.Equal("", (await swarm.TryWithInputAsync("hidden", "secret", "create", "meanwhile")).StandardError);
        swarm.Restart("m3");
        await AreManagersAsync(swarm, "m1", "m2", "m3");
        await swarm.KillAsync("m1");
        swarm.Contact = "m3";
        Assert.Contains("meanwhile", await swarm.DoAsync("secret", "ls"), StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task AllManagersRestartedInTurn_AndOneSuspended_WritesAndTasksGoOn()
    {
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 3, workers: 0);
        await swarm.DoAsync("service", "create", "--name", "web", "--image", "x", "--replicas", "3", "--command", "sleep", "--args", "1000");
        await swarm.UntilAsync("three tasks", async () => (await swarm.RunningAsync("web")).Count == 3);
        var before = (await swarm.RunningAsync("web")).Order().ToList();

        await using (var load = RovingLoad.Start([.. swarm.Names.Select(swarm.SocketOf)]))
        {
            foreach (var name in swarm.Names.ToList())
            {
                swarm[name].Signal(15);
                Assert.Equal(0, await swarm[name].WaitAsync(TimeSpan.FromSeconds(30)));
                var written = load.Acknowledged;
                await swarm.UntilAsync($"writes are accepted without {name}", () => Task.FromResult(load.Acknowledged > written + 1));
                swarm.Restart(name);
                await AreManagersAsync(swarm, "m1", "m2", "m3");

                // One that still joins cannot tell others that a suspended one is dead.
                await swarm.UntilAsync($"the silo of {name} is active", () => Task.FromResult(TestSwarm.Count(swarm[name].Log, "silo active") > 0));
            }

            TestContext.Current.TestOutputHelper!.WriteLine($"longest pause between two writes: {load.LongestPause.TotalSeconds:0.00} s");
        }

        // The leader stops for longer than it takes to be declared dead, and goes on by itself.
        var leader = await swarm.LeaderAsync();
        swarm.Contact = swarm.Names.First(n => n != leader);
        swarm[leader].Signal(TestSwarm.SigStop);
        var silos = TestSwarm.Count(swarm[leader].Log, "silo active");
        await swarm.UntilAsync("the suspended node is DOWN", async () => (await swarm.RunAsync("node", "ls")).Contains(" DOWN ", StringComparison.Ordinal));
        await swarm.DoAsync("service", "update", "web", "--replicas", "4");
        swarm[leader].Signal(TestSwarm.SigCont);
        await AreManagersAsync(swarm, "m1", "m2", "m3");
        await swarm.UntilAsync("the silo is back", () => Task.FromResult(TestSwarm.Count(swarm[leader].Log, "silo active") > silos));
        await swarm.UntilAsync("four tasks", async () => (await swarm.RunningAsync("web")).Count == 4);
        // The suspended node was silent for longer than its grace: its tasks may have been replaced, no others.
        Assert.Subset((await swarm.RunningAsync("web")).ToHashSet(), before.Where(t => t.Node != leader).ToHashSet());
    }

    private static Task AreManagersAsync(TestSwarm swarm, params string[] names) => swarm.UntilAsync(
        $"managers {string.Join(", ", names)}",
        async () =>
        {
            var status = await swarm.RunAsync("cluster", "status");
            var isSettled = !status.Contains("UNREACHABLE", StringComparison.Ordinal)
                && !status.Contains("JOINING", StringComparison.Ordinal);
            return isSettled && TestSwarm.Count(status, " REACHABLE") == names.Length && status.Contains('*', StringComparison.Ordinal)
                && names.All(n => status.Contains($"  {n} ", StringComparison.Ordinal));
        },
        90);
}
