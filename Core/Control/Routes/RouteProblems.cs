using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Routes;

/// <summary>The problems of routes and their certificates. Pure.</summary>
public static class RouteProblems
{
    private const int MaxNames = 5;

    private static readonly TimeSpan RequestWindow = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan QuietAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ExpiryWarning = TimeSpan.FromDays(14);
    private static readonly TimeSpan IssueDelay = TimeSpan.FromMinutes(2);

    internal static Remedy CorrectPort { get; } =
        Remedy.Manual("correct the route's port, or make the program listen on it at 0.0.0.0");

    /// <summary>The problems of the ingress settings and of all certificates.</summary>
    public static IEnumerable<Symptom> OfSettings(StoreView view, DateTimeOffset now)
    {
        var services = view.Services.HoldingKey(StoreKeys.UseOfRoutes);
        if (ProxyProblems.OfAbsence(view, hasRoutes: services.Count > 0) is { } absence)
        {
            yield return absence;
            yield break;
        }

        foreach (var symptom in ProxyProblems.OfSettings(view, services, now)
            .Concat(MaintenanceNotices.ProblemsOf(view)))
        {
            yield return symptom;
        }

        foreach (var service in services)
        {
            foreach (var symptom in ProtectionProblems.Of(view, service))
            {
                yield return symptom;
            }

            foreach (var route in ProxyItems.RoutesOf(service).Where(route => !route.PlainHttp))
            {
                if (OfCertificate(view, ProblemObjects.Of(service, route), route.Host, now) is { } symptom)
                {
                    yield return symptom;
                }
            }
        }
    }

    /// <summary>The problem of a route at least half of whose latest requests have failed; else null.</summary>
    /// <param name="view">The state.</param>
    /// <param name="service">The route's service.</param>
    /// <param name="route">The route.</param>
    /// <param name="intervals">Oldest first.</param>
    /// <param name="now">The time.</param>
    /// <param name="wasFailing">Then a quarter is enough: with one of two replicas broken, the share varies.</param>
    public static Symptom? OfRequests(
        StoreView view,
        Service service,
        ServiceRoute route,
        IEnumerable<RequestInterval> intervals,
        DateTimeOffset now,
        bool wasFailing = false)
    {
        var recent = intervals.Where(interval => interval.End > now - RequestWindow).ToList();
        var isOffOnPurpose = service.IsStopped() || service.Spec.Replicated is { Replicas: 0 };
        if (isOffOnPurpose || !recent.Exists(interval => interval.Errors > 0))
        {
            return null;
        }

        var ready = view.Tasks.OfService(service.Id).Where(task => task.IsWanted() && task.IsServing());
        var readySince = ready.Min(task => (DateTimeOffset?)task.StateTime());
        if (RouteRequestJudge.FailureOf(recent, readySince, wasFailing) is not { } cause)
        {
            return null;
        }

        var requests = RemedyActions.ShowFailedRequests(service, route);
        var remedy = Remedy.Manual($"fix the errors that \"{requests.Command()}\" shows")
            .Showing(requests, "fix the errors");
        var subject = ProblemObjects.Of(service, route);
        return new Symptom(ProblemKinds.RouteFailing, Severity.Critical, subject, cause, remedy)
        {
            Id = $"{ProblemKinds.RouteFailing}/{route.Name}",
            CausedBy =
            [
                ProblemIds.OfService(service.Id),
                $"{ProblemKinds.RoutePort}/{route.Name}",
                $"{ProblemKinds.RouteAuthentication}/{route.Name}",
            ],

            // One burst of errors on a site without other visitors has not lasted a minute.
            IsQuiet = !recent.Exists(interval => interval.Errors > 0 && interval.End > now - QuietAfter),
        };
    }

    /// <summary>Adds the routes to whose port a ready task does not listen.</summary>
    internal static void AddClosedPorts(Assessment assessment, StoreView view, Service service)
    {
        var routes = ProxyItems.RoutesOf(service);
        if (routes.Count == 0)
        {
            return;
        }

        var ready = view.Tasks.OfService(service.Id).Where(task => task.IsWanted() && task.IsServing()).ToList();
        foreach (var route in routes.Where(route => route.IsForwarded))
        {
            var closed = ready.FindAll(task =>
                task.Status.ClosedPorts?.Ports.Contains(ProxyItems.TargetPortOf(view, service, task, route)) == true);
            if (closed.Count == 0)
            {
                continue;
            }

            var severity = closed.Count == ready.Count ? Severity.Critical : Severity.Warning;
            var cause = closed[0].Status.ClosedPorts.Describe();
            var subject = ProblemObjects.Of(service, route);
            assessment.Add(new Symptom(ProblemKinds.RoutePort, severity, subject, cause, CorrectPort)
            {
                Id = $"{ProblemKinds.RoutePort}/{route.Name}",
            });
        }
    }

