namespace SwarmOrleans.Raft.FailureDetection;

/// <summary>How long a peer may be silent, from the stalls seen recently; and a clock that stands still while this process is paused.</summary>
internal sealed class AdaptiveTimeout(TimeProvider time)
{
    public static readonly TimeSpan Min = TimeSpan.FromSeconds(1.5);
    public static readonly TimeSpan Max = TimeSpan.FromSeconds(10);

    /// <summary><see cref="Now"/> must be read this often.</summary>
    public static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(100);

    private const int Margin = 3;

    // A stall is remembered for one to two windows.
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(15);

    private readonly Lock _lock = new();
    private long _readAt = time.GetTimestamp();
    private TimeSpan _running;
    private TimeSpan _windowStart;
    private (TimeSpan Current, TimeSpan Previous) _longest;

    /// <summary>False if only the stalls given to <see cref="Observe"/> count.</summary>
    public bool LearnsFromPauses { get; init; } = true;

    /// <summary>The time for which this process has been able to run. A gap between readings is a pause, and counts as a stall.</summary>
    public TimeSpan Now
    {
        get
        {
            lock (_lock)
            {
                var now = time.GetTimestamp();
                var gap = time.GetElapsedTime(_readAt, now);
                (_readAt, _running) = (now, _running + (gap < 2 * Tick ? gap : 2 * Tick));
                if (_running - _windowStart > Window)
                {
                    (_windowStart, _longest) = (_running, (default, _longest.Current));
                }

                if (LearnsFromPauses)
                {
                    Observe(gap);
                }

                return _running;
            }
        }
    }

    public TimeSpan Value
    {
        get
        {
            lock (_lock)
            {
                return TimeSpan.FromTicks(Math.Clamp(Margin * Math.Max(_longest.Current.Ticks, _longest.Previous.Ticks), Min.Ticks, Max.Ticks));
            }
        }
    }

    /// <summary>Records a silence that has ended. One that no timeout would have covered was an outage, and is ignored.</summary>
    public void Observe(TimeSpan stall)
    {
        lock (_lock)
        {
            _longest.Current = stall > _longest.Current && stall < Max ? stall : _longest.Current;
        }
    }
}
