using Microsoft.Extensions.Logging;
using SwarmOrleans.Raft.FailureDetection;
using SwarmOrleans.Raft.Journaling;

namespace SwarmOrleans.Raft.Engine;

/// <summary>
/// Gives up leadership when the disk hangs. Heartbeats do not wait for the disk, so a leader with a stalled disk would otherwise commit nothing and never be
/// replaced.
/// </summary>
/// <param name="log">Knows for how long its disk has kept it from a commit.</param>
/// <param name="handOver">Lets another member lead; false when none did.</param>
/// <param name="logger">Says why.</param>
/// <param name="adaptive">Replaces the fixed limit, and learns from the stalls.</param>
internal sealed partial class DiskStallMonitor(JournaledLog log, Func<CancellationToken, Task<bool>> handOver, ILogger logger, AdaptiveTimeout? adaptive = null)
{
    // Longer than the pauses of a disk that has much to do.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Period);
        var delay = TimeSpan.Zero;
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            // It grows by one period at most, so a pause of this process does not count.
            var next = TimeSpan.FromTicks(Math.Min(log.DiskDelay.Ticks, (delay + Period).Ticks));
            adaptive?.Observe(next < delay ? delay : TimeSpan.Zero);
            delay = next;
            if (delay >= (adaptive?.Value ?? MaxDelay) && await handOver(cancellationToken))
            {
                LogHandedOver(delay.TotalSeconds);
            }
        }
    }

    [LoggerMessage(2012, LogLevel.Warning, "disk writes stalled for {Seconds:F1} s; gave up Raft leadership")]
    private partial void LogHandedOver(double seconds);
}
