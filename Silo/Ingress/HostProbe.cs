using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Ingress;

/// <summary>Checks from this manager that every address of a host name leads to one of the swarm's proxies.</summary>
internal static class HostProbe
{
    private const int MaxAddresses = 8;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Null if it does.</summary>
    public static async Task<string?> ProblemOfAsync(string host, IngressConfig config, TimeProvider time, CancellationToken cancellationToken)
    {
        IPAddress[] addresses;
        try
        {
            addresses = await Dns.GetHostAddressesAsync(host, cancellationToken).WaitAsync(Timeout, time, cancellationToken);
        }
        catch (Exception e) when (e is SocketException or TimeoutException)
        {
            return $"route host {host} does not resolve";
        }

        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false }) { Timeout = Timeout, MaxResponseContentBufferSize = 1 << 10 };
        var records = await Task.WhenAll(addresses.Distinct().Take(MaxAddresses).Select(async address =>
            await ThumbprintAtAsync(http, host, new IPEndPoint(address, (int)config.Spec.HttpPort), cancellationToken) == config.AcmeThumbprint
                ? null
                : $"{(address.AddressFamily == AddressFamily.InterNetworkV6 ? "AAAA" : "A")} record {address}"));
        return string.Join(", ", records.OfType<string>()) is { Length: > 0 } wrong
            ? $"route host {host} does not lead to this swarm: its proxy does not answer on port {config.Spec.HttpPort} at {wrong}"
            : null;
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
