using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Ends a standby: it serves again after a rollback, and otherwise stops (REL-16).</summary>
internal static class StandbyStep
{
    // No event tells a service that a task of another one lacks room.
    private static readonly TimeSpan RoomRecheck = TimeSpan.FromSeconds(3);

    public static void Run(Workspace work)
    {
        if (work.Standbys.Count == 0)
        {
            return;
        }

        Reinstate(work);
        foreach (var standby in work.Standbys.ToList())
        {
            if (ReasonToStop(work, standby) is { } reason)
            {
                work.Stop(work.Recall(standby), TaskState.Shutdown, reason);
            }
        }
    }

    /// <summary>Recalls a standby whose spec is the service's again, unless that waits for a dependency.</summary>
    public static void Reinstate(Workspace work)
    {
        if (work.Standbys.Count == 0 || work.Service is not { PendingDelete: false, DependencyWait: null })
        {
            return;
        }

        foreach (var standby in work.Standbys.Where(task => IsUsable(work, task) && !work.IsDirty(task)).ToList())
        {
            work.Notes.Add("the standby task serves again");
            work.Recall(standby).AwaitsTest = TestGate.Applies(work);
        }
    }

    private static bool IsUsable(Workspace work, SwarmTask task) =>
        task.DesiredState == TaskState.Running && task.IsServing() && !TaskFacts.IsInvalid(work.NodeOf(task));

    // Null while it stays.
    private static string? ReasonToStop(Workspace work, SwarmTask standby)
    {
        var service = work.Service;
        if (service is not { PendingDelete: false } || !Standbys.IsOfBaseline(service, standby))
        {
            return "its successors no longer need a standby";
        }

        if (!IsUsable(work, standby))
        {
            return "the standby cannot serve any more";
        }

        var isHeld = Holds.Of(service).AgainstCreation() is not null;
        if (service.IsStopped() || isHeld || service.Spec.Replicated is { Replicas: 0 })
        {
            return "its service is stopped";
        }

        return HoldsNeededRoom(work, standby) ? "a task of the release needs the room of the standby" : null;
    }

    private static bool HoldsNeededRoom(Workspace work, SwarmTask standby)
    {
        var reserves = standby.Spec.Resources?.Reservations?.CalculateSize() > 0;
        if (!reserves && !StopFirstFallback.NeedsRoom(work))
        {
            return false;
        }

        work.Wake(work.Now + RoomRecheck);
        var others = reserves ? work.FindRelease()?.Services ?? [] : [];
        return others.SelectMany(entry => work.TasksOfService(entry.ServiceId))
            .Concat(work.Tasks)
            .Any(task => task.IsWanted() && task.NodeId.Length == 0 && task.Cause() == StatusCause.NoSuitableNode);
    }
}
