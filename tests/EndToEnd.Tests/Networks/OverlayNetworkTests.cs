using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Overlay networks that stock Docker engines carry, when our manager does its part.</summary>
public sealed class OverlayNetworkTests : LabTest
{
    private Host First => Hosts[0];

    private Host Second => Hosts[1];

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task StockDockerds_CarryOverlayNetworks()
    {
        await StartAsync(new LabOptions { Hosts = 2, Managers = 0 }, "ss");
        First.Swarmd.UsesEngine = false;
        await First.Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(First);
        await First.ShellAsync("swarmctl network create --name shop --subnet 10.77.0.0/24 --attachable");

        await ProcessesAreRefusedAsync();
        await JoinAsync();
        await TasksAndVisitorsReachEachOtherAsync();
        await VirtualIpsReachTheEnginesAsync();

        await Second.ShellAsync("docker rm -f visitor");
        await First.ShellAsync("swarmctl service rm web open; swarmctl network rm shop");
        await Wait.UntilAsync(
            "the network goes with its last task",
            async () => !(await Swarm.CtlAsync("network", "ls")).Contains("shop"));
    }

    // The manager's own agent runs processes: what they cannot have is refused with the way out.
    private async Task ProcessesAreRefusedAsync()
    {
        Assert.Contains(
            "cannot attach to shop: use the network host, or add a node with a Docker engine first",
            await First.ShellFailsAsync("swarmctl service create --name web --network shop tiny serve"));
        Assert.Contains(
            "publish port 80 with mode=host",
            await First.ShellFailsAsync("swarmctl service create --name open --publish 8080:80 tiny serve"));
    }

    // Engines find each other through the one on a manager's machine. One that is there first waits a minute.
    private async Task JoinAsync()
    {
        var token = (await Swarm.TokensAsync()).Worker;
        await First.Engine.JoinAsync(First, token);
        await First.UntilPrintsAsync("ss -Hltn sport = :7946", "LISTEN");
        await Second.Engine.JoinAsync(First, token);
    }

    private async Task TasksAndVisitorsReachEachOtherAsync()
    {
        await First.ShellAsync(
            "swarmctl service create --name web --network shop --endpoint-mode dnsrr --replicas 2 " +
            "--replicas-max-per-node 1 tiny");
        await Swarm.UntilRunningAsync("web", 2);
        var here = await First.AddressOfAsync((await First.Engine.ContainersAsync("web")).Single(), "shop");
        var there = await Second.AddressOfAsync((await Second.Engine.ContainersAsync("web")).Single(), "shop");
        await First.UntilResolvesAsync("web", "web", here, there);
        await Second.UntilResolvesAsync("web", "web", here, there);
        await First.UntilTaskReachesAsync("web", there);
        await Second.UntilTaskReachesAsync("web", here);
        await First.UntilTaskReachesAsync("web", "web");

        await Second.ShellAsync("docker run -d --name visitor --network shop tiny");
        Assert.NotEmpty(await Second.ShellAsync($"docker exec visitor timeout 10 wget -qO- {here}/cgi-bin/who"));
        await First.UntilResolvesAsync("web", "visitor", await Second.AddressOfAsync("visitor", "shop"));
    }

    // The kernel may lack IPVS, so no request is sent to the virtual IP or the ingress port.
    private async Task VirtualIpsReachTheEnginesAsync()
    {
        await First.ShellAsync("swarmctl service create --name open --network shop --publish 8080:80 tiny");
        await Swarm.UntilRunningAsync("open");
        var endpoint = (await Swarm.ServiceAsync("open")).Endpoint;
        Assert.Equal(8080u, endpoint.Ports.Single().PublishedPort);
        var inShop = Assert.Single(endpoint.VirtualIps, ip => ip.Addr.StartsWith("10.77.0.", StringComparison.Ordinal));
        await First.UntilResolvesAsync("web", "open", inShop.Addr.Split('/')[0]);
    }
}
