using System.Collections.Concurrent;

namespace SwarmOrleans.Lab.Hosts;

/// <summary>The network between the hosts, and its faults. A fault lasts through reboots, until it is healed.</summary>
public sealed class Switch
{
    // No host has this address, so frames that are sent to it are lost without an error.
    private const string UnusedMac = "02:00:00:00:00:01";

    private readonly TestLab _lab;
    private readonly ConcurrentDictionary<(Host From, Host To), bool> _cuts = [];
    private Namespaces? _namespaces;

    internal Switch(TestLab lab) => _lab = lab;

    /// <summary>Separates these hosts from the others. The client still reaches both sides.</summary>
    public async Task PartitionAsync(params IReadOnlyList<Host> side)
    {
        foreach (var inside in side)
        {
            foreach (var outside in _lab.Hosts.Except(side))
            {
                await Task.WhenAll(CutAsync(inside, outside), CutAsync(outside, inside));
            }
        }
    }

    /// <summary>Drops what one host sends to another. The opposite direction is not changed.</summary>
    public async Task CutAsync(Host from, Host to)
    {
        if (_cuts.TryAdd((from, to), true) && from.IsOn)
        {
            await from.Namespaces.IpAsync(Drop(to));
        }
    }

    /// <summary>Undoes all partitions and cuts.</summary>
    public async Task HealAsync()
    {
        foreach (var (from, to) in _cuts.Keys)
        {
            if (_cuts.TryRemove((from, to), out _) && from.IsOn)
            {
                await from.Namespaces.IpAsync($"neigh del {to.Address} dev eth0");
            }
        }
    }

    internal async Task StartAsync()
    {
        _namespaces = await Namespaces.CreateAsync(_lab, "ip link add name switch up type bridge");
        if (_lab.Options.IsBare)
        {
            await _namespaces.NameNetworkAsync($"{Path.GetFileName(_lab.Directory)}-switch");
        }
    }

    internal Task StopAsync() => _namespaces?.DestroyAsync() ?? Task.CompletedTask;

    internal async Task PlugAsync(Host host)
    {
        var mac = $"02:00:00:00:01:{host.Number:x2}";
        await _namespaces!.IpAsync(
            $"link add {PortOf(host)} type veth peer name eth0 address {mac} netns {host.Namespaces.InitId}",
            $"link set {PortOf(host)} master switch up");

        List<string> commands = [$"addr add {host.Address}/24 dev eth0", "link set eth0 up"];
        commands.AddRange(_cuts.Keys.Where(cut => cut.From == host).Select(cut => Drop(cut.To)));
        if (host != _lab.Client)
        {
            commands.Add($"route add default via {_lab.Client.Address}");
        }

        await host.Namespaces.IpAsync(commands);
    }

    internal Task UnplugAsync(Host host) =>
        host.IsOn ? _namespaces!.IpAsync($"link del {PortOf(host)}") : Task.CompletedTask;

    private static string PortOf(Host host) => $"port{host.Number}";

    private static string Drop(Host to) => $"neigh replace {to.Address} lladdr {UnusedMac} dev eth0 nud permanent";
}
