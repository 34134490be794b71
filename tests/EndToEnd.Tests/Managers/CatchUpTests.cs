using System.Globalization;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Managers that are far behind come up while the others go on writing.</summary>
[Collection(typeof(Exclusive))]
public sealed class CatchUpTests
{
    // tests/run-extended raises it.
    private static readonly int Backlog = int.Parse(Environment.GetEnvironmentVariable("CATCH_UP_BACKLOG") ?? "20000", CultureInfo.InvariantCulture);

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task FollowerSuspendedUnderLoad_CatchesUpWhileWritesGoOn()
    {
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 3, workers: 0);
        await using var load = WriteLoad.Start(swarm.SocketOf("m1"), clients: 16);
        swarm["m3"].Signal(TestSwarm.SigStop);
        var before = load.Acknowledged;
        await swarm.UntilAsync(
            "m3 is unreachable and far behind",
            async () => load.Acknowledged - before > Backlog / 4 && (await swarm.RunAsync("node", "ls")).Contains("UNREACHABLE", StringComparison.Ordinal),
            600);
        swarm["m3"].Signal(TestSwarm.SigCont);

        // It answers only when it has what was acknowledged before the question.
        using var behind = ControlConnection.Open(swarm.SocketOf("m3"));
        var known = load.Acknowledged;
        await swarm.UntilAsync("m3 has caught up", async () => await CountAsync(behind) >= known);
        var written = await load.StopAsync();
        Assert.True(written > known, "no write was accepted while the follower caught up");
        await swarm.UntilAsync("m3 has everything", async () => await CountAsync(behind) == written);
        TestContext.Current.TestOutputHelper?.WriteLine($"{written} writes, the slowest took {load.Slowest}");
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task ManagerThatJoinsALargeSwarm_CatchesUpWhileWritesGoOn()
    {
        await using var swarm = new TestSwarm();
        var address = await swarm.StartFirstAsync("m1");
        await swarm.DoAsync("node", "drain", "m1");
        using var first = ControlConnection.Open(swarm.SocketOf("m1"));
        string[] nowhere = ["--constraint", "node.hostname==m1"];
        await swarm.DoAsync(["service", "create", "--name", "big", "--image", "x", "--command", "sleep", "--args", "1000", "--replicas", $"{Backlog}", .. nowhere]);
        await swarm.UntilAsync("all tasks", async () => await first.TasksAsync() == Backlog, 180);

        await using var load = WriteLoad.Start(swarm.SocketOf("m1"), clients: 4);
        swarm.Join("m2", address, (await swarm.TokensAsync()).Manager);
        await swarm.UntilAsync("m2 is a manager", async () => TestSwarm.Count(await swarm.RunAsync("node", "ls"), " REACHABLE") == 2, 120);
        using var second = ControlConnection.Open(swarm.SocketOf("m2"));
        var known = load.Acknowledged;
        await swarm.UntilAsync("m2 has caught up", async () => await CountAsync(second) >= known && await second.TasksAsync() == Backlog);
        var written = await load.StopAsync();
        Assert.True(written > known, "no write was accepted while the manager joined");
        await swarm.UntilAsync("m2 has everything", async () => await CountAsync(second) == written);
        TestContext.Current.TestOutputHelper?.WriteLine($"{written} writes, the slowest took {load.Slowest}");
    }

    private static async Task<int> CountAsync(ControlConnection connection)
    {
        try
        {
            return await connection.ConfigsAsync();
        }
        catch (Grpc.Core.RpcException e) when (e.StatusCode is Grpc.Core.StatusCode.Unavailable or Grpc.Core.StatusCode.DeadlineExceeded)
        {
            return -1;
        }
    }
}
