using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The desired state of a node's router: what <see cref="RouterPlan"/> claims for all items.</summary>
internal sealed class RouterConfig(RouterSelf self)
{
    private readonly Dictionary<BackendPool, PoolRanks> _pools = [];

    public RouterSelf Self => self;

    public string NodeId { get; init; } = "";

    /// <summary>Ids of the node's encrypted networks.</summary>
    public HashSet<string> Encrypted { get; init; } = [];

    public int LocalTasks { get; set; }

    /// <summary>False if the node has no task on an overlay network and no tunnel, and no port is published.</summary>
    public bool IsNeeded =>
        LocalTasks > 0 || !Ports.IsEmpty || !Peers.IsEmpty || Parts.Find(ProxyAccess.Part) is not null;

    /// <summary>Devices, neighbours and routes. A part replaces an earlier one with the same key.</summary>
    public Claims<string, RouterPart> Parts { get; } = new();

    /// <summary>Elements of sets and maps in the router's namespace. The value is empty in a set.</summary>
    public Claims<(string Set, string Key), string> Inside { get; } = new();

    /// <summary>The same in the host's namespace.</summary>
    public Claims<(string Set, string Key), string> Outside { get; } = new();

    /// <summary>The backends of each pool, as a set.</summary>
    public Claims<(BackendPool Pool, string Address), string> Members { get; } = new();

    /// <summary>Addresses of the backends that UDP flows can have, as a set.</summary>
    public Claims<string, string> UdpBackends { get; } = new();

    /// <summary>The virtual IPs that have a backend.</summary>
    public Claims<string, BackendPool> VirtualIps { get; } = new();

    /// <summary>The published ports that have a backend.</summary>
    public Claims<(string Protocol, uint Number), PublishedPort> Ports { get; } = new();

    /// <summary>From <see cref="OwnPortRules"/>. The machine decides them, not the managers' items.</summary>
    public string OwnPorts { get; set; } = "";

    /// <summary>WireGuard peer sections by public key.</summary>
    public Claims<string, string> Peers { get; } = new();

    /// <summary>The links to probe, by next hop.</summary>
    public Claims<string, PeerLink> Links { get; } = new();

    /// <summary>Addresses of the tasks on other nodes that are avoided or down, as a set.</summary>
    public Claims<string, string> Unreachable { get; } = new();

    /// <summary>Addresses of the lost tasks that will not continue, as a set.</summary>
    public Claims<string, string> Replaced { get; } = new();

    public bool HasBackends(BackendPool pool) => _pools.ContainsKey(pool);

    public void CountBackend(BackendPool pool, string address, int count, Avoidance avoidance = Avoidance.None)
    {
        if (!_pools.TryGetValue(pool, out var ranks))
        {
            ranks = new PoolRanks();
            _pools.Add(pool, ranks);
        }

        foreach (var (member, claims) in ranks.Count(address, avoidance, count))
        {
            Members.Count((pool, member), "", claims);
            if (pool.Protocol is "" or "udp")
            {
                UdpBackends.Count(member, "", claims);
            }
        }

        if (ranks.IsEmpty)
        {
            _pools.Remove(pool);
        }
    }

    /// <summary>Compares all entries.</summary>
    public RouterChange ChangeFrom(RouterConfig old) => new()
    {
        OldSelf = old.Self,
        Parts = Parts.ChangesFrom(old.Parts),
        Inside = Inside.ChangesFrom(old.Inside),
        Outside = Outside.ChangesFrom(old.Outside),
        Members = Members.ChangesFrom(old.Members),
        UdpBackends = UdpBackends.ChangesFrom(old.UdpBackends),
        VirtualIps = VirtualIps.ChangesFrom(old.VirtualIps),
        Ports = Ports.ChangesFrom(old.Ports),
        Peers = Peers.ChangesFrom(old.Peers),
        Links = Links.ChangesFrom(old.Links),
        Unreachable = Unreachable.ChangesFrom(old.Unreachable),
        Replaced = Replaced.ChangesFrom(old.Replaced),
    };

