using System.Net;
using System.Net.Security;
using System.Security.Authentication;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi.Registries;

/// <summary>Connects to registries with dockerd's TLS rules.</summary>
/// <param name="insecureRegistries">Hosts with their port, or subnets in CIDR notation.</param>
/// <param name="certificates">Has a directory per host: CAs in <c>*.crt</c>, client certificates in <c>*.cert</c> and <c>*.key</c>.</param>
internal sealed class RegistryTransport(IReadOnlyCollection<string> insecureRegistries, string certificates = "/etc/docker/certs.d")
{
    private const int MaxResponseSize = 4 << 20;
    private const string ServerAuthentication = "1.3.6.1.5.5.7.3.1";

    /// <summary>Covers name resolution and the TLS handshake.</summary>
    public TimeSpan ConnectTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>Whether loopback registries count as insecure, as they do in dockerd.</summary>
    public bool IsLoopbackInsecure { get; init; } = true;

    /// <summary>Whether the registry may have any certificate, or no TLS.</summary>
    public bool IsInsecure(string host)
    {
        var name = new Uri($"https://{host}").DnsSafeHost;
        var address = name == "localhost" ? IPAddress.Loopback : IPAddress.TryParse(name, out var parsed) ? parsed : null;
        return (IsLoopbackInsecure && address is not null && IPAddress.IsLoopback(address)) || insecureRegistries.Any(entry =>
            IPNetwork.TryParse(entry, out var subnet) ? address is not null && subnet.Contains(address) : entry.Split("://")[^1] == host);
    }

    /// <summary>A client for one lookup, so that new certificates need no restart.</summary>
    public HttpClient Connect(string host, Action? onConnected = null)
    {
        var (isInsecure, directory) = (IsInsecure(host), Path.Join(certificates, host));
        var (authorities, identities) = (new X509Certificate2Collection(), new X509Certificate2Collection());
        foreach (var file in !isInsecure && Directory.Exists(directory) ? Directory.GetFiles(directory) : [])
        {
            Load(file, authorities, identities);
        }

        var handler = new SocketsHttpHandler
        {
            ConnectTimeout = ConnectTimeout,
            ConnectCallback = ParallelConnect.ConnectCallback,
        };
        handler.PlaintextStreamFilter = (context, _) =>
        {
            // A proxy may yet refuse the tunnel.
            if (context.InitialRequestMessage.Method != HttpMethod.Connect)
            {
                onConnected?.Invoke();
            }

            return ValueTask.FromResult(context.PlaintextStream);
        };
        handler.SslOptions.ClientCertificates = identities;
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, chain, errors) =>
            isInsecure || errors == SslPolicyErrors.None || (errors == SslPolicyErrors.RemoteCertificateChainErrors && IsIssuedBy(authorities, certificate!, chain!))
                ? true
                : throw new AuthenticationException($"untrusted TLS certificate ({errors}); put its CA into {directory}/ca.crt, or pass --insecure-registry to swarmd");
        var client = new HttpClient(handler) { MaxResponseContentBufferSize = MaxResponseSize };
        client.DefaultRequestHeaders.UserAgent.Add(new(Product.Name, Product.Version));
        return client;
    }

    private static void Load(string file, X509Certificate2Collection authorities, X509Certificate2Collection identities)
    {
        try
        {
            switch (Path.GetExtension(file))
            {
                case ".crt":
                    authorities.ImportFromPemFile(file);
                    break;
                case ".cert":
                    identities.Add(X509Certificate2.CreateFromPemFile(file, Path.ChangeExtension(file, ".key")));
                    break;
            }
        }
        catch (Exception e) when (e is CryptographicException or ArgumentException)
        {
            throw new IOException($"{file}: {e.Message}");
        }
    }

    private static bool IsIssuedBy(X509Certificate2Collection authorities, X509Certificate certificate, X509Chain presented)
    {
        using var chain = new X509Chain();
        var policy = chain.ChainPolicy;
        (policy.TrustMode, policy.RevocationMode) = (X509ChainTrustMode.CustomRootTrust, X509RevocationMode.NoCheck);
        policy.CustomTrustStore.AddRange(authorities);
        policy.ExtraStore.AddRange(presented.ChainPolicy.ExtraStore);
        policy.ApplicationPolicy.Add(new Oid(ServerAuthentication));
        return chain.Build((X509Certificate2)certificate);
    }
}
