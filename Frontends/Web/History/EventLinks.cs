using SwarmOrleans.Contracts;
using SwarmOrleans.Web.Stacks;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;

namespace SwarmOrleans.Web.History;

/// <summary>What an event is about, and the page that shows its time.</summary>
internal static class EventLinks
{
    public static string SubjectOf(TimelineEvent happened) => TargetOf(happened).Name;

    public static string PageOf(TimelineEvent happened) => $"{TargetOf(happened).Path}?{TimeRange.Around(happened)}";

    /// <summary>Null if it concerns no service.</summary>
    public static string? LogOf(TimelineEvent happened) => happened switch
    {
        { Kind: Kind.Node } or { Services.Count: 0 } => null,
        { Services.Count: 1 } => $"{PageOf(happened)}&tab=logs",
        _ => $"{PageOf(happened)}#log",
    };

    private static (string Name, string Path) TargetOf(TimelineEvent happened) => happened switch
    {
        { Kind: not Kind.Node, Services: [var service] } => (service.Name, $"/services/{service.Id}"),
        { Stack.Length: > 0 } => (happened.Stack, StackLink.Of(happened.Stack)),
        { Node: { } node } => (node.Name, $"/nodes/{node.Id}"),
        _ => ("swarm", "/events"),
    };
}