    /// <summary>The change since the last call; an empty one at the first.</summary>
    public RouterChange TakeChange() => new()
    {
        OldSelf = self,
        Parts = Parts.TakeChanges(),
        Inside = Inside.TakeChanges(),
        Outside = Outside.TakeChanges(),
        Members = Members.TakeChanges(),
        UdpBackends = UdpBackends.TakeChanges(),
        VirtualIps = VirtualIps.TakeChanges(),
        Ports = Ports.TakeChanges(),
        Peers = Peers.TakeChanges(),
        Links = Links.TakeChanges(),
        Unreachable = Unreachable.TakeChanges(),
        Replaced = Replaced.TakeChanges(),
    };
}

/// <summary>Names a set of backends: those of a virtual IP, or of the published ports of one protocol.</summary>
/// <param name="OwnerId">The service.</param>
/// <param name="Protocol">Empty for a virtual IP.</param>
/// <param name="NetworkId">Empty for ports.</param>
internal sealed record BackendPool(string OwnerId, string Protocol, string NetworkId)
{
    /// <summary>Set for old tasks with other target ports. The pool with 0 wins a port that both claim.</summary>
    public ulong FormerKey { get; init; }
}

/// <summary>Where a published port listens and leads.</summary>
/// <param name="Pool">Its backends.</param>
/// <param name="Target">Their port.</param>
/// <param name="IsOnAllAddresses">It has a binding without a host address.</param>
/// <param name="IsBound">It has a binding with one.</param>
/// <param name="Addresses">The IPv4 addresses of those bindings, separated by spaces.</param>
internal sealed record PublishedPort(
    BackendPool Pool, uint Target, bool IsOnAllAddresses, bool IsBound, string Addresses)
{
    public string[] SplitAddresses() => Addresses.Split(' ', StringSplitOptions.RemoveEmptyEntries);
}

/// <summary>The settings of a router whose change rewrites all of it.</summary>
/// <param name="Number">The node's number.</param>
/// <param name="Address">Where other nodes send VXLAN traffic.</param>
/// <param name="Port">UDP port there.</param>
/// <param name="Link">The host's link to the other nodes.</param>
/// <param name="IsEncrypting">It has WireGuard tunnels.</param>
internal sealed record RouterSelf(uint Number, string Address, uint Port, HostLink Link, bool IsEncrypting)
{
    /// <summary>MTU of the VXLAN device.</summary>
    public int Mtu => Link.Mtu - Mesh.Overhead;

    /// <summary>MTU of the VXLAN device inside WireGuard.</summary>
    public int TunnelMtu => Mtu - Mesh.EncryptionOverhead;

    public TrafficPhase Phase { get; init; }

    /// <summary>All traffic to other nodes is encrypted or dropped.</summary>
    public bool SendsEncrypted => Phase >= TrafficPhase.Sending;

    public bool DropsPlain => Phase == TrafficPhase.On || (SendsEncrypted && !IsEncrypting);

    /// <summary>The device for all traffic but that of encrypted networks.</summary>
    public string MeshDevice => SendsEncrypted && IsEncrypting ? "vx1" : "vx0";

    public int MeshMtu => SendsEncrypted ? TunnelMtu : Mtu;

    /// <summary>The router's address on the uplink.</summary>
    public uint RouterEnd => Link.Uplink.First + 2;

    public string RouterAddress => Subnet.Format(RouterEnd);

    public string HostAddress => Subnet.Format(RouterEnd - 1);
}

/// <summary>A device, neighbour or route. Adding it is idempotent.</summary>
/// <param name="Ip">Lines for <c>ip -batch</c> in the router.</param>
/// <param name="Bridge">Lines for <c>bridge -batch</c> in the router.</param>
/// <param name="Delete">Lines for <c>ip -batch</c> in the router that remove it.</param>
/// <param name="Script">Shell commands that run first.</param>
internal sealed record RouterPart(string Ip = "", string Bridge = "", string Delete = "", string Script = "");
