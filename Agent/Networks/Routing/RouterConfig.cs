using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The desired state of a node's router. It does not change once <see cref="RouterPlan"/> has returned it.</summary>
internal sealed class RouterConfig(RouterSelf self)
{
    public RouterSelf Self => self;

    /// <summary>False if the node has no task on an overlay network and no port is published.</summary>
    public bool IsNeeded { get; set; }

    /// <summary>Devices, neighbours and routes, by a key that changes with them.</summary>
    public SortedDictionary<string, RouterPart> Parts { get; } = new(StringComparer.Ordinal);

    /// <summary>Rules in the router's namespace.</summary>
    public NftRules Inside { get; } = new();

    /// <summary>Rules in the host's namespace.</summary>
    public NftRules Outside { get; } = new();

    /// <summary>Addresses of all load balancer backends.</summary>
    public HashSet<string> Backends { get; } = [];

    /// <summary>The published ports.</summary>
    public HashSet<(string Protocol, uint Port)> Published { get; } = [];

    /// <summary>The host addresses of the UDP ports that have any.</summary>
    public Dictionary<uint, uint[]> UdpAddresses { get; } = [];

    /// <summary>The published UDP ports.</summary>
    public HashSet<uint> UdpPorts { get; } = [];

    /// <summary>WireGuard peer sections by public key.</summary>
    public SortedDictionary<string, string> Peers { get; } = new(StringComparer.Ordinal);
}

/// <summary>The settings of a router whose change rewrites all of it.</summary>
/// <param name="Number">The node's number.</param>
/// <param name="Address">Where other nodes send VXLAN traffic.</param>
/// <param name="Port">UDP port there.</param>
/// <param name="Link">The host's link to the other nodes.</param>
/// <param name="IsEncrypting">It has WireGuard tunnels.</param>
/// <param name="IsMacvlan">The node is not converted yet.</param>
internal sealed record RouterSelf(uint Number, string Address, uint Port, HostLink Link, bool IsEncrypting, bool IsMacvlan)
{
    /// <summary>MTU of the VXLAN device.</summary>
    public int Mtu => Link.Mtu - Mesh.Overhead;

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
