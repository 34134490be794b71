using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Decides which UDP conntrack entries a change of the router has outdated. UDP has no connection that ends, so a client that keeps sending would stay with a
/// removed backend or a closed port. Pure.
/// </summary>
internal sealed class StaleFlows(RouterConfig? old, RouterConfig now)
{
    private readonly uint _router = now.Self.RouterEnd;

    public bool HavePortsChanged => old is null || !old.UdpPorts.SetEquals(now.UdpPorts)
        || now.UdpPorts.Any(port => !old.UdpAddresses.GetValueOrDefault(port, []).SequenceEqual(now.UdpAddresses.GetValueOrDefault(port, [])));

    /// <summary>Null if no entry can be stale.</summary>
    /// <param name="old">The previous state; null if it is unknown.</param>
    /// <param name="now">The new state.</param>
    public static StaleFlows? Between(RouterConfig? old, RouterConfig now) =>
        new StaleFlows(old, now) is var flows && (flows.HavePortsChanged || !old!.Backends.IsSubsetOf(now.Backends)) ? flows : null;

    public bool InRouter(UdpFlow flow) => (flow.Backend != flow.Destination && IsRemoved(Subnet.Format(flow.Backend))) || (flow.Destination == _router && !now.UdpPorts.Contains(flow.Port));

    /// <summary>A flow into the router for a port that is closed, or one past the router for a port that has just been published.</summary>
    public bool OnHost(UdpFlow flow) => flow.Backend == _router ? !Listens(now, flow) : Listens(now, flow) && !Listens(old, flow);

    private static bool Listens(RouterConfig? config, UdpFlow flow) =>
        config?.UdpPorts.Contains(flow.Port) == true && config.UdpAddresses.GetValueOrDefault(flow.Port)?.Contains(flow.Destination) != false;

    private bool IsRemoved(string backend) => !now.Backends.Contains(backend) && old?.Backends.Contains(backend) != false;
}
