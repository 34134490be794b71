using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Routes;

/// <summary>The routes whose protection cannot work, or is written for another proxy. Pure.</summary>
internal static class ProtectionProblems
{
    public static IEnumerable<Symptom> Of(StoreView view, Service service)
    {
        if (ForeignRules.Of(service.Spec).FirstOrDefault() is { } rule)
        {
            yield return new Symptom(
                ProblemKinds.IgnoredAccessRule,
                Severity.Advice,
                ProblemObjects.Of(service),
                rule.Cause,
                Remedy.Manual(rule.Advice),
                Remedy.Manual("if the route is meant to be open, remove the label"));
        }

        var isProtected = service.Spec.Routes.Any(route => route.IsAuthenticated);
        foreach (var route in isProtected ? ProxyItems.RoutesOf(service) : [])
        {
            var subject = ProblemObjects.Of(service, route);
            if (AuthenticationRules.ProblemOf(view, service, route) is { } fault)
            {
                var remedy = Remedy.Manual("restore it, or name another in the route");
                var cause = $"it refuses all requests: {fault}";
                yield return new Symptom(ProblemKinds.RouteAuthentication, Severity.Critical, subject, cause, remedy)
                {
                    Id = $"{ProblemKinds.RouteAuthentication}/{route.Name}",
                };
            }
        }
    }
}
