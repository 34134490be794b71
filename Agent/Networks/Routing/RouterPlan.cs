using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The desired state of a node's router, as a pure function of the managers' state and the local tasks.</summary>
internal sealed class RouterPlan
{
    private readonly NetworkState _state;
    private readonly RouterConfig _config;
    private readonly HashSet<string> _encrypted;

    private RouterPlan(NetworkState state, RouterConfig config, HashSet<string> encrypted) => (_state, _config, _encrypted) = (state, config, encrypted);

    /// <summary>Null while the managers do not list this node.</summary>
    /// <param name="state">The managers' state.</param>
    /// <param name="tasks">The local tasks.</param>
    /// <param name="nodeId">This node.</param>
    /// <param name="link">The host's link to the other nodes.</param>
    /// <param name="macvlan">The devices of an unconverted node.</param>
    public static RouterConfig? Of(NetworkState state, IReadOnlyCollection<LocalTask> tasks, string nodeId, HostLink link, MacvlanDevices? macvlan = null)
    {
        if (!state.Nodes.TryGetValue(nodeId, out var node))
        {
            return null;
        }

        var encrypted = LocalTask.NetworksOf(tasks).Where(n => n.IsEncrypted).ToList();
        var self = new RouterSelf(node.Number, node.Address, node.Port, link, encrypted.Count > 0 && node.EncryptionKey.Length > 0, IsMacvlan: macvlan is not null);
        var config = new RouterConfig(self) { IsNeeded = tasks.Count > 0 };
        var plan = new RouterPlan(state, config, [.. encrypted.Select(n => n.Id)]);
        LoadBalancerPlan.Add(config, state, plan._encrypted);
        ProxyAccess.Add(config, state);
        plan.AddNodes(nodeId);
        plan.AddRoutes(nodeId);
        foreach (var (network, address) in tasks.SelectMany(t => t.Attachments))
        {
            plan.AddEndpoint(network, Subnet.Format(address));
        }

        if (macvlan is not null)
        {
            MacvlanRouting.Add(config, tasks, macvlan);
        }

        return config;
    }

    private void AddNodes(string nodeId)
    {
        _config.Outside.Add("port", _config.Self.Port.ToString(CultureInfo.InvariantCulture));
        var zones = new List<string>();
        foreach (var node in _state.Nodes.Values.Where(n => n.Id != nodeId).OrderBy(n => n.Number))
        {
            var (mac, hop, mark) = (Mesh.Mac(node.Number), Mesh.Hop(node.Number), $"0x{RouterTables.MarkBit | node.Number:x8}");
            _config.Parts[$"node {node.Number} {node.Address} {node.Port}"] = new RouterPart(
                Ip: $"neigh replace {hop} lladdr {mac} dev vx0 nud permanent",
                Bridge: $"fdb replace {mac} dev vx0 dst {node.Address} port {node.Port}");
            zones.Add($"{mac} : {node.Number}");
            _config.Inside.Add("marks", $"{mac} : {mark}");
            _config.Inside.Add("netdev nodes", $"{mark} : {mac}");
            _config.Outside.Add("nodes", node.Address);
        }

        // A client may use one source port towards two nodes at once. Without conntrack zones, the task's node would merge both connections.
        _config.Inside.Chains["zones"] = zones.Count == 0 ? "" : $"ct original zone set ether saddr map {{ {string.Join(", ", zones)} }}";
    }

    private void AddRoutes(string nodeId)
    {
        foreach (var task in _state.Tasks.Values.Where(t => t.NodeId != nodeId && _state.Nodes.ContainsKey(t.NodeId)))
        {
            var node = _state.Nodes[task.NodeId];
            foreach (var address in task.Addresses)
            {
                if (!_encrypted.Contains(address.NetworkId))
                {
                    AddRoute($"{address.Address}/32 via {Mesh.Hop(node.Number)} dev vx0");
                }
                else if (_config.Self.IsEncrypting && node.EncryptionKey.Length > 0)
                {
                    AddPeer(node);
                    AddRoute($"{address.Address}/32 via {Mesh.EncryptedHop(node.Number)} dev vx1");
                }
            }
        }
    }

    private void AddRoute(string route) =>
        _config.Parts[$"route {route}"] = new RouterPart(Ip: $"route replace {route} onlink proto {Mesh.RouteProtocol}", Delete: $"route del {route}");

    private void AddPeer(NetworkNode node)
    {
        var (name, mac) = ($"peer {node.Number}", Mesh.Mac(node.Number));
        if (!_config.Parts.ContainsKey(name))
        {
            _config.Parts[name] = new RouterPart(
                Ip: $"neigh replace {Mesh.EncryptedHop(node.Number)} lladdr {mac} dev vx1 nud permanent",
                Bridge: $"fdb replace {mac} dev vx1 dst {Mesh.TunnelEnd(node.Number)}");
            _config.Peers[node.EncryptionKey.ToBase64()] = Tunnels.Peer(node);
        }
    }

    private void AddEndpoint(LocalNetwork network, string address)
    {
        var device = $"\"{EndpointScripts.RouterDevice(address)}\"";
        _config.Inside.Add("own", $"{device} . {address}");
        _config.Inside.Add("self", $"{address} . {address}");
        foreach (var subnet in network.IsIngress ? [] : network.Subnets)
        {
            _config.Inside.Add("reach", $"{device} . {subnet}");
            if (network.IsEncrypted)
            {
                _config.Inside.Add("encrypted", subnet.ToString());
            }
        }
    }
}
