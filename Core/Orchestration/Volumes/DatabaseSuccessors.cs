using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Volumes;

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
        return isServer && mayDiffer && work.NodeOf(task).RunsSwarmd();
    }
}
