namespace SwarmOrleans.Silo.Monitoring;

/// <summary>Spreads a probe of many objects over its rounds, so that a round has a bounded cost.</summary>
internal sealed class Rotation(int size)
{
    private int _next;
    private int _nextSuspect;

    /// <summary>The next objects in turn, and as many of those that had a symptom.</summary>
    public List<T> Next<T>(IReadOnlyList<T> all, Func<T, bool> isSuspect)
    {
        var suspects = all.Where(isSuspect).ToList();
        return [.. Take(all, ref _next).Union(Take(suspects, ref _nextSuspect))];
    }

    private List<T> Take<T>(IReadOnlyList<T> items, ref int position)
    {
        var taken = new List<T>();
        for (var i = 0; i < Math.Min(size, items.Count); i++)
        {
            position = (position + 1) % items.Count;
            taken.Add(items[position]);
        }

        return taken;
    }
}
