using System.Diagnostics;
using System.Diagnostics.Metrics;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Store.Tracing;

/// <summary>The store's metrics, listed in docs/reference/telemetry.md.</summary>
internal static class StoreInstruments
{
    private const string Name = "SwarmOrleans.Store";

    private static readonly double[] Seconds = [0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
    private static readonly double[] Sizes = [256, 1024, 4096, 16_384, 65_536, 262_144, 1_048_576, 4_194_304];
    private static readonly ActivitySource Spans = new(Name);
    private static readonly Meter Meter = new(Name);

    private static readonly Histogram<double> CommitDuration = Meter.CreateHistogram(
        "swarm.store.commit.duration",
        "s",
        "Commit latency of this manager's proposals",
        tags: null,
        new InstrumentAdvice<double> { HistogramBucketBoundaries = Seconds });

    private static readonly Counter<long> Transactions = Meter.CreateCounter<long>(
        "swarm.store.transactions", "{transaction}", "Transactions that changed this manager's replica");

    private static readonly Histogram<double> EntrySize = Meter.CreateHistogram(
        "swarm.store.entry.size",
        "By",
        "Size of the log entries that this manager has applied",
        tags: null,
        new InstrumentAdvice<double> { HistogramBucketBoundaries = Sizes });

    /// <summary>Begins the span of a commit, if it is part of a trace.</summary>
    public static Activity? StartCommit() => Spans.HasListeners() && Activity.Current is { Recorded: true, IsStopped: false } ? Spans.StartActivity(SpanNames.Commit) : null;

    /// <summary>A command of this manager has its outcome.</summary>
    public static void Committed(TimeProvider time, long proposedAt, CommitOutcome outcome)
    {
        if (CommitDuration.Enabled)
        {
            CommitDuration.Record(time.GetElapsedTime(proposedAt).TotalSeconds, new KeyValuePair<string, object?>("Outcome", outcome.ToString()));
        }
    }

    /// <summary>An entry has been applied.</summary>
    public static void Applied(long bytes, ulong versionBefore, ulong version)
    {
        EntrySize.Record(bytes);

        // A new history begins at a version that is far higher.
        Transactions.Add((long)((version - versionBefore) & uint.MaxValue));
    }
}
