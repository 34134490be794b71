using System.Globalization;
using CliWrap;
using CliWrap.Buffered;

namespace SwarmOrleans.Tests.EndToEnd.Harness;

/// <summary>A swarm on machines of its own, each with an engine and an agent, and one more machine for its users.</summary>
internal sealed class ContainerHosts : IAsyncDisposable
{
    public const string Image = "busybox:1";

    private readonly NetworkSwitch _network;
    private readonly List<DockerDaemon> _engines;

    private ContainerHosts(NetworkSwitch network, List<DockerDaemon> engines)
    {
        (_network, _engines) = (network, engines);
        Swarm = new TestSwarm("docker") { MachineOf = name => (network.NameOf(IndexOf(name)), engines[IndexOf(name)].Socket) };
    }

    public TestSwarm Swarm { get; }

    /// <summary>Address of the machine of the swarm's users.</summary>
    public string UserAddress => NetworkSwitch.AddressOf(_engines.Count);

    /// <summary>Starts that many nodes, h0 a manager.</summary>
    public static async Task<ContainerHosts> StartAsync(int count)
    {
        // No way to the outside: engines learn at once that there is no registry.
        var network = await NetworkSwitch.CreateAsync(hosts: count + 1);
        var engines = await Task.WhenAll(Enumerable.Range(0, count).Select(i => DockerDaemon.StartAsync(network.NameOf(i), usesIptables: true)));
        await Task.WhenAll(engines.Select(e => e.ImportAsync(Image)));
        var hosts = new ContainerHosts(network, [.. engines]);
        var address = await hosts.Swarm.StartFirstAsync("h0", $"{NetworkSwitch.AddressOf(0)}:4242");
        var token = (await hosts.Swarm.TokensAsync()).Worker;
        for (var i = 1; i < count; i++)
        {
            hosts.Swarm.Join($"h{i}", address, token, $"{NetworkSwitch.AddressOf(i)}:4242");
        }

        await hosts.Swarm.UntilAsync("all nodes ready", async () => TestSwarm.Count(await hosts.Swarm.RunAsync("node", "ls"), " READY ") == count);
        return hosts;
    }

    /// <summary>Makes a service whose tasks answer over HTTP with their host name and the address that asked.</summary>
    public Task ServeAsync(string name, params string[] flags)
    {
        const string Page = "mkdir -p /www/cgi-bin; printf '#!/bin/sh\\necho; echo $(/bin/busybox hostname) $REMOTE_ADDR\\n' >/www/cgi-bin/who; /bin/busybox chmod +x /www/cgi-bin/who; exec /bin/busybox httpd -f -vv -p 0.0.0.0:80 -h /www";
        return Swarm.DoAsync(["service", "create", "--name", name, "--image", Image, .. flags, "--command", "/bin/sh", "--args", "-c", "--args", Page.Replace("mkdir", "/bin/busybox mkdir", StringComparison.Ordinal)]);
    }

    /// <summary>Makes an image on every host that serves HTTP on those ports, whatever its command is.</summary>
    public Task ImportAsync(string image, params int[] ports) => Task.WhenAll(_engines.Select(e => e.ImportAsync(image, "ENTRYPOINT", $"for p in {string.Join(' ', ports)}; do /bin/busybox httpd -p $p -h /; done")));

    /// <summary>Asks from the users' machine.</summary>
    /// <returns>The task's host name and the address that it saw; empty without an answer.</returns>
    public Task<string> AskAsync(int host, int port) => AskAsync(["nsenter", $"--net=/run/netns/{_network.NameOf(_engines.Count)}"], NetworkSwitch.AddressOf(host), port);

    /// <summary>Asks from a task of the service on that host.</summary>
    public async Task<string> AskFromAsync(int host, string service, string target, int port = 80)
    {
        string[] ask = ["exec", await ContainerAsync(host, service), "/bin/sh", "-c", $"printf 'GET /cgi-bin/who HTTP/1.0\\r\\n\\r\\n' | /bin/busybox nc -w 2 {target} {port}"];
        return Body((await _engines[host].TryAsync(DockerDaemon.Clients[0], ask)).StandardOutput);
    }

    /// <summary>The task's address in a network.</summary>
    public async Task<string> AddressAsync(int host, string service, string network) =>
        (await _engines[host].DoAsync("inspect", "--format", $"{{{{(index .NetworkSettings.Networks \"{network}\").IPAddress}}}}", await ContainerAsync(host, service))).Trim();

