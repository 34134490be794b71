using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// The desired state of a node's router, as a pure function of the managers' state and the local tasks. It is the sum
/// of each item's claims: a count of 1 adds them, and -1 removes them.
/// </summary>
internal static class RouterPlan
{
    /// <summary>Null while the managers do not list this node.</summary>
    /// <param name="state">The managers' state.</param>
    /// <param name="tasks">The local tasks.</param>
    /// <param name="nodeId">This node.</param>
    /// <param name="link">The host's link to the other nodes.</param>
    public static RouterConfig? Of(
        NetworkState state, IReadOnlyCollection<LocalTask> tasks, string nodeId, HostLink link)
    {
        if (!state.Nodes.TryGetValue(nodeId, out var node))
        {
            return null;
        }

        var encrypted = LocalTask.NetworksOf(tasks).Where(n => n.IsEncrypted).ToList();
        var needsTunnels = encrypted.Count > 0 || node.TrafficPhase != TrafficPhase.Off;
        var isEncrypting = needsTunnels && !node.EncryptionKey.IsEmpty;
        var self = new RouterSelf(node.Number, node.Address, node.Port, link, isEncrypting)
        {
            Phase = node.TrafficPhase,
        };
        var config = new RouterConfig(self) { NodeId = nodeId, Encrypted = [.. encrypted.Select(n => n.Id)] };
        config.Outside.Count(("port", self.Port.ToString(CultureInfo.InvariantCulture)), "", 1);
        if (self.DropsPlain)
        {
            config.Inside.Count(("closed", "\"vx0\""), "", 1);
        }

        if (state.AvoidanceOf(nodeId) != default)
        {
            config.Inside.Count(("withdrawn", "\"vx0\""), "", 1);
            config.Inside.Count(("withdrawn", "\"vx1\""), "", 1);
        }

        foreach (var other in state.Nodes.Values)
        {
            CountNode(config, other, 1);
        }

        foreach (var task in state.Tasks.Values)
        {
            CountTask(config, TaskView.Of(state, task), 1);
        }

        foreach (var service in state.Services.Values)
        {
            LoadBalancerPlan.CountService(config, service, LoadBalancerPlan.Filled(config, service), 1);
        }

        foreach (var task in tasks)
        {
            CountLocalTask(config, task, 1);
        }

        return config;
    }

    public static void CountNode(RouterConfig config, NetworkNode node, int count)
    {
        if (node.Id == config.NodeId)
        {
            return;
        }

        var mac = Mesh.Mac(node.Number);
        var mark = $"0x{RouterTables.MarkBit | node.Number:x8}";
        CountPlainPath(config, node, count);
        if (config.Self is { IsEncrypting: true, Phase: not TrafficPhase.Off } && !node.EncryptionKey.IsEmpty)
        {
            var hop = new RouterPart(Ip: $"neigh replace {Mesh.Hop(node.Number)} lladdr {mac} dev vx1 nud permanent");
            config.Parts.Count($"hop {node.Number}", hop, count);
            CountPeer(config, node, count);
        }

        config.Inside.Count(("marks", mac), mark, count);
        config.Inside.Count(($"{NftTransaction.Netdev}nodes", mark), mac, count);

        // A client may use one source port towards two nodes at once. Without conntrack zones, the task's node would merge both connections.
        config.Inside.Count(("zones", mac), $"{node.Number}", count);
    }

    public static void CountTask(RouterConfig config, TaskView view, int count)
    {
        LoadBalancerPlan.CountTask(config, view, count);
        ProxyAccess.CountTask(config, view, count);
        LostFlows.CountTask(config, view, count);
        if (view.Node is not { } node || node.Id == config.NodeId)
        {
            return;
        }

        foreach (var address in view.Task.Addresses)
        {
            if (!config.Encrypted.Contains(address.NetworkId))
            {
                CountRoute(config, address.Address, $"via {Mesh.Hop(node.Number)} dev {config.Self.MeshDevice}", count);
                CountLink(config, view, isEncrypted: false, count);
            }
            else if (config.Self.IsEncrypting && node.EncryptionKey.Length > 0)
            {
                CountPeer(config, node, count);
                CountRoute(config, address.Address, $"via {Mesh.EncryptedHop(node.Number)} dev vx1", count);
                CountLink(config, view, isEncrypted: true, count);
            }
        }
    }

    public static void CountLocalTask(RouterConfig config, LocalTask task, int count)
    {
        config.LocalTasks += count;
        foreach (var (network, address) in task.Attachments)
        {
            CountEndpoint(config, network, Subnet.Format(address), count);
        }
    }

    public static string RouteKey(string address) => $"route {address}";

    private static void CountPlainPath(RouterConfig config, NetworkNode node, int count)
    {
        var self = config.Self;
        var path = node.PathOf(isTunnel: false);
        var target = self.DropsPlain ? null : path.Target();

        // No node has the number 0, so the device drops the packets for a node without a path.
        var mac = Mesh.Mac(target is null ? 0 : node.Number);
        var part = new RouterPart(
            Ip: $"neigh replace {Mesh.Hop(node.Number)} lladdr {mac} dev vx0 nud permanent",
            Bridge: target is null ? "" : $"fdb replace {mac} dev vx0 dst {target.Address} port {target.Port}");
        config.Parts.Count($"node {node.Number}", part, count);
        if (target is null)
        {
            return;
        }

        foreach (var sender in path.Senders.Append($"{target.Address}"))
        {
            config.Outside.Count(("nodes", sender), "", count);
        }

        if (path.Source.Length > 0 && path.Source != self.Address && !self.Link.IsBehindNat)
        {
            config.Outside.Count(("origins", $"{target.Address}"), path.Source, count);
        }
    }

    private static void CountLink(RouterConfig config, TaskView view, bool isEncrypted, int count)
    {
        var mayServe = view.IsKept || ((view.Task.IsOpen || view.Task.IsStandby) && view.IsReachable);
        if (mayServe && view is { Service: not null, Node: { } node })
        {
            var link = PeerLink.To(node, isEncrypted);
            config.Links.Count(link.Hop, link, count);
        }
    }

    private static void CountRoute(RouterConfig config, string address, string nextHop, int count)
    {
        var part = new RouterPart(
            Ip: $"route replace {address}/32 {nextHop} onlink proto {Mesh.RouteProtocol}",
            Delete: $"route del {address}/32 {nextHop}");
        config.Parts.Count(RouteKey(address), part, count);
    }

    private static void CountPeer(RouterConfig config, NetworkNode node, int count)
    {
        var mac = Mesh.Mac(node.Number);
        var part = new RouterPart(
            Ip: $"neigh replace {Mesh.EncryptedHop(node.Number)} lladdr {mac} dev vx1 nud permanent",
            Bridge: $"fdb replace {mac} dev vx1 dst {Mesh.TunnelEnd(node.Number)}");
        config.Parts.Count($"peer {node.Number}", part, count);
        config.Peers.Count(node.EncryptionKey.ToBase64(), Tunnels.Peer(node), count);
    }

    private static void CountEndpoint(RouterConfig config, LocalNetwork network, string address, int count)
    {
        var device = $"\"{EndpointScripts.RouterDevice(address)}\"";
        config.Inside.Count(("own", $"{device} . {address}"), "", count);
        config.Inside.Count(("self", $"{address} . {address}"), "", count);
        foreach (var subnet in network.IsIngress ? [] : network.Subnets)
        {
            config.Inside.Count(("reach", $"{device} . {subnet}"), "", count);
            if (network.IsEncrypted)
            {
                config.Inside.Count(("encrypted", subnet.ToString()), "", count);
            }
        }
    }
}
