using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Overlay networks, provided by our own agents beside plain engines.</summary>
public sealed class NodeNetworkTests
{
    private static readonly string[] Healthy = ["--health-cmd", "/bin/busybox nc -w 1 127.0.0.1 80 </dev/null", "--health-interval", "1s"];

    [Fact]
    public async Task ServicesOnThreeMachines_AreReachedByPortAndName_AndByNobodyElse()
    {
        DockerDaemon.RequireDocker(needsNetworkNamespaces: true);
        await using var hosts = await ContainerHosts.StartAsync(3);
        var swarm = hosts.Swarm;
        await swarm.DoAsync("network", "create", "--name", "shop");
        await swarm.DoAsync("network", "create", "--name", "vault", "--internal");
        await hosts.ServeAsync("web", ["--network", "name=shop,alias=www", "--replicas", "2", "--replicas-max-per-node", "1", "--constraint", "node.hostname != h2", "--publish", "8080:80", .. Healthy]);
        await hosts.ServeAsync("safe", "--network", "vault", "--constraint", "node.hostname == h0");
        await hosts.ServeAsync("open", "--publish", "8081:80", "--constraint", "node.hostname == h1");
        await hosts.ServeAsync("near", "--network", "shop", "--endpoint-mode", "dnsrr", "--publish", "mode=host,target=80,published=8082", "--constraint", "node.hostname == h1");
        foreach (var (service, tasks) in new[] { ("web", 2), ("safe", 1), ("open", 1), ("near", 1) })
        {
            await swarm.UntilAsync($"{service} runs", async () => (await swarm.RunningAsync(service)).Count == tasks);
        }

        await PortsLeadToTasksAsync(hosts);
        await NamesLeadToTasksAsync(hosts);
        await TenantsAreApartAsync(hosts);
        await UpdateLosesNoRequestAsync(hosts);
        await RebootLosesNoNetworkAsync(hosts);
    }

    // Also through the node that has no task; and whichever task answers saw the client's own address.
    private static async Task PortsLeadToTasksAsync(ContainerHosts hosts)
    {
        for (var host = 0; host < 3; host++)
        {
            await hosts.Swarm.UntilAsync($"port 8080 of h{host}", async () => (await hosts.AskAsync(host, 8080)).EndsWith($" {hosts.UserAddress}", StringComparison.Ordinal));
        }

        Assert.Contains(hosts.UserAddress, (await hosts.Swarm.TryAsync("service", "logs", "web")).StandardError, StringComparison.Ordinal);
        Assert.EndsWith($" {hosts.UserAddress}", await hosts.AskAsync(1, 8082), StringComparison.Ordinal);
        Assert.Empty(await hosts.AskAsync(0, 8082));
    }

    private static async Task NamesLeadToTasksAsync(ContainerHosts hosts)
    {
        var (here, there) = (await hosts.AddressAsync(0, "web", "shop"), await hosts.AddressAsync(1, "web", "shop"));
        Assert.Equal(new[] { here, there }.Order(), (await hosts.FindAsync(0, "web", "tasks.web")).Order());
        Assert.Equal([await hosts.AddressAsync(1, "near", "shop")], await hosts.FindAsync(0, "web", "near"));
        Assert.Equal(await hosts.FindAsync(0, "web", "web"), await hosts.FindAsync(1, "near", "www"));
        Assert.NotEmpty(await hosts.AskFromAsync(0, "web", "web"));
        Assert.EndsWith($" {here}", await hosts.AskFromAsync(0, "web", there), StringComparison.Ordinal);
    }

    // By address, by name, to the outside, and where they share published ports alone.
    private static async Task TenantsAreApartAsync(ContainerHosts hosts)
    {
        Assert.Empty(await hosts.AskFromAsync(0, "web", await hosts.AddressAsync(0, "safe", "vault")));
        Assert.Empty(await hosts.FindAsync(0, "web", "safe"));
        Assert.Empty(await hosts.AskFromAsync(0, "safe", NetworkSwitch.AddressOf(2), port: 8081));
        Assert.Empty(await hosts.AskFromAsync(0, "web", await hosts.IngressAddressAsync(1, "open")));
        Assert.NotEmpty(await hosts.AskFromAsync(0, "web", NetworkSwitch.AddressOf(2), port: 8081));
    }

    private static async Task UpdateLosesNoRequestAsync(ContainerHosts hosts)
    {
        var before = (await hosts.Swarm.RunningAsync("web")).ConvertAll(t => t.Id);
        var update = hosts.Swarm.DoAsync("service", "update", "web", "--env", "A=1");
        var updated = hosts.Swarm.UntilAsync("updated", async () => await hosts.Swarm.RunningAsync("web") is { Count: 2 } now && !now.Exists(t => before.Contains(t.Id)));
        var answers = new List<string>();
        while (!updated.IsCompleted)
        {
            answers.Add(await hosts.AskAsync(answers.Count % 3, 8080));
        }

        await Task.WhenAll(update, updated);
        Assert.DoesNotContain("", answers);
    }

    // Without the network daemon the engine could start no container.
    private static async Task RebootLosesNoNetworkAsync(ContainerHosts hosts)
    {
        await hosts.RebootAsync(1, "restore-networks");
        await hosts.Swarm.UntilAsync("near reaches web", async () => (await hosts.AskFromAsync(1, "near", "web")).Length > 0);
    }
}
