namespace SwarmOrleans.Agent.Networks;

/// <summary>Dictionaries of reference counts.</summary>
internal static class Counts
{
    /// <summary>Adds to the key's count, and removes the key at zero.</summary>
    /// <returns>True if the key has appeared or disappeared.</returns>
    public static bool AddCount<TKey>(this Dictionary<TKey, int> counts, TKey key, int count)
        where TKey : notnull
    {
        var old = counts.GetValueOrDefault(key);
        if (old + count == 0)
        {
            return counts.Remove(key);
        }

        counts[key] = old + count;
        return old == 0;
    }
}
