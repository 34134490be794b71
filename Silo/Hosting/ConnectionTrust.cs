using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Http.Features;
using SwarmOrleans.Security;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>
/// Ends connections whose certificates are no longer good. A handshake vouches for its moment only: certificates expire, and roots are replaced.
/// </summary>
internal static class ConnectionTrust
{
    // Timers cannot wait for as long as a certificate lasts.
    private static readonly TimeSpan LongestWait = TimeSpan.FromDays(1);

    // A new root is heard of everywhere at once. Managers must not lose all their peers at once, and agents come back by themselves meanwhile.
    private static readonly TimeSpan RootSpread = TimeSpan.FromSeconds(30);

    /// <summary>Serves a connection while the certificate that its client has shown, if any, is good.</summary>
    public static ConnectionDelegate Guard(ConnectionDelegate next, SecurityConfig security) => connection =>
        connection.Features.Get<ITlsConnectionFeature>()?.ClientCertificate is { } certificate
            ? ServeAsync(connection, certificate, next, security)
            : next(connection);

    /// <summary>Serves a connection while <paramref name="peer"/>, and the certificate that this node has shown, are good.</summary>
    public static async Task ServeAsync(ConnectionContext connection, X509Certificate2 peer, ConnectionDelegate next, SecurityConfig security)
    {
        using var ended = new CancellationTokenSource();
        var watching = WatchAsync(connection, peer, security, ended.Token);
        try
        {
            await next(connection);
        }
        finally
        {
            await ended.CancelAsync();
            await watching;
        }
    }

    private static async Task WatchAsync(ConnectionContext connection, X509Certificate2 peer, SecurityConfig security, CancellationToken ended)
    {
        var seen = security.Current;
        var end = new DateTimeOffset(peer.NotAfter < seen.Certificate.NotAfter ? peer.NotAfter : seen.Certificate.NotAfter);
        try
        {
            while (end > security.Time.GetUtcNow())
            {
                var current = await WaitAsync(security, seen, end - security.Time.GetUtcNow(), ended);
                if (!current.RootPem.AsSpan().SequenceEqual(seen.RootPem) && !security.IsTrusted(peer, null, null))
                {
                    await Task.Delay(RootSpread * Random.Shared.NextDouble(), security.Time, ended);
                    break;
                }

                seen = current;
            }

            connection.Abort(new ConnectionAbortedException("the connection's certificate is no longer valid"));
        }
        catch (OperationCanceledException)
        {
            // The connection has ended by itself.
        }
    }

    private static async Task<NodeIdentity> WaitAsync(SecurityConfig security, NodeIdentity seen, TimeSpan limit, CancellationToken ended)
    {
        using var expiry = new CancellationTokenSource(limit < LongestWait ? limit : LongestWait, security.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(expiry.Token, ended);
        try
        {
            return await security.WaitForChangeAsync(seen, either.Token);
        }
        catch (OperationCanceledException) when (!ended.IsCancellationRequested)
        {
            return seen;
        }
    }
}
