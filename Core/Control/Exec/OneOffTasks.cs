using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Specs;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Exec;

/// <summary>Stores one-off tasks and follows them. The manager that creates one removes it; if that manager is lost, the leader does.</summary>
public sealed class OneOffTasks(ISwarmStore store, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan PlacementTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Stores a planned task.</summary>
    /// <exception cref="UseCaseException">The task's node lacks support, or the commit failed.</exception>
    public async Task CreateAsync(SwarmTask task)
    {
        var view = store.Current;
        if (task.NodeId.Length > 0)
        {
            ExecTargets.RequireSupport(view, task.NodeId);
        }

        (task.Spec.OneOff.ManagerId, task.Spec.OneOff.ManagerBootId) = (store.ManagerId, store.BootId);
        task.Status = new SwarmTaskStatus { State = TaskState.New, Message = "created", Timestamp = Timestamp.FromDateTimeOffset(time.GetUtcNow()) };

        var transaction = new StoreTransaction().Create(task);
        if (task.Spec.OneOff.ServiceId is { Length: > 0 } serviceId)
        {
            transaction.RequireExists<Service>(serviceId);
        }

        ServiceReferences.Require(transaction, view, new ServiceSpec { Task = task.Spec });

        // A cancelled commit could be applied after the cleanup.
        await store.OrThrowAsync(transaction, CancellationToken.None);
    }

    /// <summary>
    /// Waits until the node of a READY task has reported its volumes. A one-off task makes no claim, so that is how a
    /// deployment right after it finds a new one.
    /// </summary>
    /// <returns>The volumes that the node has not reported in time.</returns>
    public async Task<IReadOnlyList<string>> WaitForVolumesAsync(SwarmTask task, CancellationToken cancellationToken)
    {
        var began = time.GetTimestamp();
        var node = store.Current.Find<Node>(task.NodeId);
        var unknown = LocalMounts.SourcesOf(task, node).Where(LocalMounts.IsVolumeName).ToList();
        while (true)
        {
            unknown.RemoveAll(volume => store.Current.LocalVolumes.Copy(task.NodeId, volume) is not null);
            if (unknown.Count == 0 || time.GetElapsedTime(began) > ReportTimeout)
            {
                return unknown;
            }

            await time.DelayAsync(PollInterval, cancellationToken);
        }
    }

    /// <summary>Waits until the task is READY, and reports each reason for a delay. An image pull has no timeout.</summary>
    /// <exception cref="UseCaseException">It cannot be placed or prepared.</exception>
    public async Task<SwarmTask> WaitUntilReadyAsync(string id, Func<string, Task> warn, CancellationToken cancellationToken)
    {
        var (began, reported) = (time.GetTimestamp(), "");
        while (store.Current is var view && view.Find<SwarmTask>(id) is { DesiredState: TaskState.Ready } task)
        {
            if (task.HasEnded() || (task.Observed() < TaskState.Assigned && time.GetElapsedTime(began) > PlacementTimeout))
            {
                throw UseCaseException.Precondition($"cannot start the task: {(task.Status.Err.Length > 0 ? task.Status.Err : task.Status.Message)}");
            }

            if (task.Observed() == TaskState.Ready)
            {
                return task;
            }

            if (task.NodeId.Length > 0)
            {
                ExecTargets.RequireSupport(view, task.NodeId);
            }

            if (task.Status.Err.Length > 0 && task.Status.Err != reported)
            {
                await warn($"the task is waiting: {reported = task.Status.Err}");
            }

            await time.DelayAsync(PollInterval, cancellationToken);
        }

        throw UseCaseException.Precondition("the task was removed before it started");
    }

    /// <summary>Runs until cancelled, or throws once the service is removed. An empty id stands for none.</summary>
    public async Task WatchServiceAsync(string serviceId, CancellationToken cancellationToken)
    {
        while (serviceId is "" || store.Current.Find<Service>(serviceId) is { PendingDelete: false })
        {
            await time.DelayAsync(TimeSpan.FromMilliseconds(200), cancellationToken);
        }

        throw UseCaseException.Precondition("the service was removed");
    }

    /// <summary>Raises the desired state, if the task exists. Retries through elections and a lost quorum.</summary>
    public async Task AdvanceAsync(string id, TaskState desired, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                if ((await store.ViewAsync(cancellationToken)).Find<SwarmTask>(id) is not { } task || task.DesiredState >= desired
                    || await store.TryAsync(new StoreTransaction().Update(new SwarmTask(task) { DesiredState = desired }), cancellationToken) is null)
                {
                    return;
                }
            }
            catch (UseCaseException)
            {
                await time.DelayAsync(TimeSpan.FromSeconds(1), cancellationToken);
            }
        }
    }
}
