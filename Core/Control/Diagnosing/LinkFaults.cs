namespace SwarmOrleans.Control;

/// <summary>
/// Finds the nodes that explain which ways are broken. One machine behind a closed port breaks its ways to and from all others: the fault is one, and it is that machine's.
/// </summary>
internal static class LinkFaults
{
    /// <summary>Each node that is at fault, and the others that it has broken ways with; the one with most first.</summary>
    /// <param name="broken">Both ends of each broken way.</param>
    public static IEnumerable<(string Node, IReadOnlyList<string> Others)> Of(IEnumerable<(string From, string To)> broken)
    {
        var others = new Dictionary<string, SortedSet<string>>();
        foreach (var (from, to) in broken)
        {
            Add(others, from, to);
            Add(others, to, from);
        }

        // A node waits under the number of its broken ways, some of which may have been explained since.
        var queue = new PriorityQueue<string, (int, string)>(
            others.Select(o => (o.Key, (-o.Value.Count, o.Key))), Comparer<(int Count, string Name)>.Create((a, b) => a.Count != b.Count ? a.Count.CompareTo(b.Count) : string.CompareOrdinal(a.Name, b.Name)));
        while (queue.TryDequeue(out var node, out var place))
        {
            var left = others[node];
            if (left.Count == 0)
            {
                continue;
            }

            if (left.Count < -place.Item1)
            {
                queue.Enqueue(node, (-left.Count, node));
                continue;
            }

            foreach (var other in left)
            {
                others[other].Remove(node);
            }

            others[node] = [];
            yield return (node, [.. left]);
        }
    }

    private static void Add(Dictionary<string, SortedSet<string>> others, string node, string other)
    {
        if (!others.TryGetValue(node, out var known))
        {
            others[node] = known = new SortedSet<string>(StringComparer.Ordinal);
        }

        known.Add(other);
    }
}
