using System.Net.Sockets;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Outages;

public sealed class ConnectionResetTests : OutageTest
{
    private const string Established = "netstat -tn | grep -c ':7 .*ESTABLISHED' || true";

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task IdleConnections_OfALostTask_StayUntilItIsReplaced()
    {
        await DeployAsync(new LabOptions { Hosts = 2 });
        await Survivor.ShellAsync("swarmctl cluster update default --heartbeatperiod 2s");
        using var outside = await ConnectToReplicaAsync(Victim);
        await HoldConnectionsAsync();

        // The limit of one replica per node keeps the replacement waiting.
        await Victim.PowerOffAsync();
        await Swarm.UntilNodeAsync(Victim, NodeStatus.Types.State.Down);
        await Wait.UntilAsync(
            "the survivor knows of the loss",
            async () => (await Survivor.LookUpAsync("shop_web", "tasks.web")).Length == 1);
        Assert.False(outside.Poll(0, SelectMode.SelectRead));
        Assert.Equal("2", (await Survivor.InsideAsync("shop_rr", Established)).Trim());

        await Survivor.ShellAsync("swarmctl service update shop_web --replicas-max-per-node 2 --detach");
        await UntilResetAsync(outside);
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task IdleConnections_OfAContainerThatRestartsInPlace_EndAfterItsMachinesReboot()
    {
        await DeployAsync(new LabOptions { Hosts = 2 });
        var containers = await Victim.Engine.ContainersAsync();
        using var outside = await ConnectToReplicaAsync(Victim);
        await HoldConnectionsAsync();

        await Victim.PowerOffAsync();
        await Victim.PowerOnAsync();

        await UntilResetAsync(outside);
        await UntilUsesAsync(replicas: 2);
        Assert.Equal(containers, await Victim.Engine.ContainersAsync());
    }

    private async Task UntilResetAsync(Socket outside)
    {
        var read = outside.ReceiveAsync(new byte[1], Stop).AsTask().WaitAsync(TimeSpan.FromMinutes(2), Stop);
        var error = await Assert.ThrowsAsync<SocketException>(() => read);
        Assert.Equal(SocketError.ConnectionReset, error.SocketErrorCode);
        await Wait.UntilAsync(
            "both connections are reset",
            async () => (await Survivor.InsideAsync("shop_rr", Established)).Trim() == "0");
    }

    // One from the survivor's rr through the virtual IP to the victim's web, and one from there back to rr.
    private async Task HoldConnectionsAsync()
    {
        var name = (await Victim.InsideAsync("shop_web", "hostname")).Trim();
        await Wait.UntilAsync(
            "rr is connected to the victim",
            async () => (await Survivor.InsideAsync("shop_rr", Connect("web"))).Trim() == name);

        var address = (await Survivor.InsideAsync("shop_rr", "hostname -i")).Trim();
        await Victim.InsideAsync("shop_web", Connect(address));
    }

    // Replaces the container's earlier connection, and prints the server's host name.
    private static string Connect(string server) => $"""
        [ ! -e /tmp/pid ] || kill $(cat /tmp/pid)
        : > /tmp/peer
        sleep 600 2> /dev/null | nc {server} 7 > /tmp/peer 2>&1 &
        echo $! > /tmp/pid
        until [ -s /tmp/peer ]; do sleep 0.1; done
        cat /tmp/peer
        """;
}
