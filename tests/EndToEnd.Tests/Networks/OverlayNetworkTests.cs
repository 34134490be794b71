using System.Text.Json;
using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Networks that span machines: carried by stock Docker daemons, two machines on one switch, when our manager does its part.</summary>
public sealed class OverlayNetworkTests
{
    private const string Image = "busybox:1";

    [Fact]
    public async Task StockDockerds_CarryOverlayNetworks()
    {
        DockerDaemon.RequireDocker(needsNetworkNamespaces: true);
        await using var network = await NetworkSwitch.CreateAsync(hosts: 2);
        await using var first = await DockerDaemon.StartAsync(network.NameOf(0));
        await using var second = await DockerDaemon.StartAsync(network.NameOf(1));
        await Task.WhenAll(first.ImportAsync(Image), second.ImportAsync(Image));
        await using var swarm = new TestSwarm { Network = network.NameOf(0) };
        var address = await swarm.StartFirstAsync("m1", $"{NetworkSwitch.AddressOf(0)}:4242");
        await swarm.DoAsync("network", "create", "--name", "shop", "--subnet", "10.77.0.0/24", "--attachable");

        // The manager's own agent alone, which runs processes: what they cannot have is refused with the way out.
        string[] web = ["--image", Image, "--command", "/bin/busybox", "--args", "httpd", "--args", "-f", "--args", "-p", "--args", "80"];
        var refused = await swarm.TryAsync(["service", "create", "--name", "web", "--network", "shop", .. web]);
        Assert.Contains("cannot attach to shop: use the network host, or add a node with a Docker engine first", refused.StandardError, StringComparison.Ordinal);
        refused = await swarm.TryAsync(["service", "create", "--name", "open", "--publish", "8080:80", .. web]);
        Assert.Contains("publish port 80 with mode=host", refused.StandardError, StringComparison.Ordinal);

        var token = (await swarm.TokensAsync()).Worker;
        // Engines find each other through the one on a manager's machine. Who is there before it asks again only after a minute.
        await first.JoinAsync(address, token);
        await swarm.UntilAsync("the engine on the manager's machine hears others", () => ListensAsync(network.NameOf(0), 7946));
        await second.JoinAsync(address, token);
        await swarm.DoAsync(["service", "create", "--name", "web", "--network", "shop", "--endpoint-mode", "dnsrr", "--replicas", "2", "--replicas-max-per-node", "1", .. web]);
        await swarm.UntilAsync("a task on each engine", async () => (await swarm.RunningAsync("web")).Count == 2);

        // Each reaches the service under its name, whichever of the two answers; by their addresses both.
        var (inFirst, inSecond) = (await ContainerOfAsync(first, "web"), await ContainerOfAsync(second, "web"));
        var (here, there) = (await AddressAsync(first, inFirst), await AddressAsync(second, inSecond));
        await swarm.UntilAsync("both are found by name", async () => await FindsAsync(first, inFirst, "web", here, there) && await FindsAsync(second, inSecond, "web", here, there));
        await swarm.UntilAsync("HTTP to the other machine", async () => await AnswersAsync(first, inFirst, there) && await AnswersAsync(second, inSecond, here));
        Assert.True(await AnswersAsync(first, inFirst, "web"));

        // A container of nobody's service, on the same network.
        await second.DoAsync("run", "-d", "--name", "visitor", "--network", "shop", Image);
        Assert.True(await AnswersAsync(second, "visitor", here));
        Assert.True(await FindsAsync(first, inFirst, "visitor", await AddressAsync(second, "visitor")));

        // This kernel may not balance loads: that virtual IPs and ingress ports reach the engines is what can be seen everywhere.
        await swarm.DoAsync(["service", "create", "--name", "open", "--network", "shop", "--publish", "8080:80", .. web]);
        await swarm.UntilAsync("ingress ports are taken now", async () => (await swarm.RunningAsync("open")).Count == 1);
        using var service = JsonDocument.Parse(await swarm.DoAsync("service", "inspect", "open", "--output", "json"));
        var endpoint = service.RootElement.GetProperty("endpoint");
        Assert.Equal(8080, endpoint.GetProperty("ports")[0].GetProperty("publishedPort").GetInt32());
        var addresses = endpoint.GetProperty("virtualIps").EnumerateArray().Select(v => v.GetProperty("addr").GetString()!.Split('/')[0]).ToList();
        var inShop = Assert.Single(addresses, a => a.StartsWith("10.77.0.", StringComparison.Ordinal));
        await swarm.UntilAsync("the virtual IP is found by name", () => FindsAsync(first, inFirst, "open", inShop));

        await second.DoAsync("rm", "-f", "visitor");
        await swarm.DoAsync("service", "rm", "web");
        await swarm.DoAsync("service", "rm", "open");
        await swarm.DoAsync("network", "rm", "shop");
        await swarm.UntilAsync("the network goes with its last task", async () => !(await swarm.RunAsync("network", "ls")).Contains("shop", StringComparison.Ordinal));
    }

    private static async Task<bool> ListensAsync(string networkNamespace, int port) =>
        (await Cli.Wrap("ip").WithArguments(["netns", "exec", networkNamespace, "ss", "-Hltn", $"sport = :{port}"]).ExecuteBufferedAsync()).StandardOutput.Length > 0;

    private static async Task<string> ContainerOfAsync(DockerDaemon docker, string service) => (await docker.DoAsync("ps", "-q", "--filter", $"name={service}")).Trim();

    private static async Task<string> AddressAsync(DockerDaemon docker, string container) =>
        (await docker.DoAsync("inspect", "--format", "{{(index .NetworkSettings.Networks \"shop\").IPAddress}}", container)).Trim();

    private static async Task<bool> FindsAsync(DockerDaemon docker, string container, string name, params string[] addresses)
    {
        var answer = (await docker.TryAsync(DockerDaemon.Clients[0], "exec", container, "/bin/busybox", "nslookup", name)).StandardOutput;
        return Array.TrueForAll(addresses, a => answer.Split('\n').Any(l => l.Trim() == $"Address: {a}"));
    }

    // There is no page; that there is an answer is the point.
    private static async Task<bool> AnswersAsync(DockerDaemon docker, string container, string host)
    {
        string[] ask = ["exec", container, "/bin/sh", "-c", $"printf 'GET / HTTP/1.0\\r\\n\\r\\n' | /bin/busybox nc -w 2 {host} 80"];
        return (await docker.TryAsync(DockerDaemon.Clients[0], ask)).StandardOutput.Contains("404 Not Found", StringComparison.Ordinal);
    }
}
