using System.Threading.Channels;
using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.History;

/// <summary>Samples the node's tasks for its metrics and for the managers. A node without tasks or proxied requests reports twice a minute.</summary>
public sealed class UsageSampler(IUsageSource source, TimeProvider time)
{
    private const int SamplesPerHostReport = 6;

    private readonly Channel<UsageReport> _reports = Channel.CreateBounded<UsageReport>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropOldest });
    private readonly Dictionary<(string ServiceId, string Route, ulong CanaryId), RequestCounts> _requests = [];
    private readonly MachineUsage _host = new(File.ReadAllText);
    private readonly AsyncSignal _due = new();
    private volatile ITimer? _timer;
    private volatile Dictionary<string, TaskMeasurement> _latest = [];

    internal Func<int?>? MeasureDisk { get; set; }

    internal IEnumerable<TaskMeasurement> Latest => _latest.Values;

    /// <summary>By service name, for as long as the node has a task of the service.</summary>
    internal IReadOnlyDictionary<string, long> OomKills { get; private set; } = new Dictionary<string, long>();

    /// <summary>Adds requests that the node's proxy has served to the next report.</summary>
    public void Add(IEnumerable<RequestCounts> requests)
    {
        lock (_requests)
        {
            foreach (var counts in requests)
            {
                var (key, sum) = ((counts.ServiceId, counts.Route, counts.CanaryId), counts.Clone());
                if (_requests.TryGetValue(key, out var earlier))
                {
                    (sum.Requests, sum.Errors) = (sum.Requests + earlier.Requests, sum.Errors + earlier.Errors);
                    sum.LatencyBuckets.Clear();
                    sum.LatencyBuckets.AddRange(counts.LatencyBuckets.Zip(earlier.LatencyBuckets, (a, b) => a + b));
                }

                _requests[key] = sum;
            }
        }
    }

    /// <summary>Samples until cancelled, with or without a session.</summary>
    internal async Task RunAsync(Func<IReadOnlyList<(SwarmTask Task, SwarmTaskStatus Status)>> tasks, CancellationToken cancellationToken)
    {
        using var meter = UsageMetrics.Create(this);
        using var timer = time.CreateTimer(_ => _due.Set(), null, UsageSampling.Period, UsageSampling.Period);
        _timer = timer;

        // The baseline: OOM kills of adopted tasks were reported before the restart.
        await SampleAsync(tasks(), cancellationToken);
        for (var round = 1L; ; round++)
        {
            await _due.WaitAsync(cancellationToken);
            var report = await SampleAsync(tasks(), cancellationToken);
            var isHostDue = round % SamplesPerHostReport == 0;
            if (isHostDue && MeasureDisk?.Invoke() is { } permille)
            {
                report.DiskPermille = permille;
            }

            if (isHostDue || report.Tasks.Count + report.Requests.Count > 0)
            {
                _reports.Writer.TryWrite(report);
            }
        }
    }

    /// <summary>Moves the next sample, and the later ones with it.</summary>
    internal void SampleIn(TimeSpan delay) => _timer?.Change(delay, UsageSampling.Period);

    /// <summary>Sends reports until the session ends, with a heartbeat where that is possible.</summary>
    internal async Task ReportAsync(
        CallInvoker manager, Func<UsageReport, bool> trySendWithHeartbeat, CancellationToken cancellationToken)
    {
        var client = new Usages.UsagesClient(manager);
        await foreach (var report in _reports.Reader.ReadAllAsync(cancellationToken))
        {
            if (trySendWithHeartbeat(report))
            {
                continue;
            }

            try
            {
                await client.ReportUsageAsync(report, cancellationToken: cancellationToken);
            }
            catch (RpcException)
            {
                // A lost sample is a gap in a chart. Heartbeats decide whether the session is alive.
            }
        }
    }

    internal async Task<UsageReport> SampleAsync(IReadOnlyList<(SwarmTask Task, SwarmTaskStatus Status)> tasks, CancellationToken cancellationToken)
    {
        var running = tasks.Where(t => t.Status is { State: TaskState.Running, Container.ContainerId.Length: > 0 }).Select(t => t.Status.Container).ToList();
        var counters = await source.ReadAsync(running, cancellationToken);
        var (report, next, kills) = (new UsageReport { Host = _host.Look() }, new Dictionary<string, TaskMeasurement>(), new Dictionary<string, long>());
        foreach (var (task, status) in tasks)
        {
            var previous = _latest.GetValueOrDefault(task.Id);
            next[task.Id] = TaskMeasurement.Of(task, status, counters.TryGetValue(status.Container?.ContainerId ?? "", out var read) ? read : null, previous);
            var (usage, service) = (next[task.Id].Since(previous, time), task.ServiceAnnotations?.Name ?? "");
            kills[service] = kills.GetValueOrDefault(service, OomKills.GetValueOrDefault(service)) + usage.OomKills;
            if (usage is { Usage: not null } or { OomKills: > 0 } or { PeakMemoryBytes: > 0 })
            {
                report.Tasks.Add(usage);
            }
        }

        (_latest, OomKills) = (next, kills);
        lock (_requests)
        {
            report.Requests.AddRange(_requests.Values);
            _requests.Clear();
        }

        return report;
    }
}
