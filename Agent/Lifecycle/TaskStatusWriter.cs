using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Lifecycle;

/// <summary>
/// The only writer of one task's status. Apart from <see cref="Report"/>, it reports only news: a task can wait for
/// days, and each report is a write to the Raft log.
/// </summary>
/// <param name="first">The stored status.</param>
/// <param name="publish">Gets each new status, in order.</param>
/// <param name="time">Clock.</param>
internal sealed class TaskStatusWriter(SwarmTaskStatus first, Action<SwarmTaskStatus> publish, TimeProvider time)
{
    private const int MaxWarnings = 10;

    // The port monitor and the prefetcher report while a step runs.
    private readonly Lock _lock = new();
    private volatile SwarmTaskStatus _status = first;
    private ITaskController? _controller;
    private PortMonitor? _ports;
    private FirstReadiness? _first;
    private bool _isListedAsRunning;

    public SwarmTaskStatus Current => _status;

    /// <summary>The next report has it.</summary>
    public DataCheck? DataCheck { get; set; } = first.DataCheck;

    /// <summary>As <see cref="Current"/>, but it waits until that has been published.</summary>
    public SwarmTaskStatus Published
    {
        get
        {
            lock (_lock)
            {
                return _status;
            }
        }
    }

    private IEnumerable<string> Warnings
    {
        get
        {
            var warnings = _controller?.Warnings ?? [];
            return warnings.Append(_ports?.Warning).Append(_first?.Warning).OfType<string>();
        }
    }

    /// <summary>From now on, reports have their warnings, the health check's output and the closed ports.</summary>
    public void TakeNotesFrom(ITaskController controller, PortMonitor? ports, FirstReadiness? readiness)
    {
        _controller = controller;
        _ports = ports;
        _first = readiness;
    }

    /// <summary>
    /// The managers have the task as RUNNING. A power cut can take that state from the task database, and they would
    /// ignore each report with an earlier one, and so count a container as ready that never becomes healthy again.
    /// </summary>
    public void NoteListedAsRunning()
    {
        lock (_lock)
        {
            _isListedAsRunning = true;
            if (IsBehindManagers(_status))
            {
                Publish(_status.Clone());
            }
        }
    }

    /// <summary>The result of a step. Without a container or ports, the present ones stay.</summary>
    public void Report(
        TaskState state,
        string message,
        string error,
        ContainerStatus? container,
        PortStatus? ports = null,
        StatusCause cause = StatusCause.Executor)
    {
        lock (_lock)
        {
            if (container is { Lifecycle: null } && _status.Container?.Lifecycle is { } lifecycle)
            {
                container.Lifecycle = lifecycle;
            }

            var status = new SwarmTaskStatus
            {
                State = state,
                Message = message,
                Err = error,
                Cause = state > TaskState.Running && error.Length > 0 ? cause : StatusCause.Unspecified,
                Container = container ?? _status.Container,

                // What has ended publishes nothing any more.
                PortStatus = state > TaskState.Running ? null : ports ?? _status.PortStatus,
                Timestamp = Timestamp.FromDateTimeOffset(time.GetUtcNow()),
                PrefetchedFor = _status.PrefetchedFor,
                PrefetchError = _status.PrefetchError,
                RefusesSuccessor = _status.RefusesSuccessor,
                Warnings = { _status.Warnings.Union(Warnings) },
            };
            AddNotes(status);
            Publish(status);
        }
    }

    /// <summary>A step has failed, and is tried again.</summary>
    public void ReportObstacle(string error)
    {
        if (_status.Err != error)
        {
            Report(_status.State, _status.Message, error, _status.Container);
        }
    }

    /// <summary>A decision for a task without a lifecycle. An admission leaves the error of a failed step.</summary>
    public void ReportGuard(GuardDecision decision)
    {
        lock (_lock)
        {
            var status = WithDecision(decision, _status.WaitsForVolume ? "" : _status.Err);
            if (!status.Equals(_status))
            {
                Publish(status);
            }
        }
    }

    /// <summary>A container that restarts in place, with the decision about its last or next start.</summary>
    public void ReportContainer(ContainerStatus container, PortStatus? ports, GuardDecision decision, string error)
    {
        lock (_lock)
        {
            var status = WithDecision(decision, error);
            status.Container = container;
            status.PortStatus = ports ?? _status.PortStatus;
            status.Warnings.AddRange([.. Warnings.Except(status.Warnings)]);

            // The task may live for years, and each start may find another container on its volume.
            while (status.Warnings.Count > Math.Max(MaxWarnings, _status.Warnings.Count))
            {
                status.Warnings.RemoveAt(0);
            }

            PublishNews(status);
        }
    }

    /// <summary>The closed ports may have changed.</summary>
    public void ReportNotes()
    {
        lock (_lock)
        {
            PublishNews(_status.Clone());
        }
    }

    public void ReportPrefetch(ImagePrefetch request, string error, SuccessorRefusal? refusal)
    {
        lock (_lock)
        {
            Publish(new SwarmTaskStatus(_status)
            {
                PrefetchedFor = request.RequestedAt,
                PrefetchError = error,
                RefusesSuccessor = refusal is not null,
            });
        }
    }

    private SwarmTaskStatus WithDecision(GuardDecision decision, string error) => new(_status)
    {
        Err = decision.Waits ? decision.WaitReason : error,
        WaitsForVolume = decision.Waits && decision.IsAboutVolumes,
        Warnings = { decision.Warnings.Except(_status.Warnings) },
    };

    private void AddNotes(SwarmTaskStatus status)
    {
        StatusNotes.SetClosedPorts(_status, status, _ports?.Closed ?? _first?.Obstacle);
        StatusNotes.SetListened(_status, status, _first?.HasPassed == true);
        StatusNotes.SetHealthOutput(_status, status, _controller?.HealthOutput ?? "");
        StatusNotes.SetNestedVolumes(_status, status, _controller?.NestedVolumes);
        StatusNotes.SetUnmountedVolumes(_status, status, _controller?.UnmountedVolumes);
        StatusNotes.SetServerVersion(_status, status, _controller?.ServerVersion);
        status.DataCheck = DataCheck;
    }

    private void PublishNews(SwarmTaskStatus status)
    {
        AddNotes(status);
        if (!status.Equals(_status))
        {
            status.Timestamp = Timestamp.FromDateTimeOffset(time.GetUtcNow());
            Publish(status);
        }
    }

    // Only a lifecycle can say that a RUNNING task is not ready.
    private bool IsBehindManagers(SwarmTaskStatus status) =>
        _isListedAsRunning && status is { State: TaskState.Starting, Container.Lifecycle: not null };

    private void Publish(SwarmTaskStatus status)
    {
        if (IsBehindManagers(status))
        {
            status.State = TaskState.Running;
        }

        _status = status;
        publish(status);
    }
}
