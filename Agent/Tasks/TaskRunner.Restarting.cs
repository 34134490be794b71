using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Guarding;
using SwarmOrleans.Agent.Restarting;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent;

// A task that restarts in place. Its supervisor takes the place of the controller's start and wait.
internal sealed partial class TaskRunner : ISupervisedTask
{
    private const int MaxWarnings = 10;

    private volatile ContainerSupervisor? _supervisor;

    void ISupervisedTask.Report(ContainerStatus container, PortStatus? ports, GuardDecision guard)
    {
        var isWaiting = guard.WaitReason.Length > 0;
        var status = new SwarmTaskStatus(Status)
        {
            Container = container,
            PortStatus = ports ?? Status.PortStatus,
            Err = isWaiting ? guard.WaitReason : RestartRules.ErrorOf(container),
            WaitsForVolume = isWaiting && StartGuard.Guards(_expanded!),
        };
        foreach (var warning in guard.Warnings.Concat(_controller!.Warnings).Except(Status.Warnings))
        {
            // The task may live for years, and each start may find another container on its volume.
            if (status.Warnings.Count == MaxWarnings)
            {
                status.Warnings.RemoveAt(0);
            }

            status.Warnings.Add(warning);
        }

        if (status.Equals(Status))
        {
            return;
        }

        status.Timestamp = Timestamp.FromDateTimeOffset(_time.GetUtcNow());
        Volatile.Write(ref _status, status);
        _report(_task.Id, status);
    }

    private ContainerSupervisor? CreateSupervisor(SwarmTask task, ITaskController controller)
    {
        if (task.JobIteration is not null || !task.Spec.RestartsInPlace() || controller.Restartable is not { } container)
        {
            return null;
        }

        return new ContainerSupervisor(this, controller, container, Guard?.ForRestarts(task), _time);
    }
}
