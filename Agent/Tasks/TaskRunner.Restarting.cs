using SwarmOrleans.Agent.Guarding;
using SwarmOrleans.Agent.Restarting;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent;

// A task that restarts in place. Its supervisor takes the place of the controller's start and wait.
internal sealed partial class TaskRunner : ISupervisedTask
{
    private const int MaxWarnings = 10;

    // Followers of its log get this long to read the rest.
    private static readonly TimeSpan LogDrainTime = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _retired = new();
    private volatile ContainerSupervisor? _supervisor;
    private volatile bool _hasSuccessor;

    /// <summary>This node has a newer task of the same slot.</summary>
    public void NoteSuccessor()
    {
        _hasSuccessor = true;
        _changed.TrySetResult();
    }

    void ISupervisedTask.Report(ContainerStatus container, PortStatus? ports, GuardDecision guard, string error)
    {
        lock (_reporting)
        {
            var isWaiting = guard.WaitReason.Length > 0;
            var status = new SwarmTaskStatus(Status)
            {
                Container = container,
                PortStatus = ports ?? Status.PortStatus,
                Err = isWaiting ? guard.WaitReason : error,
                WaitsForVolume = isWaiting && StartGuard.Guards(_expanded!),
            };
            foreach (var warning in guard.Warnings.Concat(Warnings).Except(Status.Warnings))
            {
                // The task may live for years, and each start may find another container on its volume.
                if (status.Warnings.Count == MaxWarnings)
                {
                    status.Warnings.RemoveAt(0);
                }

                status.Warnings.Add(warning);
            }

            PublishChange(status);
        }
    }

    // Waits for a change, or until the container of a replaced task is due for removal.
    private async Task IdleAsync()
    {
        var remaining = ContainerRetention.Remaining(_task.Spec, _status, _hasSuccessor, _time.GetUtcNow());
        if (remaining is null || _retired.IsCancellationRequested)
        {
            await ChangedAsync();
            return;
        }

        try
        {
            await SaveLogAsync(_stop.Token);
            if (remaining > TimeSpan.Zero)
            {
                await _changed.Task.WithinAsync(remaining.Value, _time, _stop.Token);
                return;
            }

            await _controller!.RemoveAsync(_stop.Token);
            await _time.DelayAsync(LogDrainTime, _stop.Token);
            _retired.Cancel();
        }
        catch (TaskException)
        {
            await PauseAsync(MaxBackoffFactor);
        }
        catch (OperationCanceledException)
        {
            // The agent stops, or the task is removed.
        }
    }

    private ContainerSupervisor? CreateSupervisor(SwarmTask task, ITaskController controller)
    {
        var restartsInPlace = task.JobIteration is null && task.Spec.RestartsInPlace();
        if (!restartsInPlace || controller.Restartable is not { } container)
        {
            return null;
        }

        return new ContainerSupervisor(this, controller, container, Guard?.ForRestarts(task), _ports, _time);
    }
}
