namespace SwarmOrleans.Agent.Networks;

/// <summary>Chooses the nodes that a node probes.</summary>
internal static class Neighbours
{
    /// <summary>Maximum number of nodes that a node probes, and is probed by.</summary>
    public const int Max = 8;

    /// <summary>All others in a small swarm; else those that come after the node in a ring that the seed orders.</summary>
    /// <param name="own">The node's number.</param>
    /// <param name="others">Those of the others.</param>
    /// <param name="seed">The same for all nodes.</param>
    public static IReadOnlyList<uint> Of(uint own, IEnumerable<uint> others, ulong seed)
    {
        var place = Place(own, seed);
        return [.. others.Where(n => n != own).OrderBy(n => unchecked(Place(n, seed) - place)).Take(Max)];
    }

    // SplitMix64: no two numbers have the same place.
    private static ulong Place(uint number, ulong seed)
    {
        unchecked
        {
            var z = seed + (number * 0x9E3779B97F4A7C15);
            z = (z ^ (z >> 30)) * 0xBF58476D1CE4E5B9;
            z = (z ^ (z >> 27)) * 0x94D049BB133111EB;
            return z ^ (z >> 31);
        }
    }
}
