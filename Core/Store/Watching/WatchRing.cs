using System.Runtime.CompilerServices;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Store.Watching;

/// <summary>
/// The last changes, in order, for any number of readers. The writer never waits for a reader: one that falls behind the ring is told to
/// start over.
/// </summary>
/// <param name="minChanges">How many changes are kept; of a larger state as many as it has tasks, since to start over costs as much.</param>
/// <param name="current">The newest state; a batch is appended after the state that it leads to is there.</param>
/// <param name="time">The clock for <see cref="WatchBudget"/>; null for a short-lived ring with no byte limit.</param>
internal sealed class WatchRing(int minChanges, Func<StoreView> current, TimeProvider? time = null)
{
    private const int MaxTaken = 64;
    private const int Capacity = 1 << 15;
    private const ulong AllKinds = ulong.MaxValue;

    // Batch number n, counted from the start of the process, is at n % Capacity.
    private readonly Stored?[] _batches = new Stored?[Capacity];
    private readonly Lock _lock = new();
    private readonly List<Sleeper> _sleepers = [];
    private long _firstPosition;
    private long _endPosition;
    private ulong _floor;
    private int _changes;
    private long _bytes;
    private ITimer? _trimTimer;

    /// <summary>Appends the changes that led to <paramref name="version"/> and wakes the readers.</summary>
    public void Append(ulong version, IReadOnlyList<StoreChange> changes)
    {
        var batch = Measure(version, changes);
        lock (_lock)
        {
            if (_endPosition - _firstPosition == Capacity)
            {
                Drop();
            }

            Add(batch);
            Wake(batch.Kinds);
            var maxChanges = Math.Max(minChanges, current().Count<SwarmTask>());
            while ((_changes > maxChanges || IsOverBudget()) && _endPosition - _firstPosition > 1)
            {
                Drop();
            }

            ScheduleTrim();
        }
    }

    /// <summary>
    /// Forgets everything up to <paramref name="version"/> but for <paramref name="difference"/>, which leads there; without one, readers start over.
    /// </summary>
    public void Reset(ulong version, IReadOnlyList<StoreChange>? difference)
    {
        lock (_lock)
        {
            while (_endPosition > _firstPosition)
            {
                Drop();
            }

            Wake(AllKinds);
            _floor = version;
            if (difference is null)
            {
                _firstPosition = ++_endPosition;
            }
            else if (difference.Count > 0)
            {
                Add(Measure(version, difference));
                ScheduleTrim();
            }
        }
    }

    public IAsyncEnumerable<ChangeBatch> ReadAsync(ulong after, CancellationToken cancellationToken) =>
        ReadAsync(after, kinds: null, cancellationToken);

    /// <summary>While the reader waits, only a batch with one of the kinds wakes it. Null means all kinds.</summary>
    public async IAsyncEnumerable<ChangeBatch> ReadAsync(
        ulong after, IReadOnlyList<ObjectKind>? kinds, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var sleeper = new Sleeper(kinds is null ? AllKinds : MaskOf(kinds));
        using var cancelling = cancellationToken.Register(() => Cancel(sleeper));
        var position = Locate(after);
        var taken = new List<Stored>(MaxTaken);
        var version = after;
        while (true)
        {
            taken.Clear();
            var signal = Take(position, version, taken, sleeper);
            position += taken.Count;
            foreach (var batch in taken)
            {
                // A view is published before its batch, so that a reader who starts from it can find the batch still to come.
                if (batch.Version > version)
                {
                    version = batch.Version;
                    yield return new ChangeBatch(version, current(), batch.Changes);
                }
            }

            if (signal is not null)
            {
                await signal;
                position = sleeper.Position;
            }

            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    // Beyond 64 kinds, two would share a bit, which only costs wake-ups.
    private static ulong MaskOf(IEnumerable<ObjectKind> kinds)
    {
        var mask = 0UL;
        foreach (var kind in kinds)
        {
            mask |= 1UL << (int)kind;
        }

        return mask;
    }

    private void Wake(ulong kinds)
    {
        foreach (var sleeper in _sleepers)
        {
            if (sleeper.Kinds == AllKinds || (sleeper.Kinds & kinds) != 0)
            {
                sleeper.Signal!.SetResult();
            }
            else
            {
                sleeper.Position = _endPosition;
            }
        }

        _sleepers.RemoveAll(sleeper => sleeper.Signal!.Task.IsCompleted);
    }

    private void Cancel(Sleeper sleeper)
    {
        lock (_lock)
        {
            sleeper.IsCancelled = true;
            _sleepers.Remove(sleeper);
            sleeper.Signal?.TrySetResult();
        }
    }

    private long Locate(ulong after)
    {
        lock (_lock)
        {
            if (after < _floor)
            {
                throw new CompactedException(after);
            }

            var (low, high) = (_firstPosition, _endPosition);
            while (low < high)
            {
                var middle = low + ((high - low) / 2);
                (low, high) = At(middle).Version > after ? (low, middle) : (middle + 1, high);
            }

            return low;
        }
    }

    // Returns what to wait for, if there is nothing to take.
    private Task? Take(long position, ulong version, List<Stored> taken, Sleeper sleeper)
    {
        lock (_lock)
        {
            if (position < _firstPosition)
            {
                throw new CompactedException(version);
            }

            for (var end = Math.Min(_endPosition, position + MaxTaken); position < end; position++)
            {
                taken.Add(At(position));
            }

            if (taken.Count > 0 || sleeper.IsCancelled)
            {
                return null;
            }

            sleeper.Position = position;
            sleeper.Signal = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _sleepers.Add(sleeper);
            return sleeper.Signal.Task;
        }
    }

    private Stored At(long position) => _batches[position % Capacity]!;

    private Stored Measure(ulong version, IReadOnlyList<StoreChange> changes) =>
        new(version, changes, WatchBudget.SizeOf(changes), time?.GetTimestamp() ?? 0);

    private bool IsOverBudget() => time is not null
        && WatchBudget.IsExceeded(_bytes, time.GetElapsedTime(At(_firstPosition).AddedAt), current().Size);

    // No change may follow a burst for a long time.
    private void ScheduleTrim()
    {
        if (_trimTimer is null && WatchBudget.IsExceeded(_bytes, WatchBudget.OldAge, current().Size))
        {
            _trimTimer = time?.CreateTimer(_ => Trim(), null, WatchBudget.BurstAge, Timeout.InfiniteTimeSpan);
        }
    }

    private void Trim()
    {
        lock (_lock)
        {
            while (_endPosition > _firstPosition && IsOverBudget())
            {
                Drop();
            }

            _trimTimer?.Dispose();
            _trimTimer = null;
            ScheduleTrim();
        }
    }

    private void Add(Stored batch)
    {
        _batches[_endPosition++ % Capacity] = batch;
        _changes += batch.Changes.Count;
        _bytes += batch.Bytes;
    }

    private void Drop()
    {
        var batch = At(_firstPosition);
        _batches[_firstPosition++ % Capacity] = null;
        _changes -= batch.Changes.Count;
        _bytes -= batch.Bytes;
        _floor = batch.Version;
    }

    private sealed record Stored(ulong Version, IReadOnlyList<StoreChange> Changes, long Bytes, long AddedAt)
    {
        public ulong Kinds { get; } = MaskOf(Changes.Select(change => change.Kind));
    }

    private sealed class Sleeper(ulong kinds)
    {
        public ulong Kinds => kinds;

        public long Position { get; set; }

        public bool IsCancelled { get; set; }

        public TaskCompletionSource? Signal { get; set; }
    }
}
