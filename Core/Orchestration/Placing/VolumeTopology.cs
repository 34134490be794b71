using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Placing;

/// <summary>Whether a volume can be reached from a node (SCH-30).</summary>
public static class VolumeTopology
{
    /// <summary>
    /// True when either side says nothing, or when all segments of some accessible topology are the node's; the node may have more.
    /// </summary>
    /// <param name="node">Where the driver says the node is; null when it says nothing.</param>
    /// <param name="accessible">From where the volume can be reached.</param>
    public static bool Includes(Topology? node, IReadOnlyCollection<Topology> accessible)
    {
        return node is null || node.Segments.Count == 0 || accessible.Count == 0
            || accessible.Any(t => t.Segments.All(s => node.Segments.TryGetValue(s.Key, out var value) && value == s.Value));
    }

    /// <summary>
    /// False if a volume is accessible from none of its required topologies. Either side may name more segments, so
    /// only two values for one key tell two topologies apart.
    /// </summary>
    public static bool Satisfies(IReadOnlyCollection<Topology> required, IReadOnlyCollection<Topology> accessible) =>
        required.Count == 0 || accessible.Count == 0 || required.Any(one => accessible.Any(t => Overlap(one, t)));

    private static bool Overlap(Topology left, Topology right) =>
        left.Segments.All(segment => !right.Segments.TryGetValue(segment.Key, out var value) || value == segment.Value);
}
