namespace SwarmOrleans.Silo.History;

/// <summary>This manager's copy of the service histories. It survives silo restarts.</summary>
/// <param name="exists">Whether a service exists: the histories of removed ones are evicted first.</param>
public sealed class HistoryCache(Func<string, bool>? exists = null)
{
    /// <summary>Decisions that each service keeps.</summary>
    public const int MaxDecisions = 200;

    /// <summary>Services that are kept; the one that was quiet the longest makes room for a new one.</summary>
    public const int MaxServices = 2000;

    /// <summary>The memory of all decisions.</summary>
    public const long MaxBytes = 32 << 20;

    private const int BytesPerDecision = 88;

    private readonly Dictionary<string, Decision[]> _services = [];
    private readonly SortedSet<(DateTimeOffset Last, string ServiceId)> _quiet = [];
    private readonly Lock _lock = new();
    private long _bytes;

    /// <summary>A service's decisions, the oldest first.</summary>
    public IReadOnlyList<Decision> Of(string serviceId)
    {
        lock (_lock)
        {
            return _services.GetValueOrDefault(serviceId) ?? [];
        }
    }

    /// <summary>All that is here, by service.</summary>
    public IReadOnlyDictionary<string, Decision[]> All()
    {
        lock (_lock)
        {
            return new Dictionary<string, Decision[]>(_services);
        }
    }

    /// <summary>Adds decisions that follow on those that are here.</summary>
    /// <returns>False when some in between are missing: then all must be sent.</returns>
    public bool Add(string serviceId, IReadOnlyList<Decision> next)
    {
        ArgumentNullException.ThrowIfNull(next);
        lock (_lock)
        {
            var known = _services.GetValueOrDefault(serviceId) ?? [];
            var last = known.Length == 0 ? 0 : known[^1].Number;
            if (next.Count == 0 || next[0].Number > last + 1)
            {
                return next.Count == 0;
            }

            Keep(serviceId, Latest([.. known, .. next.Where(d => d.Number > last)]));
            return true;
        }
    }

    /// <summary>Puts a whole history in the place of one that ends before it.</summary>
    public void Replace(string serviceId, Decision[] all)
    {
        ArgumentNullException.ThrowIfNull(all);
        lock (_lock)
        {
            if (all.Length > 0 && (_services.GetValueOrDefault(serviceId) is not [.., var last] || last.Number < all[^1].Number))
            {
                Keep(serviceId, all);
            }
        }
    }

    /// <summary>As many as are kept, from the end.</summary>
    public static Decision[] Latest(Decision[] all) => all.Length <= MaxDecisions ? all : all[^MaxDecisions..];

    private static long SizeOf(Decision[] all) => all.Sum(d => BytesPerDecision + ((long)d.Text.Length * sizeof(char)));

    private void Keep(string serviceId, Decision[] all)
    {
        Remove(serviceId);
        _bytes += SizeOf(all);
        while (_services.Count > 0 && (_services.Count >= MaxServices || _bytes > MaxBytes))
        {
            var removed = _quiet.Select(entry => entry.ServiceId).FirstOrDefault(id => exists?.Invoke(id) == false);
            Remove(removed ?? _quiet.Min.ServiceId);
        }

        _services[serviceId] = all;
        _quiet.Add((all[^1].At, serviceId));
    }

    private void Remove(string serviceId)
    {
        if (_services.Remove(serviceId, out var known))
        {
            _quiet.Remove((known[^1].At, serviceId));
            _bytes -= SizeOf(known);
        }
    }
}
