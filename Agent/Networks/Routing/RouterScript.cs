using System.Text;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Scripts that bring a router to its desired state. They contain only numbers, addresses and public keys, never users' text. Pure.</summary>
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
        {{RouterTables.Inside}}{{RouterTables.Outside("192.0.2.2").Replace(RouterTables.Name, "host", StringComparison.Ordinal)}}
        {{EndpointScripts.DnsRules(1, 1)}}{{IngressInterface.Rules("192.0.2.2", "192.0.2.2", "192.0.2.2")}}
        add rule {{Table}} zones ct original zone set 1
        add rule {{Table}} targets dnat ip to numgen random mod 1 map { 0 : 192.0.2.2 }
        E
        P

        """;

    /// <summary>Fails if our tables or devices are gone. Restores the iptables rules, which a firewall reload flushes.</summary>
    public static string Check(RouterSelf self) => $"""
        nft list chain {Table} taken_in >/dev/null
        {InRouter}nft list chain {Table} own_services >/dev/null
        ip link show so-up >/dev/null
        ip -n $so link show {(self.IsEncrypting ? "vx1" : "vx0")} >/dev/null
        {ForwardRules.Ensure(self)}
        """;

    /// <summary>Reaches the desired state from any state, without interrupting traffic.</summary>
    public static string Restore(RouterConfig now)
    {
        var self = now.Self;
        var script = new StringBuilder(RouterDevices.Ensure(self)).Append(Tunnels.Restore(now)).Append(MacvlanRouting.DeleteUnused(now));

        // Mark and sweep: wanted routes move to a second protocol number while the rest is flushed.
        var (wanted, kept) = ($"proto {Mesh.RouteProtocol}", $"proto {Mesh.RouteProtocol + 1}");
        Add(script, [.. now.Parts.Values.Select(p => p with { Ip = p.Ip.Replace(wanted, kept, StringComparison.Ordinal) })]);
        script.Append($"ip -n $so route flush {wanted}\n");
        Add(script, [.. now.Parts.Values.Where(p => p.Ip.Contains(wanted, StringComparison.Ordinal))]);
        script.Append($"ip -n $so route flush {kept}\n");

        var (inside, outside) = self.IsMacvlan ? (MacvlanRouting.Inside, MacvlanRouting.Outside) : ("", "");
        Load(script, InRouter, Clear(Table) + Clear(DeviceTable) + RouterTables.Inside + inside + Inside(now.Inside, NftRules.None));
        script.Append(RouterDevices.Activate);
        Load(script, "", Clear(Table) + RouterTables.Outside(self.RouterAddress) + outside + now.Outside.ChangeFrom(NftRules.None, Table));
        return script.Append(ForwardRules.Restore(self)).ToString();
    }

    /// <summary>Reaches the desired state from <paramref name="old"/>; empty if they are the same.</summary>
    public static string Change(RouterConfig old, RouterConfig now)
    {
        if (old.Self != now.Self)
        {
            return Restore(now);
        }

        var script = new StringBuilder();
        Add(script, [.. now.Parts.Where(p => !old.Parts.ContainsKey(p.Key)).Select(p => p.Value)]);
        Load(script, InRouter, Inside(now.Inside, old.Inside));
        Load(script, "", now.Outside.ChangeFrom(old.Outside, Table));
        script.Append(Tunnels.Change(old, now));

        // A route may be gone already, replaced by that of a later task with the same address.
        Batch(script, "ip -n $so -force -batch - <<E 2>/dev/null || :", old.Parts.Where(p => !now.Parts.ContainsKey(p.Key)).Select(p => p.Value.Delete));
        return script.ToString();
    }

    private static string Clear(string table) => $"add table {table}\ndelete table {table}\n";

    private static string Inside(NftRules now, NftRules old) =>
        now.ChangeFrom(old, Table).Replace($"element {Table} netdev ", $"element {DeviceTable} ", StringComparison.Ordinal);

    private static void Add(StringBuilder script, List<RouterPart> parts)
    {
        script.AppendJoin("", parts.Select(p => p.Script));
        Batch(script, "ip -n $so -batch - <<E", parts.Select(p => p.Ip));
        Batch(script, "bridge -n $so -batch - <<E", parts.Select(p => p.Bridge));
    }

    private static void Batch(StringBuilder script, string command, IEnumerable<string> lines)
    {
        if (string.Join('\n', lines.Where(l => l.Length > 0)) is { Length: > 0 } text)
        {
            script.Append($"{command}\n{text}\nE\n");
        }
    }

    private static void Load(StringBuilder script, string prefix, string rules)
    {
        if (rules.Length > 0)
        {
            script.Append($"{prefix}nft -f - <<'E'\n{rules}E\n");
        }
    }
}
