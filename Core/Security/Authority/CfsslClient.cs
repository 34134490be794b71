using System.Net;
using System.Net.Http.Headers;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>Client for external CAs that use the cfssl protocol (CA-8), over mTLS with the manager's current certificate.</summary>
public sealed partial class CfsslClient(SecurityConfig security, TimeProvider time) : IExternalSigner
{
    /// <summary>The profile under which an authority signs another authority's key.</summary>
    public const string CrossSignProfile = "CA";

    private const int MaxReplyLength = 256 << 10;
    private const int DefaultPort = 443;
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(5);

    /// <inheritdoc />
    public Task<byte[]> SignAsync(IReadOnlyList<string> urls, byte[] rootPem, byte[] csrPem, PeerIdentity subject, CancellationToken cancellationToken)
    {
        var role = NodeRoleNames.Of(subject.Role);
        string[] hosts = subject.Role == NodeRole.Manager ? [role, subject.NodeId, NodeRoleNames.CertificateAuthority] : [role, subject.NodeId];
        return AskAsync(
            urls,
            rootPem,
            new CfsslRequest
            {
                Hosts = hosts,
                CertificateRequest = Encoding.ASCII.GetString(csrPem),
                Subject = new CfsslSubject(subject.NodeId, [new CfsslName(role, subject.ClusterId)]),
            },
            cancellationToken);
    }

    /// <inheritdoc />
    public Task<byte[]> CrossSignAsync(IReadOnlyList<string> urls, byte[] rootPem, RootCa newRoot, CancellationToken cancellationToken)
    {
        return AskAsync(
            urls,
            rootPem,
            new CfsslRequest
            {
                CertificateRequest = newRoot.CreateSigningRequest(),
                Subject = new CfsslSubject(newRoot.Certificate.GetNameInfo(X509NameType.SimpleName, forIssuer: false), []),
                Profile = CrossSignProfile,
                Extensions = [new CfsslExtension("2.5.29.19", true, "30030101ff")],
            },
            cancellationToken);
    }

    /// <inheritdoc />
    public async Task<string?> CheckAsync(string url, byte[] rootPem, CancellationToken cancellationToken)
    {
        if (!Uri.TryCreate(url, UriKind.Absolute, out var uri) || uri.Scheme != Uri.UriSchemeHttps)
        {
            return "its URL must begin with https://";
        }

        using var limit = new CancellationTokenSource(CallTimeout, time);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
        try
        {
            var server = new DnsEndPoint(uri.Host, uri.IsDefaultPort ? DefaultPort : uri.Port);
            using var socket = await ParallelConnect.ConnectAsync(server, ending.Token);
            await using var tls = new SslStream(new NetworkStream(socket));
            var options = Options(rootPem);
            options.TargetHost = uri.Host;
            await tls.AuthenticateAsClientAsync(options, ending.Token);
            return null;
        }
        catch (Exception e) when (e is SocketException or IOException or AuthenticationException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return e is AuthenticationException ? e.GetBaseException().Message : e.Message;
        }
    }

    private async Task<byte[]> AskAsync(IReadOnlyList<string> urls, byte[] rootPem, CfsslRequest request, CancellationToken cancellationToken)
    {
        var failure = new ExternalAuthorityException("no external CA is configured for this root", isFinal: false);
        using var handler = new SocketsHttpHandler
        {
            SslOptions = Options(rootPem),
            UseProxy = false,
            ConnectCallback = ParallelConnect.ConnectCallback,
        };
        using var client = new HttpClient(handler)
        {
            MaxResponseContentBufferSize = MaxReplyLength,
            Timeout = Timeout.InfiniteTimeSpan,
        };
        foreach (var url in urls)
        {
            using var limit = new CancellationTokenSource(CallTimeout, time);
            using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, limit.Token);
            try
            {
                return await AskAsync(client, new Uri(url), request, ending.Token);
            }
            catch (ExternalAuthorityException e)
            {
                failure = e;
            }
            catch (Exception e) when (e is HttpRequestException or IOException or JsonException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                failure = new ExternalAuthorityException($"request to external CA {url} failed: {e.Message}", isFinal: false, e);
            }
        }

        throw failure;
    }

    private static async Task<byte[]> AskAsync(HttpClient client, Uri url, CfsslRequest request, CancellationToken cancellationToken)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(request, CfsslJson.Default.CfsslRequest);
        using var content = new ByteArrayContent(json);
        content.Headers.ContentType = new MediaTypeHeaderValue("application/json");
        using var response = await client.PostAsync(url, content, cancellationToken);
        if (!response.IsSuccessStatusCode)
        {
            throw new HttpRequestException($"HTTP status {(int)response.StatusCode}");
        }

        var body = await response.Content.ReadAsByteArrayAsync(cancellationToken);
        var reply = JsonSerializer.Deserialize(body, CfsslJson.Default.CfsslReply)
            ?? throw new JsonException("the response is empty");
        if (!reply.Success)
        {
            throw new ExternalAuthorityException(
                $"external CA {url} rejected the request: {string.Join("; ", (reply.Errors ?? []).Select(e => e.Message))}", isFinal: true);
        }

        return reply.Result?.Certificate is { Length: > 0 } certificate
            ? Encoding.ASCII.GetBytes(certificate.TrimEnd() + "\n")
            : throw new JsonException("the response contains no certificate");
    }

    // The authority's own certificate is of the root that it signs with, or of the one that the cluster trusts already.
    private SslClientAuthenticationOptions Options(byte[] rootPem)
    {
        var current = security.Current;
        var roots = RootBundle.Read(rootPem);
        roots.AddRange(current.Roots);
        return new SslClientAuthenticationOptions
        {
            ClientCertificateContext = SslStreamCertificateContext.Create(current.Certificate, current.Chain, offline: true),
            EnabledSslProtocols = SslProtocols.Tls12 | SslProtocols.Tls13,
            CertificateRevocationCheckMode = X509RevocationMode.NoCheck,
            RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
                (errors & (SslPolicyErrors.RemoteCertificateNameMismatch | SslPolicyErrors.RemoteCertificateNotAvailable)) == 0
                && certificate is X509Certificate2 leaf
                && CertificateChains.Verify(leaf, chain?.ChainPolicy.ExtraStore, roots, time.GetUtcNow()) is null,
        };
    }

    [JsonSerializable(typeof(CfsslRequest))]
    [JsonSerializable(typeof(CfsslReply))]
    private sealed partial class CfsslJson : JsonSerializerContext;
}
