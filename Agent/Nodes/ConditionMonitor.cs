using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;
using Type = SwarmOrleans.Contracts.NodeCondition.Types.Type;

namespace SwarmOrleans.Agent.Nodes;

/// <summary>Keeps the node's conditions current, for its heartbeats.</summary>
public sealed partial class ConditionMonitor
{
    // Longer than an ordinary restart of an engine, after which its tasks recover where they are.
    private const int SamplesUntilLost = 6;

    // Longer than it takes to find an engine unresponsive.
    private const int SamplesUntilHidden = 12;

    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);

    private readonly IEngineHealth? _engine;
    private readonly IReadOnlyList<WatchedDirectory> _directories;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly PressureTracker _tracker = new();
    private readonly Lock _lock = new();
    private bool _hasAdopted;
    private volatile WatchedDirectory[] _watched = [];
    private int _samplesWithoutContainers;
    private bool _hasSeenContainers;
    private int _samplesWithHiddenContainers;

    /// <param name="engine">Null on a node without one.</param>
    /// <param name="directories">The node's own directories.</param>
    /// <param name="time">Clock.</param>
    /// <param name="logger">Told when a condition starts or ends.</param>
    public ConditionMonitor(
        IEngineHealth? engine, IReadOnlyList<WatchedDirectory> directories, TimeProvider time, ILogger logger)
    {
        _engine = engine;
        _directories = directories;
        _time = time;
        _logger = logger;
    }

    internal HostSampler Sampler { get; init; } = new(ProcFile.Read, FileSystemUsage.Of);

    /// <summary>Null while the engine responds.</summary>
    internal NodeCondition? OfEngine()
    {
        if (_engine?.Fault is not { } fault)
        {
            return null;
        }

        var isExhausted = Volatile.Read(ref _samplesWithoutContainers) >= SamplesUntilLost;
        var state = isExhausted ? "is unresponsive, and its containers have stopped" : "is unresponsive";
        var isStopped = _engine.IsStopped;
        return new NodeCondition
        {
            Type = Type.EngineUnresponsive,
            IsExhausted = isExhausted,
            IsStopped = isStopped,
            Message = isStopped ? "Docker is stopped, and swarmd does not start it" : $"the engine {state}: {fault}",
        };
    }

    /// <summary>Its usage in thousandths; null if no disk can be measured.</summary>
    internal int? MeasureFullestDisk() => _watched
        .Select(directory => FileSystemUsage.Of(directory.Path))
        .Where(disk => disk?.TotalBytes > 0)
        .Max(disk => (int?)(1000 - (1000.0 * disk!.FreeBytes / disk.TotalBytes)));

    internal NodeConditionReport Report()
    {
        var report = new NodeConditionReport();
        if (OfEngine() is { } engine)
        {
            report.Conditions.Add(engine);
        }

        lock (_lock)
        {
            report.Conditions.AddRange(_tracker.Conditions);
        }

        return report;
    }

    /// <summary>Continues, once, what the managers have stored, so that a restart of the agent ends nothing.</summary>
    internal void Adopt(NodeStatus? stored)
    {
        lock (_lock)
        {
            if (_hasAdopted || stored is null)
            {
                return;
            }

            _hasAdopted = true;
            foreach (var condition in stored.Conditions)
            {
                if (condition.Type != Type.EngineUnresponsive)
                {
                    _tracker.Adopt(condition);
                }
                else if (condition.IsExhausted)
                {
                    _samplesWithoutContainers = SamplesUntilLost;
                }
            }
        }
    }

    /// <summary>Samples until cancelled.</summary>
    internal async Task RunAsync(
        Func<IReadOnlyList<(SwarmTask Task, SwarmTaskStatus Status)>> tasks, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(Interval, _time, cancellationToken);
            SampleContainers(tasks);
            var ofEngine = _engine is null ? [] : await _engine.FindDirectoriesAsync(cancellationToken);
            _watched = [.. ofEngine, .. _directories];
            var readings = Sampler.Sample(_watched);

            // BuildKit's cache is beside the images, whose directory comes last.
            var disk = readings.FindLastIndex(
                reading => reading.Type == Type.DiskPressure && ofEngine.Any(own => own.Subject == reading.Subject));
            if (disk >= 0 && readings[disk].Judge(Pressure.Low) != Pressure.None)
            {
                var bytes = await _engine!.MeasureBuildCacheAsync(cancellationToken);
                readings[disk] = readings[disk] with { BuildCache = bytes };
            }

            Track(readings);
        }
    }

    private void SampleContainers(Func<IReadOnlyList<(SwarmTask Task, SwarmTaskStatus Status)>> tasks)
    {
        if (_engine?.Fault is null)
        {
            Volatile.Write(ref _samplesWithoutContainers, 0);
            SampleVisibility(tasks);
            return;
        }

        var areHidden = !_hasSeenContainers && _samplesWithHiddenContainers >= SamplesUntilHidden;
        if (areHidden || Volatile.Read(ref _samplesWithoutContainers) >= SamplesUntilLost)
        {
            return;
        }

        // A task that an earlier release has prepared may have no container ID yet, and cannot be looked for.
        var ids = tasks()
            .Where(task => task.Status.State is TaskState.Starting or TaskState.Running)
            .Select(task => task.Status.Container?.ContainerId ?? "")
            .ToList();
        var haveStopped = ids.Count > 0 && !ids.Contains("") && _engine.HaveStopped(ids);
        Volatile.Write(ref _samplesWithoutContainers, haveStopped ? _samplesWithoutContainers + 1 : 0);
    }

    // A local socket can lead to an engine in a virtual machine, as with Docker Desktop.
    private void SampleVisibility(Func<IReadOnlyList<(SwarmTask Task, SwarmTaskStatus Status)>> tasks)
    {
        if (_engine is null || _hasSeenContainers)
        {
            return;
        }

        var ids = tasks()
            .Where(task => task.Status is { State: TaskState.Running, Container.Pid: > 0 })
            .Select(task => task.Status.Container.ContainerId)
            .ToList();
        if (ids.Count > 0)
        {
            _hasSeenContainers = !_engine.HaveStopped(ids);
            _samplesWithHiddenContainers++;
        }
    }

    private void Track(List<Reading> readings)
    {
        List<NodeCondition> before;
        List<NodeCondition> after;
        lock (_lock)
        {
            before = [.. _tracker.Conditions];
            _tracker.Add(readings);
            after = [.. _tracker.Conditions];
        }

        foreach (var condition in after.Except(before))
        {
            LogCondition(condition.Type, condition.Message);
        }

        foreach (var condition in before.ExceptBy(after.Select(c => (c.Type, c.Subject)), c => (c.Type, c.Subject)))
        {
            LogEnded(condition.Type, condition.Message);
        }
    }

    [LoggerMessage(6802, LogLevel.Warning, "node condition {Condition}: {Detail}")]
    private partial void LogCondition(Type condition, string detail);

    [LoggerMessage(6803, LogLevel.Information, "node condition {Condition} has ended; it was: {Detail}")]
    private partial void LogEnded(Type condition, string detail);
}
