namespace SwarmOrleans.Agent.Networks;

/// <summary>The numbers of <c>linux/netfilter/nf_conntrack_tcp.h</c>.</summary>
internal enum TcpFlowState : byte
{
    None,
    SynSent,
    SynReceived,
    Established,
    FinWait,
    CloseWait,
    LastAck,
    TimeWait,
    Close,
}

/// <summary>The addresses and ports of the packets in one direction.</summary>
internal readonly record struct FlowTuple(uint Source, ushort SourcePort, uint Destination, ushort DestinationPort)
{
    public FlowTuple Reversed => new(Destination, DestinationPort, Source, SourcePort);
}

/// <summary>A TCP entry of the connection tracking table.</summary>
/// <param name="Original">The client's packets, before NAT.</param>
/// <param name="Reply">The server's packets, before NAT.</param>
/// <param name="State">How far the connection has come.</param>
/// <param name="Mark">Its connection mark.</param>
internal readonly record struct TcpFlow(FlowTuple Original, FlowTuple Reply, TcpFlowState State, uint Mark);
