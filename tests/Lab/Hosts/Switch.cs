using System.Collections.Concurrent;

namespace SwarmOrleans.Lab.Hosts;

/// <summary>The network between the hosts, and its faults. A fault lasts through reboots, until it is healed.</summary>
public sealed class Switch
{
    internal const string Forwarding = """
        echo 1 > /proc/sys/net/ipv4/ip_forward
        for file in /proc/sys/net/ipv4/conf/*/send_redirects; do echo 0 > "$file"; done
        """;

    // The client routes between the flat and the public network. Packets for other networks vanish without an error.
    private const string Internet = $"""
        {Forwarding}
        ip addr add {HostAddresses.PublicGateway}/24 dev eth0
        ip route add blackhole default
        iptables -w -t raw -A PREROUTING -i eth0 -s {HostAddresses.SecondSubnet} -j DROP
        """;

    private const string SecondInterface = $"""
        echo 2 > /proc/sys/net/ipv4/conf/eth0/arp_announce
        iptables -w -t raw -A PREROUTING -i eth0 -s {HostAddresses.SecondSubnet} -j DROP
        iptables -w -t raw -A PREROUTING -i eth1 ! -s {HostAddresses.SecondSubnet} -j DROP
        ip link set eth1 up
        """;

    // Without an address of its own, a bridge takes that of a port, which changes at a host's reboot.
    private const string AddBridge = "ip link add name switch address 02:00:00:00:00:02 up type bridge";

    // No host has this address, so frames that are sent to it are lost without an error.
    private const string UnusedMac = "02:00:00:00:00:01";

    private readonly TestLab _lab;
    private readonly ConcurrentDictionary<(Host From, Host To), bool> _cuts = [];
    private readonly Dictionary<string, Namespaces> _routers = [];
    private Namespaces? _namespaces;

    internal Switch(TestLab lab) => _lab = lab;

    internal Namespaces Namespaces => _namespaces!;

    internal bool HasIPv6 => _lab.Hosts.Any(host => host.Addresses.IPv6 is not null);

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
        if (from.Uplink != Uplink.Flat || to.Uplink != Uplink.Flat)
        {
            throw new LabException("only links of the flat network can be cut");
        }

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
        _namespaces = await Namespaces.CreateAsync(_lab, AddBridge);
        if (_lab.Options.IsBare)
        {
            await _namespaces.NameNetworkAsync($"{Path.GetFileName(_lab.Directory)}-switch");
        }

        if (_lab.Hosts.Any(host => host.Addresses.Second is not null))
        {
            await _namespaces.IpAsync("link add name second up type bridge");
        }

        foreach (var hosts in _lab.Hosts.GroupBy(host => host.Addresses.Router))
        {
            if (hosts.Key is { } name)
            {
                var router = await Namespaces.CreateAsync(_lab, AddBridge);
                _routers.Add(name, router);
                await _namespaces.IpAsync(Cable("switch", name, $"wan netns {router.InitId}"));
                await router.ShellAsync(NatRouter.Script([.. hosts], _lab.Options.RouterMtu ?? _lab.Options.Mtu));
            }
        }
    }

    internal Task StopAsync() =>
        Task.WhenAll(_routers.Values.Append(_namespaces).OfType<Namespaces>().Select(each => each.DestroyAsync()));

    /// <summary>Gives a host its interfaces, without addresses.</summary>
    internal async Task PlugAsync(Host host)
    {
        var inside = host.Namespaces;
        var eth0 = $"eth0 address 02:00:00:00:01:{host.Number:x2} netns {inside.InitId}";
        await UpstreamOf(host).IpAsync(Cable("switch", PortOf(host), eth0));
        var drops = _cuts.Keys.Where(cut => cut.From == host).Select(cut => Drop(cut.To));
        await inside.IpAsync(["link set eth0 up", .. drops]);
        if (host.Addresses.Second is not null)
        {
            var eth1 = $"eth1 address 02:00:00:00:02:{host.Number:x2} netns {inside.InitId}";
            await Namespaces.IpAsync(Cable("second", $"second{host.Number}", eth1));
            await inside.ShellAsync(SecondInterface);
        }

        if (host == _lab.Client && _lab.Hosts.Any(each => each.Uplink != Uplink.Flat))
        {
            await inside.ShellAsync(Internet);
        }

        if (host == _lab.Client && HasIPv6)
        {
            await inside.IpAsync($"addr add {HostAddresses.IPv6Gateway}/64 dev eth0 nodad");
        }
    }

    internal async Task UnplugAsync(Host host)
    {
        await UpstreamOf(host).IpAsync($"link del {PortOf(host)}");
        if (host.Addresses.Second is not null)
        {
            await Namespaces.IpAsync($"link del second{host.Number}");
        }
    }

    private Namespaces UpstreamOf(Host host) => host.Addresses.Router is { } name ? _routers[name] : Namespaces;

    private string[] Cable(string bridge, string port, string peer) =>
    [
        $"link add name {port} mtu {_lab.Options.Mtu} type veth peer name {peer} mtu {_lab.Options.Mtu}",
        $"link set dev {port} master {bridge} up",
    ];

    private static string PortOf(Host host) => $"port{host.Number}";

    private static string Drop(Host to) => $"neigh replace {to.Address} lladdr {UnusedMac} dev eth0 nud permanent";
}
