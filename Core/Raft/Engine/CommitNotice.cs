namespace SwarmOrleans.Raft.Engine;

/// <summary>
/// Has the followers told of a commit. The engine runs one round at a time, so in a stream of writes that round would
/// delay the next entry, which carries the commit index anyway. A stream therefore gets one notice, at its end.
/// </summary>
internal sealed class CommitNotice : IDisposable
{
    public const int StreamLength = 32;
    public static readonly TimeSpan MaxGap = TimeSpan.FromMilliseconds(8);

    private readonly Lock _lock = new();
    private readonly Action _replicate;
    private readonly TimeProvider _time;
    private readonly ITimer _timer;
    private long _committedAt;
    private int _length;

    public CommitNotice(Action replicate, TimeProvider time)
    {
        _replicate = replicate;
        _time = time;
        _timer = time.CreateTimer(_ => EndStream(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public void Appending()
    {
        lock (_lock)
        {
            _timer.Change(Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
            _length = _time.GetElapsedTime(_committedAt) < MaxGap ? Math.Min(_length + 1, StreamLength) : 0;
        }
    }

    public void Committed()
    {
        lock (_lock)
        {
            _committedAt = _time.GetTimestamp();
            if (_length == StreamLength)
            {
                _timer.Change(MaxGap, Timeout.InfiniteTimeSpan);
                return;
            }
        }

        _replicate();
    }

    public void Dispose() => _timer.Dispose();

    // The writer may be on a follower, and wait for this very notice.
    private void EndStream()
    {
        lock (_lock)
        {
            _length = 0;
        }

        _replicate();
    }
}
