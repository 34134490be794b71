using System.Text;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Scripts that bring a router to its desired state. They contain only numbers, addresses and public keys, never users' text.</summary>
internal static class RouterScript
{
    private const string Table = $"ip {RouterTables.Name}", DeviceTable = $"netdev {RouterTables.Name}";
    private const string InRouter = "nsenter --net=/run/netns/$so ";

    /// <summary>Removes whatever exists. Open sockets keep the namespace alive, so the VXLAN device is deleted by name to free its port.</summary>
    public static string Remove => $"""
        if [ -e /run/netns/$so ]; then
        {Tunnels.Remove}ip -n $so link del vx0 2>/dev/null || :
        fi
        for d in $(ip -o link show type veth | sed -n 's/^[0-9]*: \(so-[a-z0-9]*\)[@:].*/\1/p'); do ip link del $d; done
        [ ! -e /run/netns/$so ] || ip netns del $so
        nft delete table {Table} 2>/dev/null || :
        {DropScript.Remove}
        {ForwardRules.Remove}
        """;

    /// <summary>Fails on a kernel that lacks a feature of the router or of the rules in containers.</summary>
    public static string Probe => $$"""
        unshare --net sh -e <<'P'
        ip -batch - <<E
        link add vx0 type vxlan id {{RouterTables.MeshId}} dstport {{OverlayNetworking.DefaultPort}} nolearning
        link add ret0 type veth peer name ret1
        rule add fwmark 1 lookup 100
        E
        nft -f - <<'E'
        {{RouterTables.Inside}}{{RouterTables.Replies("vx0")}}
        {{RouterTables.Outside("192.0.2.2").Replace(RouterTables.Name, "host", StringComparison.Ordinal)}}
        {{EndpointScripts.DnsRules(1, 1)}}{{IngressInterface.Rules("192.0.2.2", "192.0.2.2", "192.0.2.2")}}
        add element {{Table}} zones { 02:42:f0:00:00:01 : 1 }
        add element {{Table}} backends { 1 : 192.0.2.2 }
        add rule {{Table}} targets dnat ip to numgen random mod 1 offset 1 map @backends
        E
        if ! nft list map {{Table}} backends | grep -q '{ 1 : '; then
          echo 'this nft swaps the bytes of integer keys, which breaks load balancing: install 1.0.2 or later' >&2
          exit 1
        fi
        {{ForwardRules.Probe}}
        P

        """;

    /// <summary>Fails if our tables or devices are gone. Restores the iptables rules, which a firewall reload flushes.</summary>
    /// <remarks>It lists small sets: to list a chain, nft reads the elements of all sets.</remarks>
    public static string Check(RouterSelf self) => $"""
        nft list set {Table} port >/dev/null
        {InRouter}nft list set {Table} encrypted >/dev/null
        [ -e /proc/sys/net/ipv4/conf/so-up ] || {Fail("the device so-up is missing")}
        ip -n $so link show {(self.IsEncrypting ? "vx1" : "vx0")} >/dev/null
        {ForwardRules.Ensure}
        """;

    /// <summary>Reaches the desired state from any state, without interrupting traffic.</summary>
    /// <param name="now">The desired state.</param>
    /// <param name="balancers">Changes to what the kernel has after the script.</param>
    public static string Restore(RouterConfig now, LoadBalancerRules balancers)
    {
        var self = now.Self;
        var all = now.ChangeFrom(new RouterConfig(self));
        var parts = AddedParts(all);
        var script = new StringBuilder(RouterDevices.Ensure(self)).Append(Tunnels.Restore(now));

        // Mark and sweep: wanted routes move to a second protocol number while the rest is flushed.
        var (wanted, kept) = ($"proto {Mesh.RouteProtocol}", $"proto {Mesh.RouteProtocol + 1}");
        Add(script, [.. parts.Select(p => p with { Ip = p.Ip.Replace(wanted, kept, StringComparison.Ordinal) })]);
        script.Append($"ip -n $so route flush {wanted}\n");
        Add(script, [.. parts.Where(p => p.Ip.Contains(wanted, StringComparison.Ordinal))]);
        script.Append($"ip -n $so route flush {kept}\n");

        balancers.Clear();
        var rules = Rules(all, balancers);
        var inside = RouterTables.Replies(self.MeshDevice);
        script.Append(Load(InRouter, Clear(Table) + Clear(DeviceTable) + RouterTables.Inside + inside + rules.Inside));
        script.Append(RouterDevices.Activate(self));
        var outside = now.OwnPorts + rules.Outside;
        script.Append(Load("", Clear(Table) + RouterTables.Outside(self.RouterAddress) + outside));
        return script.Append(ForwardRules.Restore).ToString();
    }

    /// <summary>Reaches the desired state from the previous one; empty if they are the same.</summary>
    /// <param name="change">The difference.</param>
    /// <param name="now">The desired state.</param>
    /// <param name="balancers">What the kernel has; changes to what it has after the script.</param>
    public static string Change(RouterChange change, RouterConfig now, LoadBalancerRules balancers)
    {
        if (change.OldSelf != now.Self)
        {
            return Restore(now, balancers);
        }

        var parts = AddedParts(change);
        var rules = Rules(change, balancers);
        string[] commands = [.. Additions(parts), Load(InRouter, rules.Inside), Load("", rules.Outside)];

        // A route may be gone already, replaced by that of a local task with the same address.
        var deletions = change.Parts.Where(p => p.New is null).Select(p => p.Old!.Delete);
        var rest = Tunnels.Change(change) + Batch("ip -n $so -force -batch - <<E 2>/dev/null || :", deletions);

        // The last program replaces the shell, so most changes take one process.
        var last = Array.FindLastIndex(commands, command => command.Length > 0);
        if (last >= 0 && rest.Length == 0)
        {
            commands[last] = $"exec {commands[last]}";
        }

        return string.Concat(parts.Select(p => p.Script).Concat(commands).Append(rest));
    }

    /// <summary>Replaces the exemptions of the swarm's own listeners.</summary>
    public static string ChangeOwnPorts(RouterConfig now) => Load("", now.OwnPorts);

    private static string Fail(string message) => $"{{ echo '{message}' >&2; exit 1; }}";

    private static string Clear(string table) => $"add table {table}\ndelete table {table}\n";

    private static List<RouterPart> AddedParts(RouterChange change) =>
        [.. change.Parts.OrderBy(p => p.Key, StringComparer.Ordinal).Select(p => p.New).OfType<RouterPart>()];

    private static (string Inside, string Outside) Rules(RouterChange change, LoadBalancerRules balancers)
    {
        var inside = new NftTransaction();
        var outside = new NftTransaction();
        inside.Change(change.Inside);
        outside.Change(change.Outside);
        balancers.Change(change, inside, outside);
        return (inside.ToString(), outside.ToString());
    }

    private static void Add(StringBuilder script, List<RouterPart> parts) =>
        script.AppendJoin("", parts.Select(p => p.Script)).AppendJoin("", Additions(parts));

    private static string[] Additions(List<RouterPart> parts) =>
    [
        Batch("ip -n $so -batch - <<E", parts.Select(p => p.Ip)),
        Batch("bridge -n $so -batch - <<E", parts.Select(p => p.Bridge)),
    ];

    private static string Batch(string command, IEnumerable<string> lines) =>
        string.Join('\n', lines.Where(l => l.Length > 0)) is { Length: > 0 } text ? $"{command}\n{text}\nE\n" : "";

    private static string Load(string prefix, string rules) =>
        rules.Length > 0 ? $"{prefix}nft -f - <<'E'\n{rules}E\n" : "";
}
