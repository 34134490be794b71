namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

/// <summary>
/// The acknowledged orders that the database owes. A restore or an undo puts another content in its place, and only
/// its announcement releases the database from an order.
/// </summary>
internal sealed class Ledger
{
    private readonly Dictionary<long, DateTimeOffset> _acknowledgedAt = [];
    private readonly List<Period> _periods = [new([], DateTimeOffset.MinValue)];
    private readonly Lock _lock = new();

    public int Count
    {
        get
        {
            lock (_lock)
            {
                return _acknowledgedAt.Count;
            }
        }
    }

    public void Acknowledge(long order)
    {
        lock (_lock)
        {
            _acknowledgedAt.Add(order, TimeProvider.System.GetUtcNow());
            _periods[^1].Orders.Add(order);
        }
    }

    /// <summary>The orders that the database must have now.</summary>
    public HashSet<long> Owed()
    {
        lock (_lock)
        {
            return [.. _periods[^1].Orders];
        }
    }

    /// <summary>The orders that a backup of that time must have.</summary>
    public HashSet<long> OwedAt(DateTimeOffset time)
    {
        lock (_lock)
        {
            // While a restore runs, either content may be in place.
            var candidates = _periods.FindAll(period => period.Begin <= time && time <= period.End);
            var orders = candidates[0].Orders.Where(order => _acknowledgedAt[order] < time);
            return [.. orders.Where(order => candidates.TrueForAll(period => period.Orders.Contains(order)))];
        }
    }

    /// <summary>Follows a restore or an undo.</summary>
    /// <param name="swap">What was announced.</param>
    /// <param name="stored">The orders in the database, read after the swap's end.</param>
    public void Apply(Swap swap, HashSet<long> stored)
    {
        lock (_lock)
        {
            var former = _periods[^1];
            var next = swap.BackupTime is { } time ? OwedAt(time) : _periods[^2].Orders;

            // An order from the time of the swap is in one of the two contents, so an undo owes it if this lacks it.
            foreach (var order in former.Orders.ToList())
            {
                var at = _acknowledgedAt[order];
                if (at >= swap.End || (at >= swap.Begin && stored.Contains(order)))
                {
                    former.Orders.Remove(order);
                    next.Add(order);
                }
            }

            former.End = swap.End;
            _periods.Add(new Period(next, swap.Begin));
        }
    }

    private sealed record Period(HashSet<long> Orders, DateTimeOffset Begin)
    {
        public DateTimeOffset End { get; set; } = DateTimeOffset.MaxValue;
    }
}

/// <summary>A restore or an undo, as the swarm has announced it.</summary>
/// <param name="BackupTime">Null for an undo of the last swap.</param>
/// <param name="Begin">The content was swapped after this.</param>
/// <param name="End">And before this.</param>
internal sealed record Swap(DateTimeOffset? BackupTime, DateTimeOffset Begin, DateTimeOffset End);
