using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using Orleans.Runtime;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>
/// Detects silos of an earlier version, which listen on their own ports. They cannot communicate with this version's, and the two would keep declaring each other
/// dead, so the old silos do the work while any is active.
/// </summary>
internal sealed class LegacySilos(ISwarmStore store, SecurityConfig security, TimeProvider time)
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(1);

    /// <summary>The node id of a manager with such a silo; null when there is none.</summary>
    public async Task<string?> FindAsync(CancellationToken cancellationToken)
    {
        var view = store.Current;
        var active = view.All<SiloMember>().Where(s => (SiloStatus)s.Status == SiloStatus.Active && s.SiloName != store.ManagerId).Select(s => s.SiloName).Distinct();
        var answers = await Task.WhenAll(active.Select(view.Find<Manager>).OfType<Manager>().Select(async m => (m.Id, IsEarlier: await IsEarlierAsync(m.Addr, cancellationToken))));
        return answers.FirstOrDefault(a => a.IsEarlier).Id;
    }

    // It answers gRPC, and refuses silos.
    private async Task<bool> IsEarlierAsync(string address, CancellationToken cancellationToken) =>
        IPEndPoint.TryParse(security.Paths.Resolve(address), out var endPoint)
        && await TakesAsync(endPoint, new SslApplicationProtocol(SiloLink.Protocol), cancellationToken) == false
        && await TakesAsync(endPoint, SslApplicationProtocol.Http2, cancellationToken) == true;

    // Null if it is slow or not listening, which says nothing of its version.
    private async Task<bool?> TakesAsync(
        IPEndPoint address, SslApplicationProtocol protocol, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(CallTimeout, time);
        using var timeout = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            await socket.ConnectAsync(address, timeout.Token);
            await using var tls = new SslStream(new NetworkStream(socket));
            await tls.AuthenticateAsClientAsync(security.ClientOptions(protocol), timeout.Token);
            return tls.NegotiatedApplicationProtocol == protocol;
        }
        catch (Exception e) when (e is IOException or AuthenticationException)
        {
            return false;
        }
        catch (Exception e) when (e is SocketException
            || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            return null;
        }
    }
}
