using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Overlay networks, provided by our own agents beside plain engines.</summary>
public sealed class NodeNetworkTests : LabTest
{
    [Fact]
    public async Task ServicesOnThreeMachines_AreReachedByPortAndName_AndByNobodyElse()
    {
        await StartAsync(new LabOptions(), "curl", "pgrep");
        await Swarm.CtlAsync("network", "create", "--name", "shop", "--attachable");
        await Swarm.CtlAsync("network", "create", "--name", "vault", "--internal");
        await ServeAsync(
            "web",
            "--network name=shop,alias=www --replicas 2 --replicas-max-per-node 1 --constraint node.hostname!=h2 " +
            "--publish 8080:80 --health-cmd 'nc -w 1 127.0.0.1 80 </dev/null' --health-interval 1s");
        await ServeAsync("safe", "--network vault --constraint node.hostname==h0");
        await ServeAsync("open", "--publish 8081:80 --constraint node.hostname==h1");
        await ServeAsync(
            "near",
            "--network shop --endpoint-mode dnsrr --publish mode=host,target=80,published=8082 " +
            "--constraint node.hostname==h1");
        foreach (var (service, tasks) in new[] { ("web", 2), ("safe", 1), ("open", 1), ("near", 1) })
        {
            await Swarm.UntilRunningAsync(service, tasks);
        }

        await PortsLeadToTasksAsync();
        await NamesLeadToTasksAsync();
        await TenantsAreApartAsync();
        await UpdateLosesNoRequestAsync();
        await NetworksWorkWithoutAgentsAsync();
        await RebootLosesNoNetworkAsync();
    }

    /// <summary>Asks from the service's task on that host. Empty without an answer.</summary>
    private static Task<string> AskFromAsync(Host host, string service, string target) =>
        host.InsideAsync(service, $"timeout 2 wget -qO- http://{target}/cgi-bin/who || true");

    private static async Task<string> AddressAsync(Host host, string service, string network) =>
        await host.AddressOfAsync((await host.Engine.ContainersAsync(service)).Single(), network);

    private Task<string> ServeAsync(string name, string flags) =>
        Hosts[0].ShellAsync($"swarmctl service create --name {name} {flags} tiny httpd -f -vv -p 0.0.0.0:80 -h /www");

    private Task<string> AskAsync(Host host, int port) => Client.GetAsync($"http://{host}:{port}/cgi-bin/who");

    // Also through the node that has no task; and whichever task answers saw the client's own address.
    private async Task PortsLeadToTasksAsync()
    {
        foreach (var host in Hosts)
        {
            await Wait.UntilAsync(
                $"port 8080 of {host} answers",
                async () => (await AskAsync(host, 8080)).EndsWith($" {Client.Address}", StringComparison.Ordinal));
        }

        Assert.Contains(Client.Address, (await Swarm.TryCtlAsync("service", "logs", "web")).StandardError);
        Assert.EndsWith($" {Client.Address}", await AskAsync(Hosts[1], 8082));
        await Assert.ThrowsAsync<HttpRequestException>(() => AskAsync(Hosts[0], 8082));
    }

    private async Task NamesLeadToTasksAsync()
    {
        var here = await AddressAsync(Hosts[0], "web", "shop");
        var there = await AddressAsync(Hosts[1], "web", "shop");
        Assert.Equal(new[] { here, there }.Order(), (await Hosts[0].LookUpAsync("web", "tasks.web")).Order());
        Assert.Equal([await AddressAsync(Hosts[1], "near", "shop")], await Hosts[0].LookUpAsync("web", "near"));
        Assert.Equal(await Hosts[0].LookUpAsync("web", "web"), await Hosts[1].LookUpAsync("near", "www"));
        Assert.NotEmpty(await AskFromAsync(Hosts[0], "web", "web"));
        Assert.EndsWith($" {here}", await AskFromAsync(Hosts[0], "web", there));
    }

    // By address, by name, to the outside, and where they share published ports alone.
    private async Task TenantsAreApartAsync()
    {
        // The engine does not know a task's address in the ingress network.
        var ingress = (await Hosts[1].InsideAsync("open", "ip -4 addr show ingress0")).Split("inet ")[1].Split('/')[0];
        Assert.Empty(await AskFromAsync(Hosts[0], "web", await AddressAsync(Hosts[0], "safe", "vault")));
        Assert.Empty(await Hosts[0].LookUpAsync("web", "safe"));
        Assert.Empty(await AskFromAsync(Hosts[0], "safe", $"{Hosts[2].Address}:8081"));
        Assert.Empty(await AskFromAsync(Hosts[0], "web", ingress));
        Assert.NotEmpty(await AskFromAsync(Hosts[0], "web", $"{Hosts[2].Address}:8081"));
    }

    private async Task UpdateLosesNoRequestAsync()
    {
        var before = (await Swarm.RunningAsync("web")).Select(task => task.Id).ToHashSet();
        var update = Swarm.CtlAsync("service", "update", "web", "--env", "A=1");
        var updated = Wait.UntilAsync(
            "web is updated",
            async () => (await Swarm.RunningAsync("web")).Count(task => !before.Contains(task.Id)) == 2);
        for (var i = 0; !updated.IsCompleted; i++)
        {
            var url = $"http://{Hosts[i % Hosts.Count].Address}:8080/cgi-bin/who";
            Assert.NotEmpty(await Client.RunAsync("curl", "-fsS", "-m", "3", url));
        }

        await Task.WhenAll(update, updated);
    }

    private async Task NetworksWorkWithoutAgentsAsync()
    {
        const string FindDaemon = "pgrep -of '[n]etwork-daemon --state-dir'";
        var host = Hosts[1];
        var daemon = await host.ShellAsync(FindDaemon);
        await Hosts[0].Swarmd.Process.KillAsync();
        await host.Swarmd.Process.StopAsync();
        Assert.NotEmpty(await AskFromAsync(host, "near", "web"));
        Assert.Equal([Client.Address], await host.LookUpAsync("near", "client"));
        Assert.NotEmpty(await host.ShellAsync("docker run --rm --network shop tiny wget -qO- http://web/cgi-bin/who"));

        // Without a manager, the agent restores the backends, keeps the network daemon, and restarts a killed one.
        await host.ShellAsync("nsenter --net=$(echo /run/netns/swarm-*) nft flush map ip swarmorleans virtual");
        await host.Swarmd.StartAsync();
        await host.UntilTaskReachesAsync("near", "web");
        Assert.Equal(daemon, await host.ShellAsync(FindDaemon));
        await host.ShellAsync($"kill -KILL {daemon}");
        await host.UntilTaskReachesAsync("near", "web");
        await Hosts[0].Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Hosts);
    }

    // Without the network daemon the engine could start no container.
    private async Task RebootLosesNoNetworkAsync()
    {
        var host = Hosts[1];
        var containers = await host.Engine.ContainersAsync();
        await host.PowerOffAsync();
        await host.BootAsync();
        await host.Swarmd.RestoreNetworksAsync();
        await host.Engine.StartAsync();
        await host.Engine.DockerAsync(["start", .. containers]);
        await host.Swarmd.StartAsync();
        await Wait.UntilAsync("near reaches web", async () => await AskFromAsync(host, "near", "web") != "");
    }
}
