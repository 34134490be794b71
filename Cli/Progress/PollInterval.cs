using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Progress;

/// <summary>The delay between polls. It grows when polls are slow, to limit the load on managers.</summary>
internal sealed class PollInterval(TimeProvider time)
{
    private const int Factor = 10;

    private static readonly TimeSpan Shortest = TimeSpan.FromMilliseconds(200);

    // A poll is slow too if it has waited for a failover.
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(5);

    private readonly long _began = time.GetTimestamp();

    public Task WaitAsync(CancellationToken cancellationToken)
    {
        var pause = time.GetElapsedTime(_began) * Factor;
        var ticks = Math.Clamp(pause.Ticks, Shortest.Ticks, Longest.Ticks);
        return time.DelayAsync(TimeSpan.FromTicks(ticks), cancellationToken);
    }
}
