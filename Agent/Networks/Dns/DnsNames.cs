namespace SwarmOrleans.Agent.Networks;

/// <summary>Where two kinds of owner have the same name, the earlier kind hides the later.</summary>
internal enum NameRank
{
    Service,
    WithdrawnBackend,
    SuspectedBackend,
    RunningContainer,
    OtherContainer,
}

/// <summary>The addresses of the names in one network, with reference counts.</summary>
internal sealed class DnsNames
{
    private static readonly NameRank[] Ranks = Enum.GetValues<NameRank>();

    private readonly Dictionary<(string Name, NameRank Rank), Dictionary<string, int>> _addresses = [];

    // 1 for a record that has become visible, -1 for one that was. Null until changes are first taken.
    private Dictionary<(string Name, string Address), int>? _changes;

    /// <summary>The visible addresses by lower-case name.</summary>
    public Dictionary<string, string[]> ToDictionary() => _addresses
        .Where(entry => !IsHidden(entry.Key.Name, entry.Key.Rank))
        .ToDictionary(entry => entry.Key.Name, entry => entry.Value.Keys.Order(StringComparer.Ordinal).ToArray());

    /// <summary>Adds a claim with a count of 1, and removes one with -1.</summary>
    public void Count(string name, string address, NameRank rank, int count)
    {
        name = name.ToLowerInvariant();
        if (!_addresses.TryGetValue((name, rank), out var addresses))
        {
            addresses = [];
            _addresses.Add((name, rank), addresses);
        }

        var isFirst = addresses.Count == 0;
        if (!addresses.AddCount(address, count))
        {
            return;
        }

        var isLast = addresses.Count == 0;
        if (isLast)
        {
            _addresses.Remove((name, rank));
        }

        if (_changes is null || IsHidden(name, rank))
        {
            return;
        }

        _changes.AddCount((name, address), count);
        if (isFirst || isLast)
        {
            foreach (var hidden in HiddenBy(name, rank))
            {
                _changes.AddCount((name, hidden), -count);
            }
        }
    }

    /// <summary>The records that have come (1) and gone (-1) since the last call; none at the first.</summary>
    public Dictionary<(string Name, string Address), int> TakeChanges()
    {
        var changes = _changes ?? [];
        _changes = [];
        return changes;
    }

    private bool IsHidden(string name, NameRank rank)
    {
        foreach (var earlier in Ranks.AsSpan(0, (int)rank))
        {
            if (_addresses.ContainsKey((name, earlier)))
            {
                return true;
            }
        }

        return false;
    }

    private IEnumerable<string> HiddenBy(string name, NameRank rank)
    {
        foreach (var later in Ranks.AsSpan((int)rank + 1))
        {
            if (_addresses.TryGetValue((name, later), out var addresses))
            {
                return addresses.Keys;
            }
        }

        return Array.Empty<string>();
    }
}
