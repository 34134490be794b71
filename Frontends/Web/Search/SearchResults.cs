using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Web.Routes;
using SwarmOrleans.Web.Stacks;
using SwarmOrleans.Web.Swarm;
using SwarmOrleans.Web.Tasks;

namespace SwarmOrleans.Web.Search;

/// <summary>An object that matches a search.</summary>
public sealed record SearchHit(string Name, string Link, string Detail = "");

/// <summary>The objects whose name, image or address contains the text, or whose ID starts with it. Case is ignored.</summary>
public sealed record SearchResults(string Text, IReadOnlyList<(string Kind, List<SearchHit> Hits)> Groups)
{
    // Shorter prefixes match random IDs by chance.
    private const int MinIdPrefix = 4;

    public static SearchResults Of(StoreView view, string text)
    {
        text = text.Trim();
        var services = view.All<Service>().ToList();
        var stacks = services.Select(ServiceSummary.StackOf).Distinct();
        (string Kind, List<SearchHit> Hits)[] groups =
        [
            ("Stacks", Find(stacks, name => new(name, StackLink.Of(name)), _ => false)),
            ("Services", Find(services, s => new(s.Spec.Annotations.Name, $"/services/{s.Id}", s.Spec.Task?.Container?.Image ?? ""), s => IsId(s.Id))),
            ("Nodes", Find(view.All<Node>(), n => new(n.DisplayName(), $"/nodes/{n.Id}", n.Status?.Addr ?? ""), n => IsId(n.Id))),
            ("Routes", Find(services.SelectMany(s => s.ActiveSpec().Routes), r => new(r.Name, RouteLink.Of(r)), _ => false)),
            ("Tasks", Find(view.All<SwarmTask>().Where(t => t.IsWanted() || IsTaskId(t)), t => new(TaskRow.NameOf(t, view), $"/tasks/{t.Id}"), IsTaskId)),
        ];
        return new SearchResults(text, Array.FindAll(groups, g => g.Hits.Count > 0));

        bool IsTaskId(SwarmTask task) => IsId(task.Id) || IsId(task.Status?.Container?.ContainerId ?? "");
        bool IsId(string id) => text.Length >= MinIdPrefix && id.StartsWith(text, StringComparison.OrdinalIgnoreCase);
        bool Has(string value) => text.Length > 0 && value.Contains(text, StringComparison.OrdinalIgnoreCase);

        // Shorter names are closer matches.
        List<SearchHit> Find<T>(IEnumerable<T> items, Func<T, SearchHit> hitOf, Func<T, bool> hasId) =>
            [.. (from item in items let hit = hitOf(item) where Has(hit.Name) || Has(hit.Detail) || hasId(item) select hit).OrderBy(h => h.Name.Length).ThenBy(h => h.Name, StringComparer.Ordinal)];
    }
}
