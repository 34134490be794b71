using System.Threading.Channels;
using Orleans;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.History;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Stats;

/// <summary>Validates the reports of this manager's agents, and passes them to the grains in batches. Overflow is dropped.</summary>
public sealed class UsageCollector(ISwarmStore store, Func<IGrainFactory?> grains, TimeProvider time)
{
    private const int MaxWaiting = 10_000;
    private const int MaxCalls = 64;

    // Far above any real value, and low enough that sums cannot overflow.
    private const long MaxValue = 1L << 46;

    private static readonly TimeSpan Batch = TimeSpan.FromSeconds(1);

    private readonly Channel<Report> _waiting = Channel.CreateBounded<Report>(new BoundedChannelOptions(MaxWaiting) { FullMode = BoundedChannelFullMode.DropOldest });

    /// <summary>The grains that hold the samples.</summary>
    public Func<IGrainFactory?> Grains => grains;

    /// <summary>Takes the minutes of nodes, and the OOM kills that end no container; null for none.</summary>
    public ManagerHistory? History { get; init; }

    /// <summary>Queues a report, without the tasks and routes that the node does not serve.</summary>
    public void Add(string nodeId, UsageReport report)
    {
        var view = store.Current;
        var tasks = from sample in report.Tasks.DistinctBy(t => t.TaskId)
                    let task = view.Find<SwarmTask>(sample.TaskId)
                    where task is { ServiceId.Length: > 0 } && task.NodeId == nodeId
                    select (task.ServiceId, SampleOf(sample));
        var isProxy = report.Requests.Count > 0 && ProxyItems.IsProxyNode(view.IngressConfig, view.Find<Node>(nodeId));
        var requests = from counts in report.Requests
                       where isProxy && counts is { LatencyBuckets.Count: LatencyBuckets.Count, Requests: <= MaxValue } && counts.Errors <= counts.Requests && HasRoute(view, counts)
                       select (counts.ServiceId, new RequestSample(counts.Route, counts.CanaryId, counts.Requests, counts.Errors, [.. counts.LatencyBuckets]));
        var host = report.Host is { } usage ? new ResourceUsage { NanoCpus = usage.NanoCpus, MemoryBytes = usage.MemoryBytes } : null;
        var valid = new Report(nodeId, PointOf(host), [.. tasks], [.. requests]);
        _waiting.Writer.TryWrite(valid);
        int? disk = report.HasDiskPermille ? report.DiskPermille : null;
        History?.Collector.AddNode(nodeId, valid.Host, disk, valid.Requests.Select(served => served.Sample));
        RecordOomKills(view, nodeId, report);
    }

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (await _waiting.Reader.WaitToReadAsync(cancellationToken))
        {
            await Task.Delay(Batch, time, cancellationToken);
            await FlushAsync(cancellationToken);
        }
    }

    internal async Task FlushAsync(CancellationToken cancellationToken)
    {
        var reports = new List<Report>();
        while (reports.Count < MaxWaiting && _waiting.Reader.TryRead(out var report))
        {
            reports.Add(report);
        }

        await Parallel.ForEachAsync(CallsFor(reports), new ParallelOptions { MaxDegreeOfParallelism = MaxCalls, CancellationToken = cancellationToken }, async (call, _) => await grains.TryAsync(
            async factory =>
            {
                await call(factory);
                return true;
            },
            time));
    }

    private static IEnumerable<Func<IGrainFactory, Task>> CallsFor(List<Report> reports)
    {
        var tasks = reports.SelectMany(r => r.Tasks).ToLookup(t => t.ServiceId, t => t.Sample);
        var requests = reports.SelectMany(r => r.Requests).ToLookup(r => r.ServiceId, r => r.Sample);
        foreach (var id in tasks.Select(g => g.Key).Union(requests.Select(g => g.Key)))
        {
            yield return factory => factory.GetGrain<IServiceUsageGrain>(id).AddAsync([.. tasks[id]], [.. requests[id]]);
        }

        var nodes = reports.Select(r => new NodeSample(r.NodeId, r.Host, Array.ConvertAll(r.Tasks, t => t.Sample)));
        foreach (var shard in nodes.GroupBy(node => NodeUsageShard.KeyOf(node.NodeId)))
        {
            yield return factory => factory.GetGrain<INodeUsageShardGrain>(shard.Key).AddAsync([.. shard]);
        }
    }

    private void RecordOomKills(StoreView view, string nodeId, UsageReport report)
    {
        foreach (var sample in report.Tasks.Where(sample => sample.SurvivedOomKills > 0))
        {
            var task = view.Find<SwarmTask>(sample.TaskId);
            if (History is not null && task?.NodeId == nodeId && view.Find<Node>(nodeId) is { } node)
            {
                var text = $"a process in a task on {node.DisplayName()} was killed: out of memory";
                var kill = TimelineEvents.New(TimelineEvent.Types.Kind.Oom, History.Timeline.Now, text, true);
                kill.Count = sample.SurvivedOomKills;
                kill.TaskId = task.Id;
                History.Timeline.Record(kill.Of(task.ServiceId, task.ServiceAnnotations).On(node));
            }
        }
    }

    private static TaskSample SampleOf(TaskUsage usage) =>
        new(usage.TaskId, PointOf(usage.Usage), usage.OomKills) { PeakMemoryBytes = Bounded(usage.PeakMemoryBytes) };

    private static bool HasRoute(StoreView view, RequestCounts counts) =>
        ProxyItems.RoutesOf(view.Find<Service>(counts.ServiceId)).Any(route => route.Name == counts.Route);

    private static UsagePoint? PointOf(ResourceUsage? usage) => usage is null ? null : new UsagePoint(
        0,
        Bounded(usage.NanoCpus),
        Bounded(usage.MemoryBytes),
        usage.HasReceivedBytesPerSecond ? Bounded(usage.ReceivedBytesPerSecond) : float.NaN,
        usage.HasSentBytesPerSecond ? Bounded(usage.SentBytesPerSecond) : float.NaN);

    private static long Bounded(long value) => Math.Clamp(value, 0, MaxValue);

    private sealed record Report(string NodeId, UsagePoint? Host, (string ServiceId, TaskSample Sample)[] Tasks, (string ServiceId, RequestSample Sample)[] Requests);
}
