namespace SwarmOrleans.GrainInterfaces;

/// <summary>Resource usage at one time.</summary>
/// <param name="Second">Unix time, which the grain sets.</param>
/// <param name="NanoCpus">Billionths of a CPU.</param>
/// <param name="MemoryBytes">Memory in use.</param>
/// <param name="Received">Bytes per second; NaN if unknown.</param>
/// <param name="Sent">Bytes per second; NaN if unknown.</param>
[GenerateSerializer, Immutable]
public readonly record struct UsagePoint(long Second, long NanoCpus, long MemoryBytes, float Received = float.NaN, float Sent = float.NaN);

/// <summary>A task's usage, null once it has ended. OOM kills are increments on the way into a grain, and totals on the way out.</summary>
[GenerateSerializer, Immutable]
public sealed record TaskSample(string TaskId, UsagePoint? Usage, long OomKills)
{
    /// <summary>A peak since its previous sample; 0 if none is known.</summary>
    [Id(0)]
    public long PeakMemoryBytes { get; init; }
}

/// <summary>Recent samples, oldest first.</summary>
[GenerateSerializer, Immutable]
public sealed record UsageHistory(UsagePoint[] Points, long OomKills)
{
    /// <summary>How long the samples of services, nodes and routes are kept.</summary>
    public static TimeSpan Retention { get; } = TimeSpan.FromMinutes(15);

    /// <summary>How long the samples of tasks are kept.</summary>
    public static TimeSpan TaskRetention { get; } = TimeSpan.FromMinutes(5);
}

/// <summary>The samples that are recent enough to act on; the total is null without any.</summary>
[GenerateSerializer, Immutable]
public sealed record CurrentUsage(UsagePoint? Total, TaskSample[] Tasks, long OomKills);

/// <summary>The requests that one proxy has served for a route since its previous report.</summary>
[GenerateSerializer, Immutable]
public sealed record RequestSample(string Route, ulong CanaryId, ulong Requests, ulong Errors, ulong[] LatencyBuckets);

/// <summary>A route's requests in one interval: rates per second, and latencies in milliseconds or NaN.</summary>
[GenerateSerializer, Immutable]
public readonly record struct RequestPoint(long Second, float Requests, float Errors, float Median, float P99);

/// <summary>Totals since a canary started.</summary>
[GenerateSerializer, Immutable]
public sealed record CanaryRequests(ulong SpecVersion, ulong Requests = 0, ulong Errors = 0);
