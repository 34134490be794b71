namespace SwarmOrleans.Store.Tracing;

/// <summary>
/// Maps recent store versions to trace contexts, so that work on an object joins the trace that wrote it. In memory on each manager. Safe for many readers and one
/// writer.
/// </summary>
internal sealed class WriteTraces(TimeProvider time)
{
    /// <summary>Runs of writes that are remembered; the oldest are forgotten first.</summary>
    public const int Capacity = 4096;

    /// <summary>What happens to an object later belongs to its trace no more.</summary>
    public static readonly TimeSpan MaxAge = TimeSpan.FromMinutes(10);

    private readonly Lock _lock = new();
    private Run[] _runs = [];

    // Run number n is at n % Capacity.
    private long _end;

    /// <summary>Remembers writes, in order of their versions.</summary>
    public void Add(IReadOnlyList<(ulong Version, string Trace)>? writes)
    {
        if (writes is null)
        {
            return;
        }

        var now = time.GetTimestamp();
        lock (_lock)
        {
            _runs = _runs.Length == 0 ? new Run[Capacity] : _runs;
            foreach (var (version, trace) in writes)
            {
                if (_end > 0 && At(_end - 1) is var last && last.Last + 1 == version && last.Trace == trace)
                {
                    At(_end - 1) = last with { Last = version };
                }
                else
                {
                    At(_end++) = new Run(version, version, trace, now);
                }
            }
        }
    }

    /// <summary>The trace that the write belongs to; empty when there is none, or it is forgotten.</summary>
    public string Find(ulong version)
    {
        if (Volatile.Read(ref _end) == 0)
        {
            return "";
        }

        lock (_lock)
        {
            var (low, high) = (Math.Max(0, _end - Capacity), _end);
            while (low < high)
            {
                var middle = low + ((high - low) / 2);
                (low, high) = At(middle).Last >= version ? (low, middle) : (middle + 1, high);
            }

            return low < _end && At(low) is var run && run.First <= version && time.GetElapsedTime(run.At) < MaxAge ? run.Trace : "";
        }
    }

    private ref Run At(long number) => ref _runs[number % Capacity];

    private readonly record struct Run(ulong First, ulong Last, string Trace, long At);
}
