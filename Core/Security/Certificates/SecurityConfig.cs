using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>The node's current identity and its mTLS settings. New connections use a renewed certificate.</summary>
public sealed class SecurityConfig(NodeIdentity identity, TimeProvider? time = null)
{
    // HTTP/2 flow control window: larger than any response except a snapshot.
    private const int StreamWindow = 1 << 20;

    private readonly Lock _lock = new();
    private NodeIdentity _current = identity;
    private TaskCompletionSource _changed = New();

    /// <summary>The clock by which certificates are judged.</summary>
    public TimeProvider Time { get; } = time ?? TimeProvider.System;

    /// <summary>Where its connections to managers go.</summary>
    public ManagerPaths Paths { get; init; } = new(time ?? TimeProvider.System);

    /// <summary>The identity in use.</summary>
    public NodeIdentity Current => Volatile.Read(ref _current);

    /// <summary>Uses another identity from now on.</summary>
    public void Replace(NodeIdentity identity)
    {
        TaskCompletionSource changed;
        lock (_lock)
        {
            Volatile.Write(ref _current, identity);
            (changed, _changed) = (_changed, New());
        }

        changed.SetResult();
    }

    /// <summary>Completes as soon as <see cref="Current"/> is another identity than <paramref name="seen"/>: it was renewed, or its role or roots changed.</summary>
    public async Task<NodeIdentity> WaitForChangeAsync(NodeIdentity seen, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task changed;
            lock (_lock)
            {
                if (!ReferenceEquals(_current, seen))
                {
                    return _current;
                }

                changed = _changed.Task;
            }

            await changed.WaitAsync(cancellationToken);
        }
    }

    /// <summary>
    /// For a listener. A client may come without a certificate, to join; one that it shows must be of this cluster (CA-5).
    /// </summary>
    public SslServerAuthenticationOptions ServerOptions(params SslApplicationProtocol[] protocols)
    {
        var own = Current;
        return new SslServerAuthenticationOptions
        {
            ServerCertificateContext = own.TlsContext,
            ClientCertificateRequired = true,
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                certificate is null || IsTrustedPeer(certificate as X509Certificate2, chain, errors, own, role: null),
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            CertificateChainPolicy = CertificateChains.PolicyOf(own.Roots),
            ApplicationProtocols = [.. protocols],
        };
    }

    /// <summary>For dialling a manager.</summary>
    public SslClientAuthenticationOptions ClientOptions(params SslApplicationProtocol[] protocols)
    {
        var own = Current;
        return new SslClientAuthenticationOptions
        {
            TargetHost = NodeRoleNames.Manager,
            ClientCertificateContext = own.TlsContext,
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                IsTrustedManager(certificate as X509Certificate2, chain, errors, own),
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            CertificateChainPolicy = CertificateChains.PolicyOf(own.Roots),
            ApplicationProtocols = [.. protocols],
        };
    }

    /// <summary>True when the certificate is of a node of this cluster, and of that role if one is given.</summary>
    public bool IsTrusted(X509Certificate2? certificate, X509Chain? received, NodeRole? role)
    {
        if (certificate is null || PeerIdentity.Of(certificate) is not { } peer)
        {
            return false;
        }

        var current = Current;
        return peer.ClusterId == current.Self.ClusterId && (role is null || peer.Role == role)
            && CertificateChains.Verify(certificate, received?.ChainPolicy.ExtraStore, current.Roots, Time.GetUtcNow()) is null;
    }

    /// <summary>
    /// An HTTP/2 handler for gRPC to managers, whose next connection uses the identity of that moment. Connections are kept alive, so that a silent peer is
    /// noticed.
    /// </summary>
    public HttpMessageHandler CreateHandler() => CreateHandler(
        (address, stop) => TcpDialer.ConnectAsync(Paths.BeginDial(address), stop),
        (address, nodeId) => Paths.Confirm(address, nodeId));

    /// <param name="connect">Opens a connection for host:port.</param>
    /// <param name="onHandshake">Gets that host:port, and the node ID of the manager that has answered.</param>
    internal HttpMessageHandler CreateHandler(
        Func<string, CancellationToken, Task<NetworkStream>> connect, Action<string, string> onHandshake) =>
        new IdentityHandler(this, () =>
        {
            var handler = CreateSocketsHandler();
            handler.ConnectCallback = async (context, stop) =>
                await connect(AddressOf(context.InitialRequestMessage), stop);
            handler.PlaintextStreamFilter = (context, _) =>
            {
                var certificate = (X509Certificate2)((SslStream)context.PlaintextStream).RemoteCertificate!;
                onHandshake(AddressOf(context.InitialRequestMessage), PeerIdentity.Of(certificate)!.NodeId);
                return ValueTask.FromResult(context.PlaintextStream);
            };
            return handler;
        });

    private static string AddressOf(HttpRequestMessage request) =>
        $"{request.RequestUri!.Host}:{request.RequestUri.Port}";

    private bool IsTrustedManager(
        X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, NodeIdentity own)
    {
        if (IsTrustedPeer(certificate, chain, errors, own, NodeRole.Manager))
        {
            return true;
        }

        CertificateTimeException.ThrowIfOutOfDate(certificate, own.Self.ClusterId, Time.GetUtcNow());
        return false;
    }

    // TLS has just built the chain, with the roots that the handshake began with and by the system's clock.
    private bool IsTrustedPeer(
        X509Certificate2? certificate, X509Chain? chain, SslPolicyErrors errors, NodeIdentity own, NodeRole? role)
    {
        var isVerified = errors == SslPolicyErrors.None && chain is { ChainElements.Count: > 1 };
        var isByOurRules = ReferenceEquals(own, Current) && Time == TimeProvider.System;
        if (certificate is not null && isVerified && isByOurRules)
        {
            return PeerIdentity.Of(certificate) is { } peer
                && peer.ClusterId == own.Self.ClusterId
                && (role is null || peer.Role == role);
        }

        return IsTrusted(certificate, chain, role);
    }

    private SocketsHttpHandler CreateSocketsHandler() => new()
    {
        SslOptions = ClientOptions(SslApplicationProtocol.Http2),
        EnableMultipleHttp2Connections = true,
        ConnectTimeout = TimeSpan.FromSeconds(5),
        KeepAlivePingDelay = TimeSpan.FromSeconds(10),
        KeepAlivePingTimeout = TimeSpan.FromSeconds(10),
        InitialHttp2StreamWindowSize = StreamWindow,
        UseProxy = false,
    };

    private static TaskCompletionSource New() => new(TaskCreationOptions.RunContinuationsAsynchronously);
}
