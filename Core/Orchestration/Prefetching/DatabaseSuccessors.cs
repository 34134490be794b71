using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Orchestration;

/// <summary>The managers' part in keeping a server whose successor could not open its data (UPD-30).</summary>
internal static class DatabaseSuccessors
{
    /// <summary>Whether the task's node has to see the new spec, even if the update needs no pull.</summary>
    public static bool NeedsCheck(Workspace work, SwarmTask task)
    {
        var next = work.Service.Spec.Task;
        if (task.Spec.Container is not { Mounts.Count: > 0 } running || next?.Container is not { } container)
        {
            return false;
        }

        var postgres = DatabaseKind.Postgres;
        var isServer = work.Progress.Databases.Count > 0 || DatabaseSpecs.KindOf(running) == postgres;
        var mayDiffer = running.Image != container.Image
            || ImageReference.TryParse(container.Image)?.IsPinned != true
            || !running.Mounts.Equals(container.Mounts)
            || DatabaseSpecs.DataOf(running, postgres) != DatabaseSpecs.DataOf(container, postgres);
        return isServer && mayDiffer && NodeCapabilities.DatabaseUpgrades.IsSupportedBy(work.NodeOf(task));
    }

    /// <summary>The latest spec that leaves the task as it is; null if none is kept.</summary>
    public static RollbackTarget? SpecOf(Workspace work, SwarmTask task)
    {
        var service = work.Service;
        var earlier = work.Progress.Revisions.Select(r => new RollbackTarget(r.Spec, r.SpecVersion));
        var found = earlier.Append(new RollbackTarget(service.PreviousSpec, service.PreviousSpecVersion))
            .LastOrDefault(target => target.Spec is not null && !IsDirtyUnder(target));
        return found is null ? null : found with { Spec = RollbackTarget.AtScaleOf(service.Spec, found.Spec) };

        bool IsDirtyUnder(RollbackTarget target) =>
            new DirtyCheck(new Service { Spec = target.Spec, SpecVersion = target.Version })
                .IsDirty(task, work.NodeOf(task));
    }
}
