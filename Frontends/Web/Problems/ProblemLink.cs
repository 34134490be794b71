using SwarmOrleans.Contracts;
using SwarmOrleans.Web.Routes;
using SwarmOrleans.Web.Stacks;
using Type = SwarmOrleans.Contracts.ProblemObject.Types.Type;

namespace SwarmOrleans.Web.Problems;

/// <summary>Names the object of a problem, and finds its page.</summary>
internal static class ProblemLink
{
    /// <summary>As <c>service shop_web</c>.</summary>
    public static string TitleOf(ProblemObject? subject)
    {
        if (subject is null or { Type: Type.Cluster })
        {
            return "swarm";
        }

        var name = subject.Name.Length > 0 ? subject.Name : subject.Id;
        return Enum.IsDefined(subject.Type) ? $"{subject.Type.ToString().ToLowerInvariant()} {name}" : name;
    }

    /// <summary>Null if the object has no page.</summary>
    public static string? Of(ProblemObject? subject) => subject?.Type switch
    {
        Type.Node => $"/nodes/{Uri.EscapeDataString(subject.Id)}",
        Type.Service => $"/services/{Uri.EscapeDataString(subject.Id)}",
        Type.Stack => StackLink.Of(subject.Id),
        Type.Route => OfRoute(subject),
        Type.Volume => "/volumes",
        _ => null,
    };

    private static string OfRoute(ProblemObject route)
    {
        var hasPath = route.Name.StartsWith($"{route.Id}/", StringComparison.Ordinal);
        return RouteLink.Of(new ServiceRoute { Host = route.Id, Path = hasPath ? route.Name[route.Id.Length..] : "" });
    }
}
