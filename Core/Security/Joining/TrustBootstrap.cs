using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using Grpc.Net.Client;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>
/// Bootstraps TLS trust for a joining node. Any server is accepted until the root CA is known; then every server, including those seen earlier, must be a
/// manager of that cluster.
/// </summary>
internal sealed class TrustBootstrap : IDisposable
{
    private readonly Lock _lock = new();
    private readonly List<X509Certificate2Collection> _unproven = [];
    private readonly TimeProvider _time;
    private X509Certificate2Collection? _roots;

    /// <param name="address">host:port.</param>
    /// <param name="timeout">For the TCP connection. The TLS handshake has the deadline of its call.</param>
    /// <param name="time">Clock.</param>
    public TrustBootstrap(string address, TimeSpan timeout, TimeProvider time)
    {
        _time = time;
        var tls = new SslClientAuthenticationOptions
        {
            TargetHost = NodeRoleNames.CertificateAuthority,
            CertificateChainPolicy = CertificateChains.PolicyOf([]),
            RemoteCertificateValidationCallback = (_, certificate, chain, _) =>
                certificate is X509Certificate2 leaf && IsLetThrough([leaf, .. chain?.ChainPolicy.ExtraStore ?? []]),
        };
        Channel = GrpcChannel.ForAddress($"https://{address}", new GrpcChannelOptions
        {
            HttpHandler = new SocketsHttpHandler
            {
                SslOptions = tls,
                UseProxy = false,
                ConnectCallback = (context, stop) => ConnectAsync(context.DnsEndPoint, timeout, stop),
            },
            DisposeHttpClient = true,
        });
    }

    /// <summary>Calls to whoever answers at the address.</summary>
    public GrpcChannel Channel { get; }

    /// <summary>The IP address of the latest connection.</summary>
    public string ServerIp { get; private set; } = "";

    /// <summary>The node ID in its certificate.</summary>
    public string ServerId { get; private set; } = "";

    /// <summary>From now on only managers of the cluster with these roots are let through.</summary>
    /// <returns>False if an earlier server was not a manager of the cluster.</returns>
    public bool Trust(byte[] rootPem)
    {
        var roots = new X509Certificate2Collection();
        roots.ImportFromPem(Encoding.ASCII.GetString(rootPem));
        lock (_lock)
        {
            _roots = roots;
            return _unproven.TrueForAll(c => IsManager(c, roots));
        }
    }

    public void Dispose()
    {
        Channel.Dispose();
        foreach (var certificate in _unproven.SelectMany(c => c))
        {
            certificate.Dispose();
        }
    }

    private async ValueTask<Stream> ConnectAsync(EndPoint server, TimeSpan timeout, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(timeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var socket = await ParallelConnect.ConnectAsync(server, either.Token);
            ServerIp = TcpDialer.Unmapped(socket.RemoteEndPoint).Address.ToString();
            return new NetworkStream(socket, ownsSocket: true);
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new IOException($"no TCP connection within {timeout.TotalSeconds} s; check the address and firewall");
        }
    }

    private bool IsLetThrough(X509Certificate2Collection chain)
    {
        lock (_lock)
        {
            ServerId = PeerIdentity.Of(chain[0])?.NodeId ?? "";
            if (_roots is { } roots)
            {
                return IsManager(chain, roots);
            }

            // Those that were received end with the handshake.
            _unproven.Add([.. chain.Select(c => X509CertificateLoader.LoadCertificate(c.RawData))]);
            return true;
        }
    }

    private bool IsManager(X509Certificate2Collection chain, X509Certificate2Collection roots) =>
        PeerIdentity.Of(chain[0])?.Role == NodeRole.Manager && CertificateChains.Verify(chain[0], chain, roots, _time.GetUtcNow()) is null;
}
