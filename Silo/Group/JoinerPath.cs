using System.Net;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Group;

/// <summary>The leader's path to a manager while that one joins, and has no row to publish its addresses in.</summary>
internal sealed class JoinerPath(ISwarmStore store, SecurityConfig security, string nodeId, string address)
    : IDisposable
{
    /// <summary>Tries its advertised address, and then the IP address that its request came from.</summary>
    /// <exception cref="JoinRefusedException">It is behind NAT, and another manager has the same address.</exception>
    public async Task FindAsync(string source, CancellationToken cancellationToken)
    {
        if (!IPEndPoint.TryParse(address, out var advertised) || !IPAddress.TryParse(source, out var seen))
        {
            return;
        }

        var isDirect = seen.Equals(advertised.Address) || IPAddress.IsLoopback(seen);
        if (isDirect || (await security.ProbeAsync(address, cancellationToken))?.NodeId == nodeId)
        {
            security.Paths.BeginJoin(nodeId, address, address);
            return;
        }

        if (store.Current.All<Manager>().Any(m => m.Addr == address && m.Id != nodeId))
        {
            throw new JoinRefusedException(JoinAdvice.AddressInUse(address));
        }

        var proof = await security.ProbeAsync(new IPEndPoint(seen, advertised.Port).ToString(), cancellationToken);
        if (proof is { Response.IsAddrConfigured: false } && proof.NodeId == nodeId && proof.Response.Addr == address)
        {
            security.Paths.BeginJoin(nodeId, address, proof.Path);
        }
    }

    public void Dispose()
    {
        security.Paths.Update(ManagerAddresses.PeersOf(store.Current));
        security.Paths.EndJoin(address);
    }
}
