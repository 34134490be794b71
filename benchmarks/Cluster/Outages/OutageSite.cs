using SwarmOrleans.Lab;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Lab.Swarms;
using SwarmOrleans.Lab.Traffic;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Outages;

/// <summary>Three managers and a worker of either product, each with one replica of every service.</summary>
internal sealed class OutageSite(TestLab lab, bool isSwarmMode) : IAsyncDisposable
{
    public const string RoundRobin = "DNS round robin";

    private const int HostCount = 4;
    private const int Managers = 3;
    private const int TimeoutSeconds = 4;
    private const string Page = "cgi-bin/who";

    public static async Task<OutageSite> StartAsync(bool isSwarmMode, string? swarmd)
    {
        var options = new LabOptions
        {
            Hosts = HostCount,
            Managers = isSwarmMode ? 0 : Managers,
            Swarmd = Path.GetFullPath(swarmd ?? BuiltPrograms.Swarmd),
        };
        var site = new OutageSite(await TestLab.StartAsync(options), isSwarmMode);
        await (isSwarmMode ? site.DeploySwarmModeAsync() : site.DeployOursAsync());
        await site.UntilHealthyAsync();
        return site;
    }

    public async Task<Host> VictimOfAsync(Outage outage, int round)
    {
        var nodes = await DockerAsync("node", "ls", "--format", "{{.Hostname}} {{.ManagerStatus}}");
        var leader = lab.Hosts.Single(host => nodes.Lines().Contains($"{host} Leader"));
        return outage switch
        {
            Outage.LeaderPowerCut => leader,
            Outage.FollowerPowerCut => lab.Hosts.Take(Managers).Where(host => host != leader).ElementAt(round % 2),
            Outage.WorkerPowerCut => lab.Hosts[Managers],
            _ => lab.Hosts[round % HostCount],
        };
    }

    /// <summary>Starts calls through another host, by path.</summary>
    public async Task<Dictionary<string, CallLoad>> StartCallsAsync(Host victim)
    {
        var host = lab.Hosts[(victim.Number + 1) % HostCount];
        var caller = (await host.Engine.ContainersAsync("rr")).Single();
        var loads = new Dictionary<string, CallLoad> { [RoundRobin] = Inside("$(first rr)") };
        if (!isSwarmMode)
        {
            var routed = $"--header 'Host: web.test' http://{host.Address}/{Page}";
            loads["virtual IP"] = Inside("web");
            loads["virtual IP, encrypted"] = Inside("vault");
            loads["published port"] = Outside($"http://{host.Address}:8080/{Page}");
            loads["route, GET"] = Outside(routed);
            loads["route, POST"] = Outside($"--post-data x {routed}");
        }

        return loads;

        CallLoad Inside(string name) => new(host, caller, TimeoutSeconds, $"http://{name}/{Page}");

        CallLoad Outside(string arguments) => new(lab.Client, container: null, TimeoutSeconds, arguments);
    }

    /// <summary>Waits until every host runs every service, and all managers are reachable.</summary>
    public async Task UntilHealthyAsync()
    {
        foreach (var host in lab.Hosts)
        {
            var services = isSwarmMode ? 1 : 3;
            await Wait.UntilAsync(
                $"{host} runs its tasks", async () => (await host.Engine.ContainersAsync()).Length == services, 300);
        }

        await Wait.UntilAsync("the swarm is healthy", async () =>
        {
            var nodes = await DockerAsync("node", "ls", "--format", "{{.Status}} {{.ManagerStatus}}");
            var services = await DockerAsync("service", "ls", "--format", "{{.Replicas}}");
            return nodes.Lines().All(node => node.Trim() is "Ready" or "Ready Leader" or "Ready Reachable")
                && services.Lines().All(count => count.StartsWith($"{HostCount}/", StringComparison.Ordinal));
        });
    }

    public Task EncryptTrafficAsync() => lab.Swarm.CtlAsync("cluster", "update", "default", "--encrypt-traffic");

    public ValueTask DisposeAsync() => lab.DisposeAsync();

    private Task<string> DockerAsync(params string[] arguments) =>
        lab.Hosts[0].RunAsync("docker", isSwarmMode ? arguments : ["--host", Swarmd.DockerApi, .. arguments]);

    private Task<string> CreateAsync(string name, string flags) => DockerAsync(
    [
        "service", "create", "--detach", "--no-resolve-image", "--name", name, "--replicas", $"{HostCount}",
        "--replicas-max-per-node", "1", "--health-cmd", $"wget -qO- 127.0.0.1/{Page}", "--health-interval", "1h",
        "--health-start-period", "5m", "--health-start-interval", "1s", .. flags.Split(' '), "tiny",
    ]);

    // Its virtual IPs and published ports would need IPVS.
    private async Task DeploySwarmModeAsync()
    {
        var first = lab.Hosts[0];
        await DockerAsync("swarm", "init", "--advertise-addr", first.Address, "--default-addr-pool", "10.201.0.0/16");
        foreach (var host in lab.Hosts.Skip(1))
        {
            var token = await DockerAsync("swarm", "join-token", "-q", host.Number < Managers ? "manager" : "worker");
            await host.Engine.DockerAsync("swarm", "join", "--token", token.Trim(), $"{first.Address}:2377");
        }

        await DockerAsync("network", "create", "--driver", "overlay", "plain");
        await CreateAsync("rr", "--network plain --endpoint-mode dnsrr");
    }

    private async Task DeployOursAsync()
    {
        await lab.Swarm.CtlAsync("ingress", "enable");
        await DockerAsync("network", "create", "--driver", "overlay", "plain");
        await DockerAsync("network", "create", "--driver", "overlay", "--opt", "encrypted", "sealed");
        await CreateAsync("rr", "--network plain --network sealed --endpoint-mode dnsrr");
        await CreateAsync("web", "--network plain --publish 8080:80 --label swarmorleans.route=web.test:80,plain-http");
        await CreateAsync("vault", "--network sealed");
    }
}
