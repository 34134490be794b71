namespace SwarmOrleans.Contracts;

/// <summary>Measures the latency of writing and fsyncing 4 KiB in a directory.</summary>
public sealed class DiskFlush(string directory, TimeProvider time)
{
    private const int Bytes = 4096;
    private const int Tries = 5;

    // A slow disk shows after one or two.
    private static readonly TimeSpan Enough = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RecheckInterval = TimeSpan.FromMinutes(5);

    private readonly Lock _lock = new();
    private Task<TimeSpan>? _running;
    private long _measuredAt;

    /// <summary>A disk that takes longer is slow: every write waits for the disks of a quorum.</summary>
    public static TimeSpan Slow { get; } = TimeSpan.FromMilliseconds(100);

    /// <summary>The last result; null if there is none. Only a bad one is measured again.</summary>
    /// <exception cref="IOException">The write failed or timed out.</exception>
    public async Task<TimeSpan?> RecheckAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _running) is not { } last)
        {
            return null;
        }

        var isRecent = time.GetElapsedTime(Volatile.Read(ref _measuredAt)) < RecheckInterval;
        if (last.IsCompletedSuccessfully && (isRecent || await last <= Slow))
        {
            return await last;
        }

        return await MeasureAsync(patience, cancellationToken);
    }

    /// <summary>Returns the median of several samples.</summary>
    /// <param name="patience">Maximum wait. A stalled disk blocks only one thread, however often this is called.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="IOException">The write failed or timed out.</exception>
    public async Task<TimeSpan> MeasureAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        Task<TimeSpan> running;
        lock (_lock)
        {
            _measuredAt = time.GetTimestamp();
            running = _running = _running is { IsCompleted: false } busy ? busy : Task.Run(Measure, CancellationToken.None);
        }

        try
        {
            return await running.WaitAsync(patience, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            throw new IOException($"a 4 KiB write timed out after {patience.TotalSeconds:0} s");
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException(e.Message, e);
        }
    }

    private TimeSpan Measure()
    {
        var (file, begin, times) = (Path.Combine(directory, "disk-test"), time.GetTimestamp(), new List<TimeSpan>());
        try
        {
            while (times.Count < Tries && (times.Count == 0 || time.GetElapsedTime(begin) < Enough))
            {
                var flush = time.GetTimestamp();
                DurableFile.Write(file, new byte[Bytes], UnixFileMode.UserRead | UnixFileMode.UserWrite);
                times.Add(time.GetElapsedTime(flush));
            }

            return times.Order().ElementAt(times.Count / 2);
        }
        finally
        {
            File.Delete(file);
        }
    }
}
