using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.TaskLogs;

/// <summary>
/// Decides how long messages are held back for older ones of other tasks. A stream does not say where its backlog
/// ends, and a node that does not answer must not hold up the others.
/// </summary>
internal sealed class LogBacklog(TimeProvider time, bool isFollowed)
{
    private static readonly TimeSpan Jitter = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan LongestFollowed = TimeSpan.FromSeconds(30);

    private readonly TimeSpan _quiet = TimeSpan.FromSeconds(isFollowed ? 1 : 3);
    private readonly long _began = time.GetTimestamp();
    private readonly Dictionary<string, TimeSpan> _lags = new(StringComparer.Ordinal);
    private TimeSpan _lastProgress;

    /// <summary>The time until the held messages are due, unless more of the backlog arrives.</summary>
    public TimeSpan Left
    {
        get
        {
            var due = _lastProgress + _quiet;
            return (isFollowed && due > LongestFollowed ? LongestFollowed : due) - time.GetElapsedTime(_began);
        }
    }

    public void Observe(LogMessage message)
    {
        var now = time.GetElapsedTime(_began);
        if (!isFollowed || IsCatchingUp(message, now))
        {
            _lastProgress = now;
        }
    }

    // A backlog arrives faster than it was written, whatever the node's clock says.
    private bool IsCatchingUp(LogMessage message, TimeSpan now)
    {
        var task = message.Context?.TaskId ?? "";
        var lag = now - TimeSpan.FromTicks(message.Timestamp?.ToDateTime().Ticks ?? 0);
        if (_lags.TryGetValue(task, out var earlier) && lag > earlier - Jitter)
        {
            return false;
        }

        _lags[task] = lag;
        return true;
    }
}
