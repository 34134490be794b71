using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;

namespace SwarmOrleans.Contracts;

/// <summary>Connects to the first manager that answers, with a client certificate from <c>swarmctl login create</c>.</summary>
public sealed class LoginConnector
{
    /// <summary>The TLS server name (SNI) by which a manager tells users from nodes. Its certificate has this name, whatever its address.</summary>
    public const string ServerName = "swarm-login";

    private const int DefaultPort = 4242;

    private static readonly TimeSpan AttemptDelay = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan NetworkTimeout = TimeSpan.FromSeconds(15);

    private readonly List<DnsEndPoint> _managers;
    private readonly X509Certificate2 _root;
    private readonly X509Certificate2 _certificate;

    /// <param name="managers">Remote API addresses, as HOST[:PORT], in order of preference.</param>
    /// <param name="directory">Contains ca.pem, cert.pem and key.pem.</param>
    /// <exception cref="FormatException">An address or a file is invalid.</exception>
    /// <exception cref="IOException">A file is missing.</exception>
    public LoginConnector(IEnumerable<string> managers, string directory)
    {
        _managers = managers.Select(Parse).ToList() is { Count: > 0 } parsed ? parsed : throw new FormatException("at least one manager address is required");
        try
        {
            _root = X509Certificate2.CreateFromPem(File.ReadAllText(Path.Combine(directory, "ca.pem")));
            var certificate = X509Certificate2.CreateFromPemFile(Path.Combine(directory, "cert.pem"), Path.Combine(directory, "key.pem"));

            // Schannel cannot use an ephemeral key.
            _certificate = OperatingSystem.IsWindows() ? X509CertificateLoader.LoadPkcs12(certificate.Export(X509ContentType.Pkcs12), null) : certificate;
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new FormatException($"{directory} does not contain a valid client certificate: {e.Message}", e);
        }
    }

    /// <summary>When the client certificate expires.</summary>
    public DateTimeOffset ExpiresAt => _certificate.NotAfter.ToUniversalTime();

    /// <summary>A handler for a channel to any https address. The connector does the TLS handshake itself, so that a failed one also leads to the next manager.</summary>
    public SocketsHttpHandler CreateHandler() => new()
    {
        EnableMultipleHttp2Connections = true,
        UseProxy = false,
        KeepAlivePingDelay = NetworkTimeout,
        KeepAlivePingTimeout = NetworkTimeout,
        ConnectCallback = async (_, cancellationToken) => await ConnectAsync(cancellationToken),
    };

    private static DnsEndPoint Parse(string address) =>
        Uri.TryCreate($"tcp://{address}", UriKind.Absolute, out var uri) && uri is { IdnHost.Length: > 0, PathAndQuery: "/", UserInfo: "", Fragment: "", Port: not 0 }
            ? new DnsEndPoint(uri.IdnHost, uri.Port < 0 ? DefaultPort : uri.Port)
            : throw new FormatException($"manager address \"{address}\" must be HOST or HOST:PORT");

    // Attempts overlap, so that a silent manager costs only a short delay.
    private async Task<Stream> ConnectAsync(CancellationToken cancellationToken)
    {
        if (ExpiresAt < TimeProvider.System.GetUtcNow())
        {
            throw new IOException(
                $"the client certificate has expired (it was valid until {ExpiresAt:u}); "
                + "an operator can issue another with \"swarmctl login create\"");
        }

        using var timeout = new CancellationTokenSource(NetworkTimeout, TimeProvider.System);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        var winner = new TaskCompletionSource<Stream>(TaskCreationOptions.RunContinuationsAsynchronously);
        var attempts = new List<Task<string>>();
        foreach (var manager in _managers.TakeWhile(_ => !winner.Task.IsCompleted))
        {
            attempts.Add(AttemptAsync(manager, winner, stop.Token));
            await Task.WhenAny(winner.Task, attempts[^1], Task.Delay(AttemptDelay, TimeProvider.System, stop.Token));
        }

        var errors = Task.WhenAll(attempts);
        await Task.WhenAny(winner.Task, errors);
        stop.Cancel();
        return winner.Task.IsCompleted ? await winner.Task : throw new IOException(string.Join("; ", await errors));
    }

    // Returns the error.
    private async Task<string> AttemptAsync(DnsEndPoint manager, TaskCompletionSource<Stream> winner, CancellationToken cancellationToken)
    {
        SslStream? owner = null;
        try
        {
            var socket = await ParallelConnect.ConnectAsync(manager, cancellationToken);
            var tls = new SslStream(new NetworkStream(socket, ownsSocket: true));
            owner = tls;
            await tls.AuthenticateAsClientAsync(TlsOptions(), cancellationToken);
            owner = winner.TrySetResult(tls) ? null : tls;
            return "";
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            return $"{manager.Host}:{manager.Port}: " + e switch
            {
                OperationCanceledException => "timed out",
                AuthenticationException => "TLS handshake failed (not a manager of this swarm, or an older swarmd)",
                IOException => "closed the connection (no quorum, or not a manager of this swarm)",
                _ => e.Message,
            };
        }
        finally
        {
            owner?.Dispose();
        }
    }

    private SslClientAuthenticationOptions TlsOptions() => new()
    {
        TargetHost = ServerName,
        ApplicationProtocols = [SslApplicationProtocol.Http2],
        ClientCertificateContext = SslStreamCertificateContext.Create(_certificate, [_root], offline: true, SslCertificateTrust.CreateForX509Collection([_root])),
        CertificateChainPolicy = new X509ChainPolicy
        {
            TrustMode = X509ChainTrustMode.CustomRootTrust,
            CustomTrustStore = { _root },
            RevocationMode = X509RevocationMode.NoCheck,
            DisableCertificateDownloads = true,

            // The same CA signs client certificates, and a user's name could be the server's.
            ApplicationPolicy = { new Oid("1.3.6.1.5.5.7.3.1") },
        },
    };
}
