using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Ingress;

/// <summary>Finds out from this manager where a host name leads.</summary>
internal interface IHostLookup
{
    /// <summary>Empty for a name that does not exist; null if the resolver does not answer.</summary>
    Task<IPAddress[]?> ResolveAsync(string host, CancellationToken cancellationToken);

    /// <summary>Whether one of this swarm's proxies answers there.</summary>
    Task<bool> IsProxyAsync(string host, IPAddress address, IngressConfig config, CancellationToken cancellationToken);

    /// <summary>Whether the proxy of that very node answers there.</summary>
    Task<bool> IsProxyOfAsync(string nodeId, IPEndPoint endpoint, CancellationToken cancellationToken);
}

/// <summary>Uses the system's resolver and HTTP.</summary>
internal sealed class HostLookup(TimeProvider time) : IHostLookup
{
    private const int MaxAddresses = 64;
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    public async Task<IPAddress[]?> ResolveAsync(string host, CancellationToken cancellationToken)
    {
        try
        {
            var resolving = Dns.GetHostAddressesAsync(host, cancellationToken);
            return [.. (await resolving.WaitAsync(Timeout, time, cancellationToken)).Distinct().Take(MaxAddresses)];
        }
        catch (SocketException e) when (e.SocketErrorCode is SocketError.HostNotFound or SocketError.NoData)
        {
            return [];
        }
        catch (Exception e) when (e is SocketException or TimeoutException or ArgumentException)
        {
            return null;
        }
    }

    public async Task<bool> IsProxyAsync(
        string host, IPAddress address, IngressConfig config, CancellationToken cancellationToken)
    {
        var endpoint = new IPEndPoint(address, (int)config.Spec.HttpPort);
        return await GetAsync(host, endpoint, ProxyProtocol.ProbePath, cancellationToken) == config.AcmeThumbprint;
    }

    public async Task<bool> IsProxyOfAsync(string nodeId, IPEndPoint endpoint, CancellationToken cancellationToken) =>
        await GetAsync(host: null, endpoint, ProxyProtocol.NodeProbe + nodeId, cancellationToken) == bool.TrueString;

    private static async Task<string?> GetAsync(
        string? host, IPEndPoint endpoint, string path, CancellationToken cancellationToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false })
        {
            Timeout = Timeout,
            MaxResponseContentBufferSize = 1 << 10,
        };
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{endpoint}{path}");
            request.Headers.Host = host;
            using var response = await http.SendAsync(request, cancellationToken);
            return System.Text.Encoding.ASCII.GetString(await response.Content.ReadAsByteArrayAsync(cancellationToken));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}
