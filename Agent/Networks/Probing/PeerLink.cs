using SwarmOrleans.Contracts;
using System.Net;

namespace SwarmOrleans.Agent.Networks;

/// <summary>One of the two paths to another node's router.</summary>
/// <param name="NodeId">That node.</param>
/// <param name="Number">Its number.</param>
/// <param name="Endpoint">The address and UDP port that the path's packets go to.</param>
/// <param name="IsEncrypted">It is the path of encrypted networks.</param>
internal sealed record PeerLink(string NodeId, uint Number, string Endpoint, bool IsEncrypted)
{
    /// <summary>The router's address on this path.</summary>
    public string Hop => IsEncrypted ? Mesh.EncryptedHop(Number) : Mesh.Hop(Number);

    public static PeerLink To(NetworkNode node, bool isEncrypted)
    {
        var isTunnel = isEncrypted || node.TrafficPhase >= TrafficPhase.Sending;
        var endpoint = node.PathOf(isTunnel).Target() ?? new(IPAddress.Parse(node.Address), node.PortOf(isTunnel));
        return new PeerLink(node.Id, node.Number, endpoint.ToString(), isEncrypted);
    }
}
