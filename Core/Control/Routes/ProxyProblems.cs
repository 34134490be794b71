using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Routes;

/// <summary>The problems of the ingress proxies and their settings. Pure.</summary>
public static class ProxyProblems
{
    private static readonly TimeSpan StartDelay = TimeSpan.FromSeconds(20);

    private static readonly Remedy Exclude =
        Remedy.Manual("exclude the node with a --constraint of \"swarmctl ingress enable\"");

    /// <summary>The problem of a proxy that has reported an error.</summary>
    public static Symptom OfError(Node node, string error)
    {
        var cause = $"its ingress proxy does not serve: {error}";
        var fix = Remedy.Manual("if a port is in use, stop the program that has it (ss -ltnp); else see swarmd's log");
        return new Symptom(ProblemKinds.ProxyDown, Severity.Critical, ProblemObjects.Of(node), cause, fix, Exclude)
        {
            Delay = StartDelay,
            IsFinding = true,
        };
    }

    /// <summary>The problem of a swarm in which no proxy runs although one should; else null.</summary>
    internal static Symptom? OfAbsence(StoreView view, bool hasRoutes)
    {
        if (view.IngressConfig is not { Spec.Enabled: true } config)
        {
            const string Cause = "services have routes, but the ingress proxy is disabled";
            var enable = Remedy.Run("start it", "ingress enable");
            return hasRoutes ? OfCluster(ProblemKinds.IngressDisabled, Severity.Critical, Cause, enable) : null;
        }

        if (view.All<Node>().Any(node => !TaskFacts.IsDown(node) && ProxyItems.IsProxyNode(config, node)))
        {
            return null;
        }

        var down = view.All<Node>().Where(node => ProxyItems.IsProxyNode(config, node)).MinBy(node => node.Id);
        var everywhere = Remedy.Run("run it on all nodes", "ingress enable --constraint none");
        var symptom = OfCluster(
            ProblemKinds.IngressDisabled,
            hasRoutes ? Severity.Critical : Severity.Advice,
            $"{(hasRoutes ? "services have routes, but " : "")}no node that is up runs the ingress proxy",
            down is null
                ? Remedy.Manual("make a node match the proxy's constraints")
                : MachineRemedies.Start(view, down),
            everywhere.If(config.Spec.Constraints.Count > 0));
        return symptom with { CausedBy = down is null ? [] : [ProblemIds.OfDownNode(down.Id)] };
    }

    internal static IEnumerable<Symptom> OfSettings(StoreView view, IEnumerable<Service> routed, DateTimeOffset now)
    {
        if (view.IngressConfig is not { Spec.Enabled: true } config)
        {
            yield break;
        }

        if (IngressSettings.MeshConflictOf(view, config.Spec) is { } conflict)
        {
            var remedy = Remedy.Manual("publish another port for that service");
            yield return OfCluster(ProblemKinds.ProxyPort, Severity.Warning, conflict, remedy);
        }

        if (config.Spec.Acme is not null && KeptStagingCa(view, config, now) is { } staging)
        {
            var cause = $"certificates from {staging} are still served, and browsers do not trust a staging CA";
            var reissue = Remedy.Run("replace them", "ingress enable --reissue");
            yield return OfCluster(ProblemKinds.StagingCertificate, Severity.Warning, cause, reissue);
        }

        if (IngressSettings.DefaultSniErrorOf(view, config) is { } error)
        {
            var clear = Remedy.Run("name another host, or refuse such clients", "ingress enable --default-sni none");
            yield return OfCluster(ProblemKinds.DefaultSni, Severity.Warning, $"the default SNI {error}", clear);
        }

        if (!routed.Any(service => service.Spec.Endpoint?.RouteTransport == RouteTransport.Overlay))
        {
            yield break;
        }

        var outside = view.All<Node>().Where(node => !node.UsesSwarmdOverlay() && !TaskFacts.IsDown(node));
        foreach (var node in outside.Where(node => ProxyItems.IsProxyNode(config, node)))
        {
            // It is harmless if no DNS record leads there.
            const string Cause = "the ingress proxy cannot reach containers without overlay networking";
            var fix = Remedy.Manual("run swarmd as root on a Docker host");
            var subject = ProblemObjects.Of(node);
            yield return new Symptom(ProblemKinds.ProxyOverlay, Severity.Advice, subject, Cause, fix, Exclude)
            {
                CausedBy = [$"{ProblemKinds.NoOverlay}/{node.Id}", $"{ProblemKinds.NoEngine}/{node.Id}"],
                IsFinding = true,
            };
        }
    }

    private static string? KeptStagingCa(StoreView view, IngressConfig config, DateTimeOffset now) =>
        KeptCertificates.Summarize(view, config, now)
            .Where(kept => kept.LastKeptUntil is not null)
            .Select(kept => kept.Directory)
            .FirstOrDefault(directory => directory.Contains("staging", StringComparison.OrdinalIgnoreCase));

    private static Symptom OfCluster(string kind, Severity severity, string cause, params Remedy[] remedies) =>
        new(kind, severity, ProblemObjects.Cluster, cause, remedies) { IsFinding = true };
}
