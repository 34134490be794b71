using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.TaskLogs;

/// <summary>The read position in one node's task logs, for resuming without gaps or duplicates. Each task's output is ordered by its node's timestamps.</summary>
internal sealed class LogPosition(TimeProvider time)
{
    private const int KeptSilentStreams = 1024;

    // A task that was silent this long while others spoke has nothing older on its way.
    private static readonly TimeSpan Silence = TimeSpan.FromSeconds(10);

    private readonly Dictionary<(string TaskId, LogStream Stream), Reached> _reached = [];
    private readonly Dictionary<(string TaskId, LogStream Stream), Reached> _repeated = [];
    private long _lastArrival;
    private int _pruneAt = 2 * KeptSilentStreams;

    /// <summary>What to ask for now, so that <see cref="Take"/> gets all that is missing.</summary>
    public LogSubscriptionOptions Resume(LogSubscriptionOptions options)
    {
        if (_reached.Count == 0)
        {
            return options;
        }

        _repeated.Clear();
        foreach (var (key, reached) in _reached)
        {
            _repeated.Add(key, reached);
        }

        var latest = _reached.Values.Max(r => r.Time)!;
        var resumed = options.Clone();
        resumed.Tail = 0;
        resumed.Since = _reached.Values.Min(r => IsSilent(r) ? Later(r.Time, latest - Duration.FromTimeSpan(Silence)) : r.Time);
        return resumed;
    }

    /// <summary>Those of the messages that are new.</summary>
    public IReadOnlyList<LogMessage> Take(IReadOnlyList<LogMessage> messages)
    {
        _lastArrival = time.GetTimestamp();
        var fresh = _repeated.Count == 0 ? messages : [.. messages.Where(m => !IsRepeated(m))];
        foreach (var message in fresh.Where(m => m.Timestamp is not null))
        {
            var key = KeyOf(message);
            var count = _reached.TryGetValue(key, out var before) && before.Time.Equals(message.Timestamp) ? before.Count + 1 : 1;
            _reached[key] = new Reached(message.Timestamp, count, _lastArrival);
        }

        if (_reached.Count >= _pruneAt)
        {
            Prune();
        }

        return fresh;
    }

    private static (string TaskId, LogStream Stream) KeyOf(LogMessage message) => (message.Context?.TaskId ?? "", message.Stream);

    private static Timestamp Later(Timestamp one, Timestamp other) => one.CompareTo(other) > 0 ? one : other;

    private bool IsSilent(Reached reached) => time.GetElapsedTime(reached.ArrivedAt, _lastArrival) > Silence;

    // A client may follow a scheduled job for months. Resume asks for nothing as old as the streams dropped here.
    private void Prune()
    {
        var horizon = _reached.Values.Max(r => r.Time)! - Duration.FromTimeSpan(Silence);
        var silent = _reached.Where(entry => IsSilent(entry.Value) && entry.Value.Time < horizon);
        foreach (var (key, _) in silent.OrderByDescending(entry => entry.Value.Time).Skip(KeptSilentStreams).ToList())
        {
            _reached.Remove(key);
        }

        _pruneAt = 2 * Math.Max(KeptSilentStreams, _reached.Count);
    }

    private bool IsRepeated(LogMessage message)
    {
        var key = KeyOf(message);
        if (message.Timestamp is null || !_repeated.TryGetValue(key, out var reached))
        {
            return false;
        }

        var order = message.Timestamp.CompareTo(reached.Time);
        if (order < 0)
        {
            return true;
        }

        if (order == 0 && reached.Count > 0)
        {
            _repeated[key] = reached with { Count = reached.Count - 1 };
            return true;
        }

        _repeated.Remove(key);
        return false;
    }

    /// <summary>The last that arrived of one stream of a task.</summary>
    /// <param name="Time">When it was written.</param>
    /// <param name="Count">Messages with that very time.</param>
    /// <param name="ArrivedAt">When it came here, on the monotonic clock.</param>
    private readonly record struct Reached(Timestamp Time, int Count, long ArrivedAt);
}
