namespace SwarmOrleans.Agent.Networks;

/// <summary>A key whose value has changed. Null stands for no value.</summary>
internal readonly record struct Changed<TKey, TValue>(TKey Key, TValue? Old, TValue? New)
    where TValue : class;

/// <summary>
/// A dictionary with reference counts: an entry exists while any item of the state claims it. Of several values for one
/// key, the first in text order wins, so the content does not depend on the order of the claims.
/// </summary>
internal sealed class Claims<TKey, TValue>
    where TKey : notnull
    where TValue : class
{
    private readonly Dictionary<TKey, Claim> _winners = [];

    // The earlier values of the keys that were touched. Null until changes are first taken.
    private Dictionary<TKey, TValue?>? _before;

    public bool IsEmpty => _winners.Count == 0;

    public IEnumerable<TKey> Keys => _winners.Keys;

    public TValue? Find(TKey key) => _winners.GetValueOrDefault(key)?.Value;

    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="count">1 to add a claim, -1 to remove one.</param>
    public void Count(TKey key, TValue value, int count)
    {
        var first = _winners.GetValueOrDefault(key);
        _before?.TryAdd(key, first?.Value);
        if (Count(first, value, count) is { } winner)
        {
            _winners[key] = winner;
        }
        else
        {
            _winners.Remove(key);
        }
    }

    /// <summary>Compares all keys.</summary>
    public List<Changed<TKey, TValue>> ChangesFrom(Claims<TKey, TValue> old) =>
        Compare(Keys.Union(old.Keys).Select(key => KeyValuePair.Create(key, old.Find(key))));

    /// <summary>The changes since the last call; none at the first.</summary>
    public List<Changed<TKey, TValue>> TakeChanges()
    {
        if (_before is { Count: 0 })
        {
            return [];
        }

        var changes = Compare(_before ?? []);
        _before = [];
        return changes;
    }

    private static Claim? Count(Claim? first, TValue value, int count)
    {
        if (first is not null && first.Value.Equals(value))
        {
            first.Count += count;
            return first.Count == 0 ? first.Next : first;
        }

        if (first is null || string.CompareOrdinal(value.ToString(), first.Value.ToString()) < 0)
        {
            // Only a claim that was added can be removed.
            ArgumentOutOfRangeException.ThrowIfNegative(count);
            return new Claim(value) { Count = count, Next = first };
        }

        first.Next = Count(first.Next, value, count);
        return first;
    }

    private List<Changed<TKey, TValue>> Compare(IEnumerable<KeyValuePair<TKey, TValue?>> before)
    {
        var changes = new List<Changed<TKey, TValue>>();
        foreach (var (key, old) in before)
        {
            var now = Find(key);
            if (!Equals(old, now))
            {
                changes.Add(new Changed<TKey, TValue>(key, old, now));
            }
        }

        return changes;
    }

    private sealed class Claim(TValue value)
    {
        public TValue Value => value;

        public int Count { get; set; }

        public Claim? Next { get; set; }
    }
}
