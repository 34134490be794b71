using Microsoft.Extensions.Logging;
using SwarmOrleans.Raft.Journaling;

namespace SwarmOrleans.Raft.Engine;

/// <summary>
/// Gives up leadership when the disk hangs. Heartbeats do not wait for the disk, so a leader with a stalled disk would otherwise commit nothing and never be
/// replaced.
/// </summary>
/// <param name="log">Knows for how long its disk has kept it from a commit.</param>
/// <param name="handOver">Lets another member lead; false when none did.</param>
/// <param name="logger">Says why.</param>
internal sealed partial class DiskStallMonitor(JournaledLog log, Func<CancellationToken, Task<bool>> handOver, ILogger logger)
{
    // Longer than the pauses of a disk that has much to do.
    private static readonly TimeSpan MaxDelay = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(250);

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var timer = new PeriodicTimer(Period);
        while (await timer.WaitForNextTickAsync(cancellationToken))
        {
            if (log.DiskDelay is var delay && delay >= MaxDelay && await handOver(cancellationToken))
            {
                LogHandedOver(delay.TotalSeconds);
            }
        }
    }

    [LoggerMessage(2012, LogLevel.Warning, "disk writes stalled for {Seconds:F1} s; gave up Raft leadership")]
    private partial void LogHandedOver(double seconds);
}
