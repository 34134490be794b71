using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Progress;

/// <summary>
/// Notes the tasks of one deployment of a service that fail. A new service has no update that could fail, and is restarted forever: it counts as failed when the
/// tasks of one slot could not even start three times, have failed ten times, or are not restarted any more.
/// </summary>
internal sealed class FailureWatch(TimeProvider time)
{
    private const int MaxRejections = 3;
    private const int MaxFailures = 10;

    private static readonly TimeSpan DefaultRestart = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan RestartTimeout = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReplacementTimeout = TimeSpan.FromSeconds(3);

    private readonly Dictionary<string, SwarmTask> _failed = new(StringComparer.Ordinal);
    private ulong? _version;
    private long? _quietSince;

    /// <summary>The first task that has failed; null for none.</summary>
    public SwarmTask? First { get; private set; }

    /// <returns>Why there is nothing more to wait for; null while there is.</returns>
    public string? Observe(ServiceState state)
    {
        var service = state.Service;

        // A rollback returns to an earlier version: what has failed is of the one that was deployed.
        _version ??= service.SpecVersion?.Index ?? 0;

        // A change that replaces no task keeps those of an earlier version. Other old tasks are history, even if their spec has come back.
        var kept = service.JobStatus is null && (service.SpecVersion?.Index ?? 0) == _version ? state.Latest.IntersectBy(state.UpToDate.Select(t => t.Id), t => t.Id) : [];

        // So are the tasks that ended before the service was last started.
        var sequence = service.Command?.Sequence ?? 0;
        var own = state.Tasks
            .Where(t => (t.SpecVersion?.Index ?? 0) == _version && (t.Command?.Sequence ?? 0) >= sequence)
            .UnionBy(kept, t => t.Id)
            .ToList();
        foreach (var task in own.Where(t => t.Status?.State is TaskState.Failed or TaskState.Rejected).OrderBy(t => t.Status.Timestamp?.ToDateTime()))
        {
            First ??= task;
            _failed.TryAdd(task.Id, task);
        }

        // A slot whose task runs has got over its earlier failures.
        var running = own.Where(t => t.Status?.State == TaskState.Running).Select(t => (t.Slot, t.Slot == 0 ? t.NodeId : "")).ToHashSet();
        var slots = _failed.Values.GroupBy(t => (t.Slot, t.Slot == 0 ? t.NodeId : "")).ToList();
        return slots.Any(s => !running.Contains(s.Key) && s.Count(t => t.Status.State == TaskState.Rejected) >= MaxRejections) ? "its tasks cannot start"
            : slots.Any(s => s.Count() >= MaxFailures) ? string.Create(CultureInfo.InvariantCulture, $"its tasks have failed {MaxFailures} times")
            : IsQuiet(service, own) ? "its tasks are not restarted"
            : null;
    }

    // Every task of a slot has ended, and the time for the next one is over.
    private bool IsQuiet(Service service, List<SwarmTask> tasks)
    {
        var isQuiet = tasks.Where(t => t.DesiredState != TaskState.Remove && (t.Slot > 0 || _failed.Count > 0)).GroupBy(t => (t.Slot, t.Slot == 0 ? t.NodeId : ""))
            .Any(s => s.All(t => t.Status?.State > TaskState.Running) && s.MaxBy(t => t.Meta?.CreatedAt)!.Status.State != TaskState.Complete);
        _quietSince = isQuiet ? _quietSince ?? time.GetTimestamp() : null;
        var timeout = service.Spec.Task.Restart is { Condition: RestartPolicy.Types.RestartCondition.None } && _failed.Count > 0 ? ReplacementTimeout
            : (service.Spec.Task.Restart?.Delay?.ToTimeSpan() ?? DefaultRestart) + RestartTimeout;
        return _quietSince is { } since && time.GetElapsedTime(since) > timeout;
    }
}
