namespace SwarmOrleans.Agent.Networks;

/// <summary>The items of a <see cref="NetworkState"/> that were added, changed or removed.</summary>
internal sealed class ChangedIds
{
    public HashSet<string> Nodes { get; } = [];

    public HashSet<string> Services { get; } = [];

    public HashSet<string> Tasks { get; } = [];

    public int Count => Nodes.Count + Services.Count + Tasks.Count;
}
