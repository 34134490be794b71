using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Monitoring;

/// <summary>Finds out from this manager where a host name leads.</summary>
internal interface IHostLookup
{
    /// <summary>Empty for a name that does not exist; null if the resolver does not answer.</summary>
    Task<IPAddress[]?> ResolveAsync(string host, CancellationToken cancellationToken);

    /// <summary>Whether one of this swarm's proxies answers there.</summary>
    Task<bool> IsProxyAsync(string host, IPAddress address, IngressConfig config, CancellationToken cancellationToken);
}

/// <summary>Uses the system's resolver and HTTP.</summary>
internal sealed class HostLookup(TimeProvider time) : IHostLookup
{
    private const int MaxAddresses = 8;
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
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false })
        {
            Timeout = Timeout,
            MaxResponseContentBufferSize = 1 << 10,
        };
        var endpoint = new IPEndPoint(address, (int)config.Spec.HttpPort);
        return await ThumbprintAtAsync(http, host, endpoint, cancellationToken) == config.AcmeThumbprint;
    }

    private static async Task<string?> ThumbprintAtAsync(HttpClient http, string host, IPEndPoint endpoint, CancellationToken cancellationToken)
    {
        try
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, $"http://{endpoint}{ProxyProtocol.ProbePath}") { Headers = { Host = host } };
            using var response = await http.SendAsync(request, cancellationToken);
            return System.Text.Encoding.ASCII.GetString(await response.Content.ReadAsByteArrayAsync(cancellationToken));
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            return null;
        }
    }
}
