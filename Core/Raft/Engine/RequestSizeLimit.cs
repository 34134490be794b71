namespace SwarmOrleans.Raft.Engine;

/// <summary>
/// The adaptive size limit of a replication request; a single entry may exceed it. It tracks response latency and is halved on failure, or a request too large for
/// a slow follower would time out forever.
/// </summary>
/// <param name="targetLatency">How long an answer should take at most: well below the timeout, so that a link that gets slower fails no request.</param>
internal sealed class RequestSizeLimit(TimeSpan targetLatency)
{
    /// <summary>To begin with, while nothing is known of the links.</summary>
    public const long FirstBytes = 128 << 10;

    /// <summary>The most.</summary>
    public const long MaxBytes = 2 << 20;

    /// <summary>The least.</summary>
    public const long MinBytes = 32 << 10;

    private long _bytes = FirstBytes;

    public long Bytes => Interlocked.Read(ref _bytes);

    /// <summary>A request failed.</summary>
    public void Shrink() => Set(Bytes / 2);

    /// <summary>A request of that length was answered.</summary>
    public void Observe(long length, TimeSpan took)
    {
        var bytes = Bytes;
        if (targetLatency > TimeSpan.Zero && took > targetLatency)
        {
            Set(Math.Min(bytes, (long)(length * (targetLatency / took))));
        }
        else if (2 * length >= bytes)
        {
            // By half: after twice as many bytes the next answer could come too late.
            Set(bytes + (bytes / 2));
        }
    }

    private void Set(long bytes) => Interlocked.Exchange(ref _bytes, Math.Clamp(bytes, MinBytes, MaxBytes));
}
