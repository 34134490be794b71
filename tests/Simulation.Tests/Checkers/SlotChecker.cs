using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Simulation.Checkers;

/// <summary>
/// In services that stop a task before they start its successor, none is allowed to run beside another of its slot that still runs on a node that can be heard
/// of (UPD-7, RST-4). A predecessor that does not stop is given up after <see cref="WaitTimeout"/> of true time, whatever the managers' clocks say.
/// </summary>
internal sealed class SlotChecker : IChecker
{
    /// <summary>What a predecessor is promised at least.</summary>
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(55);

    private readonly Dictionary<string, TimeSpan> _stoppedAt = [];

    public void Look(ClusterState state, SwarmTask? old, SwarmTask? now)
    {
        if (now is null)
        {
            _stoppedAt.Remove(old!.Id);
            return;
        }

        if (now.DesiredState > TaskState.Complete)
        {
            _stoppedAt.TryAdd(now.Id, state.Elapsed);
            return;
        }

        if (MayRun(now) && (old is null || !MayRun(old)) && state.Services.TryGetValue(now.ServiceId, out var service) && IsStopFirst(service)
            && state.BesideInSlot(now).FirstOrDefault(t => IsInTheWay(state, now, t)) is { } other)
        {
            throw new ViolationException(
                nameof(SlotChecker),
                $"task {now.Id} may run in slot {now.Slot} of {service.Spec.Annotations.Name} while {other.Id} there is {other.Status.State} on {other.NodeId} and wanted {other.DesiredState}");
        }
    }

    private static bool MayRun(SwarmTask task) => task.DesiredState is TaskState.Running or TaskState.Complete;

    private static bool IsStopFirst(Service service) => service.Spec.Update?.Order != UpdateConfig.Types.UpdateOrder.StartFirst;

    // What never got a node does not run.
    private bool IsInTheWay(ClusterState state, SwarmTask task, SwarmTask other) =>
        Equals(other.JobIteration, task.JobIteration) && other.Status.State is >= TaskState.Assigned and <= TaskState.Running && !state.IsDown(other.NodeId)
        && !(_stoppedAt.TryGetValue(other.Id, out var at) && state.Elapsed - at >= WaitTimeout);
}
