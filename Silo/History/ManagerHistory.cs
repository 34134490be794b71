using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Silo.Tracing;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.History;

/// <summary>This manager's part of the history. It outlives restarts of the silo, whose grains use it.</summary>
public sealed class ManagerHistory : IAsyncDisposable
{
    /// <summary>Opens no file yet. Without a directory, all is in memory.</summary>
    public ManagerHistory(ISwarmStore store, TimeProvider time, string? directory = null, ILogger? logger = null)
    {
        Timeline = new Timeline(PathOf("timeline.db"), store, time, logger ?? NullLogger.Instance);
        Minutes = new MinuteStore(PathOf("minutes.db"), time, Timeline.Report);
        Collector = new MinuteCollector(time);
        Journal = new DecisionJournal(Timeline, store);
        Restarts = new RestartCounter(store);

        string? PathOf(string name) => directory is null ? null : Path.Combine(directory, name);
    }

    /// <summary>Takes decisions about services.</summary>
    public DecisionJournal Journal { get; }

    internal Timeline Timeline { get; }

    internal MinuteStore Minutes { get; }

    internal MinuteCollector Collector { get; }

    internal RestartCounter Restarts { get; }

    /// <summary>Stores what is left.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Collector.Take() is { Rows.Count: > 0 } rest)
        {
            await Minutes.AddAsync(rest).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await Minutes.DisposeAsync();
        await Timeline.DisposeAsync();
    }
}
