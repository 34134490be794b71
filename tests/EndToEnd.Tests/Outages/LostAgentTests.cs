using System.Net.Sockets;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Swarms;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Outages;

/// <summary>Only swarmd is down on the machine of a service's only task (NET-21).</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class LostAgentTests : OutageTest
{
    private const string Project = """
        name: shop
        services:
          web:
            image: tiny
            restart: always
            command: [sh, -c, "nc -ll -p 7 -e sh -c 'hostname; cat' & exec serve"]
            ports: ["8080:80", "7007:7"]
            volumes: ["data:/data"]
            deploy:
              labels: {swarmorleans.route: "shop.test:80,plain-http"}
              placement: {constraints: [node.labels.web == yes]}
          client: {image: tiny, restart: always, deploy: {mode: global}}
        volumes: {data: {}}
        """;

    [Fact]
    public async Task Task_KeepsItsTraffic_AndItsSuccessorWaitsForEveryConnectedNode()
    {
        await StartAsync(new LabOptions());
        await DeployOnVictimAsync();
        var address = (await Victim.InsideAsync("shop_web", "hostname -i")).Trim();
        using var connection = await ConnectToReplicaAsync(Victim);
        var caller = (await Survivor.Engine.ContainersAsync("shop_client")).Single();
        await AssertNoCallFailsAsync(StartCalls(caller, "who"), async () =>
        {
            await LoseAgentAsync();
            Assert.Equal(["h0", "h2"], (await ProbeAsync()).ReachedBy);
            Assert.Equal([address], await Survivor.LookUpAsync("shop_client", "tasks.web"));
        });

        await Hosts[2].Swarmd.Process.FreezeAsync();
        await ReplaceAsync();

        Assert.Equal(NodeStatus.Types.State.Down, (await Swarm.NodeAsync(Hosts[2])).Status.State);
        await AssertIsResetAsync(connection);
        Assert.Contains("refused", await Survivor.InsideAsync("shop_client", $"wget -qO- {address} 2>&1 || true"));
        await Victim.PowerOffAsync();
        Assert.Equal(new ProbeMachineResponse { Probes = 1 }, await ProbeAsync());
    }

    private static Task<SocketException> AssertIsResetAsync(Socket connection) =>
        Assert.ThrowsAsync<SocketException>(async () =>
        {
            await connection.SendAsync("x"u8.ToArray(), Stop);
            await connection.ReceiveAsync(new byte[1], Stop).AsTask().WaitAsync(TimeSpan.FromMinutes(1), Stop);
        });

    private async Task DeployOnVictimAsync()
    {
        await Survivor.WriteAsync("compose.yaml", Project);
        await Swarm.CtlAsync("node", "update", "h1", "--label-add", "web=yes");
        await Survivor.ShellAsync("swarmctl ingress enable && swarmctl compose up");
        await Swarm.CtlAsync("node", "update", "h0", "--label-add", "web=yes");
        await Client.UntilPrintsAsync("curl -sf -H 'Host: shop.test' h0/cgi-bin/who", ".");
    }

    private async Task LoseAgentAsync()
    {
        await Victim.Swarmd.Process.StopAsync();
        await Survivor.UntilPrintsAsync("swarmctl compose ps --all", "shop_web.*LOST");
    }

    private async Task ReplaceAsync()
    {
        await Swarm.CtlAsync("volume", "release", "shop_data");
        await Wait.UntilAsync("it starts", async () => (await Survivor.Engine.ContainersAsync("shop_web")).Length > 0);
    }

    private async Task<ProbeMachineResponse> ProbeAsync()
    {
        var request = new ProbeMachineRequest { NodeId = (await Swarm.NodeAsync(Victim)).Id };
        var client = new RestoreControl.RestoreControlClient(Survivor.Swarmd.Channel);
        return await client.ProbeMachineAsync(request, Swarm.Deadline);
    }
}
