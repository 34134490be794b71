using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control;

/// <summary>Warns of a stack's services that need host access which no node offers. They are accepted, because a node may offer it later.</summary>
internal static class HostAccessWarnings
{
    public static IEnumerable<string> Of(StoreView view, IEnumerable<StackChange> changes)
    {
        foreach (var change in changes)
        {
            if (HostAccessFilter.For(change.NewSpec?.Task) is { } filter && view.All<Node>().All(n => filter.Refusal(n) is not null))
            {
                yield return $"no node can run service {change.Name}: {filter.Count(view.Count<Node>())}";
            }
        }
    }
}
