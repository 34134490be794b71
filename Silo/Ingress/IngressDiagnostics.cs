using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Ingress;

/// <summary>The findings of <c>doctor</c> about proxies, host names and certificates.</summary>
internal sealed class IngressDiagnostics(ISwarmStore store, IProxyStatuses proxies, TimeProvider time)
{
    private const int MaxHosts = 50;

    private static readonly TimeSpan ExpiryWarning = TimeSpan.FromDays(14);

    public async Task<IEnumerable<Finding>> FindAsync(CancellationToken cancellationToken)
    {
        var view = store.Current;
        if (view.IngressConfig is not { Spec.Enabled: true } config)
        {
            return Of(store.ManagerId, "run swarmctl ingress enable", RouteQueries.All(view).Any() ? "services have routes, but the ingress proxy is disabled" : null);
        }

        // Clients resolve .localhost themselves, and a wildcard is no name. Hosts whose orders fail come first.
        var hosts = RouteQueries.All(view).Select(r => r.Host).Distinct().Where(h => h.Split('.')[^1] != "localhost")
            .Where(h => !RouteSyntax.IsWildcard(h))
            .OrderByDescending(h => view.Find<HostCertificate>(h)?.Failures ?? 0).ThenBy(h => h, StringComparer.Ordinal).Take(MaxHosts);
        var probes = Task.WhenAll(hosts.Select(h => HostProbe.ProblemOfAsync(h, config, time, cancellationToken)));
        var statuses = await proxies.CollectAsync(cancellationToken);
        var needsOverlay = view.Services.HoldingKey(StoreKeys.UseOfRoutes).Any(s => s.Spec.Endpoint?.RouteTransport == RouteTransport.Overlay);
        var staging = StagingProblems(view, config, time.GetUtcNow());
        const string Exclude = "or exclude the node with swarmctl ingress enable --constraint";
        return
        [
            .. Of(store.ManagerId, "check the constraints in swarmctl ingress inspect", statuses.Count == 0 ? "no node runs the ingress proxy" : null),
            .. Of(store.ManagerId, "publish another port", IngressSettings.MeshConflictOf(view, config.Spec)),
            .. statuses.Where(s => s.Problem.Length > 0)
                .SelectMany(s => Of(s.NodeId, $"if a port is in use, stop the program that has it (ss -ltnp), {Exclude}", $"the ingress proxy does not serve: {s.Problem}")),
            .. statuses.Where(s => needsOverlay && view.Find<Node>(s.NodeId)?.UsesSwarmdOverlay() == false)
                .SelectMany(s => Of(s.NodeId, $"run swarmd as root on a Docker host, {Exclude}", "the ingress proxy cannot reach containers without overlay networking")),
            .. Of(store.ManagerId, "point its DNS records to proxy nodes and open the port; behind NAT, check from outside", await probes),
            .. Of(store.ManagerId, "fix the cause and run swarmctl route retry, or replace the secret", RouteQueries.TlsHosts(view).Select(h => CertificateProblem(view, h))),
            .. Of(store.ManagerId, "run swarmctl ingress enable --reissue", staging),
        ];
    }

    /// <summary>The certificates of a staging CA that are still served after the swarm has left that CA.</summary>
    internal static IEnumerable<string> StagingProblems(StoreView view, IngressConfig config, DateTimeOffset now) =>
        from kept in KeptCertificates.Summarize(view, config, now)
        where kept.LastKeptUntil is not null && kept.Directory.Contains("staging", StringComparison.OrdinalIgnoreCase)
        select $"certificates from {kept.Directory} are still served, and browsers do not trust a staging CA";

    private string? CertificateProblem(StoreView view, string host) => RouteQueries.CertificateOf(view, host) switch
    {
        { LastError: not "" and var error } => $"cannot obtain a certificate for {host}: {error}",
        { Source: RouteCertificate.Types.Source.Secret, NotAfter: var end } when end.ToDateTimeOffset() - time.GetUtcNow() < ExpiryWarning =>
            $"the certificate for {host} is valid only until {end.ToDateTime():u}",
        _ => null,
    };

    private IEnumerable<Finding> Of(string nodeId, string remedy, params IEnumerable<string?> problems) => problems.OfType<string>().Take(MaxHosts)
        .Select(text => new Finding { NodeId = nodeId, Hostname = store.Current.Find<Node>(nodeId)?.DisplayName() ?? "", Text = text, Remedy = remedy });
}
