using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>Opens node streams: mTLS connections to a manager's remote API port, told apart by ALPN.</summary>
public static class StreamDialer
{
    /// <summary>The ALPN protocol name.</summary>
    public const string Protocol = "swarm-stream";

    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Connects to the manager at host:port and sends the first message. <paramref name="peer"/> names the other end in errors.</summary>
    /// <exception cref="NodeStreamException">The manager is unreachable or not trusted.</exception>
    public static async Task<NodeStream> DialAsync(this SecurityConfig security, string address, StreamHello hello, string peer, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(ConnectTimeout, security.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        IDisposable? owner = null;
        try
        {
            var tls = new SslStream(await TcpDialer.ConnectAsync(security.Paths.EndPointOf(address), either.Token));
            owner = tls;
            await tls.AuthenticateAsClientAsync(security.ClientOptions(new SslApplicationProtocol(Protocol)), either.Token);
            var stream = NodeStream.Over(tls, peer, security.Time, tls.Dispose);
            owner = stream;
            await stream.SendAsync(hello, either.Token);
            return stream;
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException or OperationCanceledException or NodeStreamException)
        {
            owner?.Dispose();
            cancellationToken.ThrowIfCancellationRequested();
            var cause = e is AuthenticationException ? e.GetBaseException() : e;
            var reason = timeout.IsCancellationRequested ? "timed out" : cause.Message;
            throw new NodeStreamException(
                $"cannot reach {peer} through the manager at {address}: {reason}", isTransient: true, e);
        }
    }
}
