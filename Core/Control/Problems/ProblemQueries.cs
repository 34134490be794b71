using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Problems;

/// <summary>Chooses the problems that concern a stack or an object. Pure.</summary>
public static class ProblemQueries
{
    /// <summary>The rest of the list is out of date, and so no part of it may look healthy.</summary>
    public static bool AffectsAll(Problem problem) =>
        problem?.Kind is ProblemKinds.QuorumLost or ProblemKinds.ManagerCutOff or ProblemKinds.ManagerStarting;

    /// <summary>Whether the problem is one of the proxies, which serve all routes.</summary>
    public static bool AffectsRoutes(Problem problem) =>
        problem?.Kind is ProblemKinds.IngressDisabled or ProblemKinds.ProxyDown;

    /// <summary>Whether failures of tasks can be behind the problem.</summary>
    public static bool IsOfTasks(Problem problem) => IsFailedRelease(problem) || problem?.Kind
        is ProblemKinds.CrashLoop or ProblemKinds.BelowReplicas or ProblemKinds.JobFailed
        or ProblemKinds.UpdatePaused or ProblemKinds.OomKills;

    /// <summary>Whether the problem is that of a stack's last release.</summary>
    public static bool IsFailedRelease(Problem problem) => problem?.Kind == ProblemKinds.ReleaseFailed;

    /// <summary>The problems of what the request names, and those of the swarm that affect it.</summary>
    public static IEnumerable<Problem> Select(StoreView view, ListProblemsRequest request, IEnumerable<Problem> all)
    {
        var routed = view.Services.HoldingKey(StoreKeys.UseOfRoutes);
        var hasRoutes = routed.Any(service => Matches(request, ProblemObjects.Of(service)));
        return all.Where(p => Matches(request, p.Object) || AffectsAll(p) || (hasRoutes && AffectsRoutes(p)));
    }

    private static bool Matches(ListProblemsRequest request, ProblemObject item)
    {
        var id = request.ObjectId;
        var isInStack = request.Stack.Length == 0 || request.Stack == item.Stack;
        return isInStack && (id.Length == 0 || id == item.Id || id == item.ServiceId);
    }
}
