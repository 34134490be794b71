using SwarmOrleans.Contracts;
using Action = SwarmOrleans.Contracts.StackChange.Types.Action;

namespace SwarmOrleans.Control.Releases;

/// <summary>A route that moves to a new service, as in a rename, has no old task to fall back on. Pure.</summary>
internal static class MovedRoutes
{
    public static IEnumerable<string> WarningsOf(IEnumerable<StackChange> changes)
    {
        var served = changes.SelectMany(change => change.OldSpec?.Routes ?? []).Select(route => route.Name).ToHashSet();
        foreach (var change in changes.Where(change => change.Action == Action.Create))
        {
            foreach (var route in change.NewSpec.ForwardedRoutes().Where(route => served.Contains(route.Name)))
            {
                yield return $"route {route.Name} moves to the new service {change.Name}, "
                    + "and is down until that is ready";
            }
        }
    }
}