    /// <summary>The task's address in the ingress network, which the engine does not know.</summary>
    public async Task<string> IngressAddressAsync(int host, string service) =>
        (await _engines[host].DoAsync("exec", await ContainerAsync(host, service), "/bin/busybox", "ip", "-4", "addr", "show", "ingress0")).Split("inet ")[1].Split('/')[0];

    /// <summary>The addresses that a task of the service on that host finds for a name.</summary>
    public async Task<List<string>> FindAsync(int host, string service, string name)
    {
        string[] ask = ["exec", await ContainerAsync(host, service), "/bin/busybox", "nslookup", "-type=a", name];
        var answer = (await _engines[host].TryAsync(DockerDaemon.Clients[0], ask)).StandardOutput;
        return [.. answer.Split('\n').SkipWhile(l => !l.StartsWith("Name:", StringComparison.Ordinal)).Where(l => l.StartsWith("Address: ", StringComparison.Ordinal)).Select(l => l[9..].Trim())];
    }

    /// <summary>Does to a host what a reboot does: processes, containers and network devices are gone, files are left. At its next boot the engine can start them again.</summary>
    /// <param name="host">The host.</param>
    /// <param name="beforeEngine">What <c>swarmd</c> does before the engine starts.</param>
    public async Task RebootAsync(int host, string beforeEngine)
    {
        var (name, engine) = ($"h{host}", _engines[host]);
        await Swarm.KillAsync(name);
        var containers = (await engine.DoAsync("ps", "-q")).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        await engine.DoAsync(["kill", .. containers]);
        await engine.StopAsync();
        await Cli.Wrap("sh").WithArguments(["-c", "ip netns pids \"$0\" | xargs -r kill -KILL", _network.NameOf(host)]).WithValidation(CommandResultValidation.None).ExecuteAsync();
        await ForgetRouterAsync(host);
        var boot = NetworkNamespace.Start(_network.NameOf(host), BuiltPrograms.Swarmd, [beforeEngine, "-d", Swarm.DirectoryOf(name)]);
        Assert.True(await boot.WaitAsync(TimeSpan.FromMinutes(1)) == 0, boot.Log);
        await engine.StartAgainAsync();
        await engine.DoAsync(["start", .. containers]);
        Swarm.Restart(name);
    }

    public async ValueTask DisposeAsync()
    {
        await Swarm.DisposeAsync();
        foreach (var engine in _engines)
        {
            await engine.DisposeAsync();
        }

        for (var i = 0; i < _engines.Count; i++)
        {
            await ForgetRouterAsync(i);
        }

        await _network.DisposeAsync();
    }

    // Its devices go with it.
    private async Task ForgetRouterAsync(int host)
    {
        var own = await Cli.Wrap("nsenter").WithArguments([$"--net=/run/netns/{_network.NameOf(host)}", "readlink", "/proc/self/ns/net"]).ExecuteBufferedAsync();
        var router = $"swarm-{string.Concat(own.StandardOutput.Where(char.IsAsciiDigit))}";
        await Cli.Wrap("ip").WithArguments(["netns", "del", router]).WithValidation(CommandResultValidation.None).ExecuteAsync();
    }

    private static int IndexOf(string name) => int.Parse(name.AsSpan(1), CultureInfo.InvariantCulture);

    private async Task<string> ContainerAsync(int host, string service) => (await _engines[host].DoAsync("ps", "-q", "--filter", $"name={service}.")).Split('\n')[0];

    private static async Task<string> AskAsync(string[] prefix, string address, int port)
    {
        var ask = $"exec 3<>/dev/tcp/{address}/{port} && printf 'GET /cgi-bin/who HTTP/1.0\\r\\n\\r\\n' >&3 && cat <&3";
        var answer = await Cli.Wrap(prefix[0]).WithArguments([.. prefix[1..], "timeout", "3", "bash", "-c", ask]).WithValidation(CommandResultValidation.None).ExecuteBufferedAsync();
        return Body(answer.StandardOutput);
    }

    private static string Body(string answer) => answer.Split("\n\n").Concat(answer.Split("\r\n\r\n")).Last(p => p.Length > 0 || answer.Length == 0).Trim();
}
