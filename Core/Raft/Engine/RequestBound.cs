namespace SwarmOrleans.Raft.Engine;

/// <summary>
/// How many bytes of entries one request carries, unless one entry alone is longer. It follows the time that answers take, and is halved when a request fails:
/// what a follower on a slow link, with a slow disk or on a busy machine cannot take in within the request's timeout it would be sent for ever.
/// </summary>
/// <param name="targetLatency">How long an answer should take at most: well below the timeout, so that a link that gets slower fails no request.</param>
internal sealed class RequestBound(TimeSpan targetLatency)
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
