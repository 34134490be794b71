using System.Net;

namespace SwarmOrleans.Agent.Networks;

/// <summary>Sends and receives path probes on the UDP ports that VXLAN and WireGuard hold.</summary>
internal interface IPathSocket
{
    /// <summary>The local address that the host would send from; null without a route.</summary>
    IPAddress? SourceFor(IPAddress destination);

    /// <summary>The MTU of the interface with that address; 0 if none has it.</summary>
    int MtuOf(IPAddress address);

    /// <summary>A failure counts as packet loss.</summary>
    void Send(PathPacket packet);

    /// <summary>The next probe that has arrived; null if there is none.</summary>
    PathPacket? Take();
}

internal sealed record PathPacket(IPEndPoint From, IPEndPoint To, byte[] Payload);
