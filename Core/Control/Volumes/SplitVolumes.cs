using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>
/// Refuses a change after which a task would need volumes from several nodes. The scheduler would find that out only
/// when the old task has stopped. A slot that is split already may change freely, so that it can be repaired. Pure.
/// </summary>
internal static class SplitVolumes
{
    private const int MaxSlots = 100;

    /// <param name="view">The state before the change.</param>
    /// <param name="services">The services that one transaction writes.</param>
    /// <exception cref="UseCaseException">A slot's volumes would be on several nodes.</exception>
    public static void Require(StoreView view, params IReadOnlyList<Service> services)
    {
        var changed = services.Where(service => MaySplit(view, service)).ToList();
        if (changed.Count == 0)
        {
            return;
        }

        var table = new ClaimTable();
        var open = changed.SelectMany(service => SlotsOf(view, service)).ToList();
        var volumes = open.SelectMany(slot => slot.Demand.Volumes.Concat(slot.Before?.Volumes ?? []));
        foreach (var volume in volumes.Select(v => v.Name).Distinct())
        {
            var claims = view.LocalVolumes.ClaimsOf(volume);
            foreach (var row in claims.Concat<IStoreObject>(view.LocalVolumes.CopiesOf(volume)))
            {
                table.Apply(null, row);
            }
        }

        open.RemoveAll(slot => WasSplit(slot, table));

        // A slot with data decides where its new volumes go, which in turn decides for the slots that share them.
        int remaining;
        do
        {
            remaining = open.Count;
            open.RemoveAll(slot => TryPlace(view, slot, table));
        }
        while (open.Count < remaining);
    }

    private static bool MaySplit(StoreView view, Service service)
    {
        var task = service.Spec.Task;
        var policy = VolumeDemand.PolicyOf(task, view.Cluster);
        var hasSeveral = task?.Container?.Mounts.Count(LocalMounts.IsLocal) > 1;
        if (!hasSeveral || policy == VolumeAffinity.None || service.IsPerNode())
        {
            return false;
        }

        var old = view.Find<Service>(service.Id)?.Spec.Task;
        return old?.Container is null
            || !old.Container.Mounts.Equals(task!.Container.Mounts)
            || VolumeDemand.PolicyOf(old, view.Cluster) != policy;
    }

    // A service without replicas is checked for one, since scaling it up is never refused.
    private static IEnumerable<Slot> SlotsOf(StoreView view, Service service)
    {
        var tasks = view.Tasks.OfService(service.Id)
            .Where(t => t.IsWanted() && !t.HasEnded() && !t.IsCanary()).ToList();
        var input = VolumeWarnings.InputOf(view).Without(tasks.Select(t => t.Id).ToHashSet());
        var nodes = new PredictedEligibility(service, input);
        var old = view.Find<Service>(service.Id) is { } stored ? new PredictedEligibility(stored, input) : null;
        var count = service.Spec.Replicated?.Replicas ?? service.Spec.ReplicatedJob?.TotalCompletions ?? 1;
        var unused = Enumerable.Range(service.IsJob() ? 0 : 1, MaxSlots).Select(number => (ulong)number);
        var numbers = tasks.Select(t => t.Slot).Order().Union(unused);
        foreach (var number in numbers.Take((int)Math.Clamp(count, 1, MaxSlots)))
        {
            var key = SlotKey.Numbered(number);
            var before = old is null ? null : VolumeDemand.Of(old.Sample(key), view.Cluster);
            yield return new Slot(VolumeDemand.Of(nodes.Sample(key), view.Cluster), before, nodes);
        }
    }

    // Under "prefer" a split slot runs. Under "require" it would stop.
    private static bool WasSplit(Slot slot, ClaimTable table)
    {
        if (slot.Before is not { Policy: not VolumeAffinity.None } before)
        {
            return false;
        }

        var becomesStrict = slot.Demand.Policy == VolumeAffinity.Require && before.Policy != VolumeAffinity.Require;
        var locations = LocationsOf(before, table, slot.Nodes);
        return !becomesStrict && locations.Count > 0 && CommonNodes(locations).Count == 0;
    }

    private static bool TryPlace(StoreView view, Slot slot, ClaimTable table)
    {
        var locations = LocationsOf(slot.Demand, table, slot.Nodes);
        if (locations.Count == 0)
        {
            return false;
        }

        var common = CommonNodes(locations);
        if (common.Count == 0)
        {
            throw UseCaseException.Precondition(SplitMessage.Of(view, slot.Demand, locations, slot.Nodes));
        }

        if (common is not [var nodeId])
        {
            return false;
        }

        foreach (var (volume, role) in slot.Demand.Volumes.Where(v => !locations.Exists(l => l.Volume == v.Name)))
        {
            table.Apply(null, slot.Demand.ClaimOn(nodeId, volume, role));
        }

        return true;
    }

    // Under "prefer", a volume with copies on several nodes is one of which each node has its own.
    private static List<VolumeLocation> LocationsOf(VolumeDemand demand, ClaimTable table, INodeEligibility nodes) =>
    [
        .. demand.Volumes
            .SelectMany(volume => VolumeLocation.Of(demand, volume.Name, volume.Role, table, nodes).Take(1))
            .Where(location => !demand.IsOptional(location.Volume, table.CopyAt(location)))
            .Where(location => demand.Policy == VolumeAffinity.Require || location.NodeIds.Count == 1),
    ];

    private static List<string> CommonNodes(List<VolumeLocation> locations) =>
        [.. locations[0].NodeIds.Where(id => locations.TrueForAll(l => l.NodeIds.Contains(id)))];

    private sealed record Slot(VolumeDemand Demand, VolumeDemand? Before, INodeEligibility Nodes);
}