    private static Remedy RemedyOf(RouteCertificate certificate, string host, bool isConsole)
    {
        const string Own = "store a new certificate as a secret, and pass it to "
            + "\"swarmctl ingress enable --certificate-add\"";
        if (certificate.RetryAt is not null)
        {
            return Remedy.Run("fix that error, and order it again", $"route retry {CommandWords.Quote(host)}");
        }

        return Remedy.Manual(certificate.Source switch
        {
            RouteCertificate.Types.Source.None when !RouteSyntax.IsWildcard(host) =>
                $"pass a contact address to \"swarmctl ingress enable --acme-email\", or {Own}",
            RouteCertificate.Types.Source.None or RouteCertificate.Types.Source.Secret => Own,
            _ when isConsole => "wait for the order, which \"swarmctl ingress inspect\" shows",
            _ => "wait for the order, which \"swarmctl route ls\" shows",
        });
    }

    // A CA may try only one of the name's addresses. Behind NAT, the swarm cannot tell whose it is.
    private static Remedy RemoveDeadRecords(StoreView view, RouteCertificate certificate, string host)
    {
        var nodes = certificate.RetryAt is null ? [] : view.All<Node>();
        var dead = nodes.Where(node => TaskFacts.IsDown(node) && ProxyItems.IsProxyNode(view.IngressConfig, node))
            .Select(node => node.DisplayName())
            .Order(StringComparer.Ordinal)
            .Take(MaxNames)
            .ToList();
        var purpose = $"remove any DNS record of {host} that leads to a node that is down "
            + $"({string.Join(", ", dead)}), and order it again";
        return Remedy.Run(purpose, $"route retry {CommandWords.Quote(host)}").If(dead.Count > 0);
    }

    internal static Symptom? OfCertificate(StoreView view, ProblemObject subject, string host, DateTimeOffset now)
    {
        var certificate = RouteQueries.CertificateOf(view, host);
        var end = certificate.NotAfter?.ToDateTimeOffset();
        var isOwn = certificate.Source == RouteCertificate.Types.Source.Secret;
        var hasError = certificate.LastError.Length > 0;
        var isValid = end > now;
        var endsSoon = end - now < ExpiryWarning;
        if (isValid && !hasError && !(isOwn && endsSoon))
        {
            return null;
        }

        var cause = "it has no certificate";
        var severity = Severity.Critical;
        var issued = view.Find<HostCertificate>(host);
        var windowEnd = issued?.RenewalWindowEnd?.ToDateTimeOffset();
        var isOverdue = !isOwn && windowEnd < now;
        if (isValid && isOverdue && issued!.IsRenewalUrgent)
        {
            cause = $"its certificate expires at {end:u}, but the CA wanted it renewed by {windowEnd:u}, "
                + "and may have revoked it";
            severity = Severity.Warning;
        }
        else if (isValid)
        {
            cause = $"its certificate is valid until {end:u}, and is not renewed";
            severity = endsSoon || isOverdue ? Severity.Warning : Severity.Advice;
        }
        else if (end is not null)
        {
            cause = $"its certificate expired at {end:u}";
        }

        var isConsole = host == ConsoleSettings.SpecOf(view)?.Host;
        Remedy[] remedies = [RemedyOf(certificate, host, isConsole), RemoveDeadRecords(view, certificate, host)];
        var text = hasError ? $"{cause}: {certificate.LastError}" : cause;
        return new Symptom(ProblemKinds.RouteCertificate, severity, subject, text, remedies)
        {
            CausedBy = hasError ? [ProblemIds.OfRouteAddress(subject.Name)] : [],
            Delay = end is null && !hasError ? IssueDelay : TimeSpan.Zero,
            IsFinding = hasError,
        };
    }
}
