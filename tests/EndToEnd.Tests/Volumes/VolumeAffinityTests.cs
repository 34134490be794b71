using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class VolumeAffinityTests(SharedLab shared) : SharedLabTest(shared)
{
    [Fact]
    public async Task Database_WaitsForItsDrainedNode_UntilTheDrainMovesItsVolume()
    {
        await StartAsync();
        await Hosts[2].Engine.DockerAsync("run", "--rm", "-v", "orders:/var/lib/postgresql/data", "postgres", "true");
        await Client.UntilPrintsAsync("swarmctl volume ls --local", "orders +h2");
        await CtlAsync(
            "service create --name orders --image postgres " +
            "--mount type=volume,src=orders,dst=/var/lib/postgresql/data");
        Assert.Equal(Hosts[2], await Swarm.HostOfAsync((await Swarm.UntilRunningAsync("orders")).Single()));
        await Client.UntilPrintsAsync("swarmctl exec orders -- psql -c 'create table t as select 4711'", "SELECT 1");

        await CtlAsync("node drain h2");
        await Client.UntilPrintsAsync("swarmctl service explain orders", "volume move orders");
        Assert.Empty(await Swarm.RunningAsync("orders"));

        await CtlAsync("node drain h2 --move-volumes");
        Assert.NotEqual(Hosts[2], await Swarm.HostOfAsync((await Swarm.UntilRunningAsync("orders")).Single()));
        await Client.UntilPrintsAsync("swarmctl exec orders -- psql -Atc 'table t'", "^4711$");
        await CtlAsync("node activate h2");
    }
}
