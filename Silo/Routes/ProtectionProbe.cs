using System.Net;
using System.Text;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Ingress;

/// <summary>What is known of a proxy process.</summary>
internal enum ProtectionState
{
    /// <summary>It has the protection.</summary>
    Applied,

    /// <summary>It serves routes, and has not confirmed the protection.</summary>
    Lacking,

    /// <summary>Neither it nor its agent tells what it serves.</summary>
    Unknown,
}

/// <summary>Asks whether a node's proxy has applied the protection of services.</summary>
internal sealed class ProtectionProbe(ProxyStatuses statuses)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(2);

    public async Task<ProtectionState> AskAsync(
        StoreView view, Node node, IReadOnlyList<Service> services, CancellationToken cancellationToken)
    {
        var digests = services.Select(ProtectionDigest.Of).OfType<ulong>().ToList();
        var status = TaskFacts.IsDown(node) ? null : await statuses.TryAskAsync(node.Id, cancellationToken);
        if (status?.Settings is { } settings)
        {
            var hasAll = digests.TrueForAll(settings.Protections.Contains) && !status.HasPredecessor;
            return hasAll ? ProtectionState.Applied : ProtectionState.Lacking;
        }

        // A proxy outlives its agent.
        var config = view.IngressConfig!;
        if (!IPEndPoint.TryParse(view.Find<Manager>(node.Id)?.Addr ?? node.Status?.Addr ?? "", out var endpoint))
        {
            return ProtectionState.Unknown;
        }

        endpoint.Port = (int)config.Spec.HttpPort;
        if (await GetAsync(endpoint, ProxyProtocol.ProbePath, cancellationToken) != config.AcmeThumbprint)
        {
            return ProtectionState.Unknown;
        }

        foreach (var digest in digests)
        {
            var answer = await GetAsync(endpoint, $"{ProxyProtocol.ProtectionProbe}{digest}", cancellationToken);
            if (answer != bool.TrueString)
            {
                // A proxy that does not answer may have had an allow-list all along.
                var needsLogin = services.SelectMany(ProxyItems.RoutesOf).Any(route => route.IsAuthenticated);
                return answer == bool.FalseString || needsLogin ? ProtectionState.Lacking : ProtectionState.Unknown;
            }
        }

        return ProtectionState.Applied;
    }

    private static async Task<string?> GetAsync(IPEndPoint endpoint, string target, CancellationToken cancellationToken)
    {
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseProxy = false })
        {
            Timeout = Timeout,
            MaxResponseContentBufferSize = 1 << 10,
        };
        try
        {
            var body = await http.GetByteArrayAsync(new Uri($"http://{endpoint}{target}"), cancellationToken);
            return Encoding.ASCII.GetString(body);
        }
        catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}
