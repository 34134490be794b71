namespace SwarmOrleans.Contracts;

/// <summary>A counter for each object, which is dropped after its object. Safe for concurrent use.</summary>
/// <typeparam name="TKey">Identifies an object.</typeparam>
/// <param name="exists">Whether the object still exists.</param>
public sealed class LiveTotals<TKey>(Func<TKey, bool> exists)
    where TKey : notnull
{
    private const int MinPruneAt = 64;

    private readonly Dictionary<TKey, long> _totals = [];
    private readonly Lock _lock = new();
    private int _pruneAt = MinPruneAt;

    /// <summary>Adds to an object's total.</summary>
    public void Add(TKey key, long count)
    {
        lock (_lock)
        {
            _totals[key] = _totals.GetValueOrDefault(key) + count;

            // Without an exporter, nobody reads.
            if (_totals.Count >= _pruneAt)
            {
                Prune();
            }
        }
    }

    /// <summary>The totals of the objects that exist.</summary>
    public IReadOnlyDictionary<TKey, long> Read()
    {
        lock (_lock)
        {
            Prune();
            return new Dictionary<TKey, long>(_totals);
        }
    }

    private void Prune()
    {
        foreach (var key in _totals.Keys.Where(key => !exists(key)))
        {
            _totals.Remove(key);
        }

        _pruneAt = Math.Max(MinPruneAt, 2 * _totals.Count);
    }
}
