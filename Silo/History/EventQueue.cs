using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.History;

/// <summary>The events that are not on the disk yet, bounded in bytes. Overflow is counted.</summary>
internal sealed class EventQueue
{
    private const int MaxBytes = 16 << 20;
    private const int Overhead = 400;

    private readonly List<TimelineEvent> _events = [];
    private readonly Lock _lock = new();
    private int _bytes;
    private ulong _dropped;

    public int Count => _events.Count;

    /// <summary>All or none, so that the events of one version of the store are counted together.</summary>
    public void Add(IReadOnlyList<TimelineEvent> events)
    {
        lock (_lock)
        {
            if (_bytes > MaxBytes)
            {
                _dropped += (ulong)events.Count;
                return;
            }

            _events.AddRange(events);
            _bytes += events.Sum(SizeOf);
        }
    }

    public TimelineEvent[] Peek()
    {
        lock (_lock)
        {
            return [.. _events];
        }
    }

    /// <summary>Forgets the events of the last peek.</summary>
    /// <returns>How many were dropped since the last call.</returns>
    public ulong Remove(TimelineEvent[] written)
    {
        lock (_lock)
        {
            _events.RemoveRange(0, written.Length);
            _events.TrimExcess();
            _bytes -= written.Sum(SizeOf);
            return Interlocked.Exchange(ref _dropped, 0);
        }
    }

    private static int SizeOf(TimelineEvent happened) =>
        (Overhead * (1 + (happened.Services.Count / 4))) + (sizeof(char) * happened.Text.Length);
}
