using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Slot = SwarmOrleans.Contracts.UpdateRun.Types.Slot;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>
/// Gives up a default start-first order for a slot whose new task has no room (REL-8). The old task stops only if the
/// new one fits in its place, so a spec that no node can run takes nothing down.
/// </summary>
internal static class StopFirstFallback
{
    public const string Warning = "there is no room for a second task, so the update falls back to stop-first";

    /// <summary>The time that the scheduler gets for a new task.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    public static bool Applies(Workspace work, Slot slot, SlotKey key)
    {
        if (!NeedsRoom(work) || slot.StartedAt is null || OverlapStep.NextWithoutNode(work, key) is not { } next)
        {
            return false;
        }

        var old = Array.Find(work.InSlot(key), task => task.Id != next.Id && task.IsWanted() && task.NodeId.Length > 0);
        if (old is null || !FitsInPlaceOf(work, old))
        {
            return false;
        }

        var isRefused = next.Status.Err.Length > 0 && work.Now >= slot.StartedAt.ToDateTimeOffset() + Patience;

        // The old task of the previous slot is about to free its room.
        if (isRefused && !work.Tasks.Any(task => IsStopping(work, task)))
        {
            return true;
        }

        work.Wake(work.Now + Patience);
        return false;
    }

    /// <summary>An old task can keep its successor off its node.</summary>
    public static bool NeedsRoom(Workspace work) => NeedsRoom(work.Service.Spec.Task);

    public static bool NeedsRoom(TaskSpec spec) =>
        spec.Resources?.Reservations?.CalculateSize() > 0 || spec.Placement?.MaxReplicas > 0;

    public static bool IsStopping(Workspace work, SwarmTask task) =>
        !task.IsWanted() && !task.IsSpent() && !TaskFacts.HasLostItsTasks(work.NodeOf(task));

    private static bool FitsInPlaceOf(Workspace work, SwarmTask old)
    {
        var fit = new NodeFit(work);
        if (work.NodeOf(old) is not { } node || !TaskFacts.IsOpen(node))
        {
            return false;
        }

        var spec = work.Service.Spec.Task;
        var others = work.TasksOnNode(node.Id).Where(task => task.Id != old.Id && task.IsWanted() && !task.HasEnded());
        var staying = others.ToList();
        var limit = spec.Placement?.MaxReplicas ?? 0;
        var isFull = limit > 0 && (ulong)staying.Count(task => task.ServiceId == old.ServiceId) >= limit;
        return !isFull && fit.MatchesPlacement(node) && fit.IsEquipped(node) && HasResources(node, spec, old, staying);
    }

    private static bool HasResources(Node node, TaskSpec spec, SwarmTask old, List<SwarmTask> staying)
    {
        var total = node.Description?.Resources ?? new Resources();
        var wanted = ReservationOf(spec);
        var taken = staying.ConvertAll(task => ReservationOf(task.Spec));
        var hasCpus = wanted.NanoCpus == 0 || taken.Sum(r => r.NanoCpus) + wanted.NanoCpus <= total.NanoCpus;
        var hasMemory = wanted.MemoryBytes == 0
            || taken.Sum(r => r.MemoryBytes) + wanted.MemoryBytes <= total.MemoryBytes;
        return hasCpus && hasMemory && wanted.Generic.All(ReservationOf(old.Spec).Generic.Contains);
    }

    private static Resources ReservationOf(TaskSpec? spec) => spec?.Resources?.Reservations ?? new Resources();
}
