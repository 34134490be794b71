using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Every manager gets another address at once, as after a move to another network.</summary>
public sealed class MovedManagerTests
{
    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task AllManagersMove_AndTheRemedyOfStatusBringsThemBack()
    {
        await using var swarm = new TestSwarm();
        await swarm.StartAsync(managers: 2, workers: 0);
        var first = TestSwarm.FreeAddress();
        await swarm.KillAsync("m1");
        await swarm.KillAsync("m2");

        swarm.RestartAt("m1", first);
        swarm.Contact = "m1";
        var remedy = $"with --force-new-cluster, and then on the other nodes with --join-addr {first}";
        await swarm.UntilAsync("status names the way on", async () =>
            (await swarm.TryAsync("status")).StandardOutput.Contains(remedy, StringComparison.Ordinal));

        await swarm.KillAsync("m1");
        swarm.RestartAt("m1", first, "--force-new-cluster");
        swarm.RestartAt("m2", TestSwarm.FreeAddress(), "--join-addr", first);

        await swarm.UntilAsync("both are managers again", async () =>
            TestSwarm.Count(await swarm.RunAsync("node", "ls"), " REACHABLE") == 2);
        await swarm.UntilReadyAsync(2);
    }
}
