using SwarmOrleans.EngineApi.Http;

namespace SwarmOrleans.EngineApi.Events;

/// <summary>The filters of an event subscription.</summary>
internal sealed class EventFilter(Filters filters)
{
    /// <summary>All filters that clients of the engine may give; those for things of a single engine match nothing here.</summary>
    public static readonly string[] Names =
    [
        "type", "event", "scope", "label", "service", "node", "secret", "config", "network", "container", "image", "volume", "plugin", "daemon",
    ];

    private static readonly string[] Objects = ["service", "node", "secret", "config", "network", "container", "image", "volume", "plugin", "daemon"];

    public bool Matches(SwarmEvent happened) =>
        Any("type", type => type == happened.Type)
        && Any("event", action => action == happened.Action)
        && Any("scope", scope => scope == "swarm")
        && filters.Labels("label").All(l => happened.Attributes.TryGetValue(l.Key, out var value) && (l.Value.Length == 0 || l.Value == value))
        && Objects.All(kind => Any(kind, term => happened.Id.StartsWith(term, StringComparison.Ordinal)
            || happened.Attributes["name"].StartsWith(term, StringComparison.Ordinal)));

    private bool Any(string name, Func<string, bool> matches) => filters[name] is not { Count: > 0 } values || values.Any(matches);
}
