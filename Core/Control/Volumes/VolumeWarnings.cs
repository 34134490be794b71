using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;
using Availability = SwarmOrleans.Contracts.NodeSpec.Types.Availability;
using Order = SwarmOrleans.Contracts.UpdateConfig.Types.UpdateOrder;

namespace SwarmOrleans.Control.Volumes;

/// <summary>Predicts what a change does to local volumes, so that a command that does not wait can still say so. The view is the one before the change.</summary>
public static class VolumeWarnings
{
    private const int MaxSlots = 100;

    /// <summary>Warnings for a created or updated service.</summary>
    public static IReadOnlyList<string> OfService(StoreView view, Service service)
    {
        if (!LocalMounts.Any(service.Spec.Task) || VolumeDemand.PolicyOf(service.Spec.Task, view.Cluster) == VolumeAffinity.None)
        {
            return [];
        }

        var tasks = view.Tasks.OfService(service.Id).Where(t => t.IsWanted() && !t.HasEnded()).ToList();
        var dirty = new DirtyCheck(service);
        var kept = tasks.Where(t => t.NodeId.Length > 0 && !dirty.IsDirty(t, view.Find<Node>(t.NodeId))).Select(t => t.Slot).ToHashSet();
        var count = Math.Min(service.Spec.Replicated?.Replicas ?? service.Spec.ReplicatedJob?.TotalCompletions ?? 0, MaxSlots);
        var slots = tasks.Select(t => t.Slot).Order().Union(Enumerable.Range(service.IsJob() ? 0 : 1, MaxSlots).Select(i => (ulong)i)).Take((int)count).Except(kept);

        // Stop-first frees the old task's ports and reservations for the new one.
        var stopping = service.Spec.Update?.Order == Order.StartFirst ? [] : tasks.Where(t => !kept.Contains(t.Slot)).Select(t => t.Id).ToHashSet();

        // Admission has named the cause where the old task stays, and that need not be its data.
        var assessed = ServiceAssessments.InputOf(view, service, DateTimeOffset.UnixEpoch);
        var keepsOldTask = service.KeepsWorkingTasks
            && count == 1
            && !service.IsJob()
            && PlacementWaits.Predict(assessed, 1) is { IsTemporary: false };
        var predicted = Predict(view, service, keepsOldTask ? [] : slots, InputOf(view).Without(stopping));
        return [.. TwoWriters(service.Spec), .. CanaryWriters(service.Spec), .. predicted.Select(w => w.Text)];
    }

    /// <summary>Warnings for nodes that are updated together, such as drained ones.</summary>
    /// <param name="view">The state before the change.</param>
    /// <param name="nodes">The nodes after it, by id.</param>
    public static IReadOnlyList<VolumeWarning> OfNodes(StoreView view, IReadOnlyDictionary<string, Node> nodes)
    {
        var all = nodes.Keys.SelectMany(id => view.Tasks.OfNode(id)).ToList();
        var input = InputOf(view).Without(all.Select(task => task.Id).ToHashSet(), nodes);
        var groups = all.Where(task => task.IsWanted() && !task.HasEnded() && LocalMounts.Any(task.Spec))
            .GroupBy(task => (task.ServiceId, IsPaused: nodes[task.NodeId].Spec.Availability == Availability.Pause))
            .OrderBy(group => group.Key.ServiceId, StringComparer.Ordinal);
        var warnings = new List<VolumeWarning>();
        foreach (var tasks in groups)
        {
            if (view.Find<Service>(tasks.Key.ServiceId) is not { } service || service.IsPerNode())
            {
                continue;
            }

            var slots = tasks.Select(task => task.Slot).Distinct().Order().Take(MaxSlots);
            var predicted = Predict(view, service, slots, input);
            warnings.AddRange(tasks.Key.IsPaused ? predicted.Select(OfPause) : predicted);
        }

        return warnings;

        static VolumeWarning OfPause(VolumeWarning warning) =>
            new(warning.ServiceId, $"if it is replaced while the node is paused, {warning.Text}", LeavesData: false);
    }

    /// <summary>The data that a service's waiting tasks leave behind once they can start.</summary>
    internal static IEnumerable<VolumeWarning> OfStart(StoreView view, Service service, ExplainInput after)
    {
        if (!LocalMounts.Any(service.Spec.Task))
        {
            return [];
        }

        var waiting = view.Tasks.OfService(service.Id).Where(task => task.IsWanted() && task.NodeId.Length == 0);
        var slots = waiting.Select(task => task.Slot).Distinct().Order().Take(MaxSlots);
        return Predict(view, service, slots, after).Where(warning => warning.LeavesData);
    }

    /// <summary>The warnings of the dry run of a node's change, from the trial store before and after it.</summary>
    public static IEnumerable<string> OfPlan(StoreView before, StoreView after, Service service)
    {
        var left = after.LocalVolumes.ClaimsBy(service.Spec.Annotations.Name).Where(c => c.Warning.Length > 0 && before.Find<VolumeClaim>(c.Id)?.TaskId != c.TaskId);
        var waiting = after.Tasks.OfService(service.Id).Where(VolumeMessages.IsWaiting).Select(t => $"{LocalVolumeQueries.NameOf(t)} is {t.Status.Err}");
        var isPinned = VolumeDemand.PolicyOf(service.Spec.Task, after.Cluster) != VolumeAffinity.None;
        var later = OfStart(after, service, InputOf(after)).Select(warning => warning.Text);
        var ofSlots = left.Select(c => c.Warning).Concat(waiting).Concat(later);
        return ofSlots.Order(StringComparer.Ordinal).Take(MaxSlots)
            .Concat(isPinned ? TwoWriters(service.Spec) : [])
            .Concat(CanaryWriters(service.Spec));
    }

    internal static void Warn(Proposal proposal, Admitted admitted)
    {
        // The view still has the claims that this change moves to the successor of a removed node.
        var moved = admitted.Transaction.Objects.Select(write => write.Item).OfType<VolumeClaim>().ToList();
        var running = proposal.Services
            .Where(service => service.Next is { PendingDelete: false, SkippedRun: null })
            .Where(service => !moved.Exists(claim => claim.Service == service.Name));
        admitted.Warnings.AddRange(running.SelectMany(service => OfService(proposal.View, service.Next)).Distinct());
    }

    /// <summary>Whether the slot's next task would wait for a node that has its data, and not only briefly.</summary>
    internal static bool WaitsForData(StoreView view, Service service, ulong slot, ExplainInput input)
    {
        if (!LocalMounts.Any(service.Spec.Task))
        {
            return false;
        }

        var nodes = new PredictedEligibility(service, input);
        var demand = VolumeDemand.Of(nodes.Sample(SlotKey.Numbered(slot)), view.Cluster);
        var table = new ClaimTable();
        Load(table, view, demand.Volumes.Select(volume => volume.Name).Distinct());
        return AffinityRules.Decide(demand, table, nodes) is { WaitReason: not null, IsTemporary: false };
    }

    // Placement filters do not depend on the time.
    internal static ExplainInput InputOf(StoreView view) => ExplainInputs.Of(view, DateTimeOffset.UnixEpoch);

    private static IEnumerable<string> TwoWriters(ServiceSpec spec) =>
        from order in new[] { (Field: "update", spec.Update?.Order), (Field: "rollback", spec.Rollback?.Order) }
        where order.Order == Order.StartFirst
        from mount in spec.Task.Container?.Mounts ?? []
        where LocalMounts.IsLocal(mount) && !mount.Readonly
        select $"{order.Field}: start-first runs two writers on {VolumeNames.TitleOf(mount.Source)}, "
            + "which corrupts most databases; "
            + "use stop-first, which only the database servers that agents recognize get by themselves";

    private static IEnumerable<string> CanaryWriters(ServiceSpec spec) =>
        from mount in spec.Task.Container?.Mounts ?? []
        where spec.Update?.Canary is not null && LocalMounts.IsLocal(mount) && !mount.Readonly
        select $"update: a canary is an additional task, so it writes to {VolumeNames.TitleOf(mount.Source)} beside a replica, or to an empty copy; do not use it for a database";

    private static void Load(ClaimTable table, StoreView view, IEnumerable<string> volumes)
    {
        foreach (var name in volumes)
        {
            foreach (var row in view.LocalVolumes.ClaimsOf(name).Concat<IStoreObject>(view.LocalVolumes.CopiesOf(name)))
            {
                table.Apply(null, row);
            }
        }
    }

    private static List<VolumeWarning> Predict(
        StoreView view, Service service, IEnumerable<ulong> slots, ExplainInput input)
    {
        var nodes = new PredictedEligibility(service, input);
        var table = new ClaimTable();
        var loaded = new HashSet<string>();
        var warnings = new List<VolumeWarning>();
        foreach (var demand in slots.Select(slot => VolumeDemand.Of(nodes.Sample(SlotKey.Numbered(slot)), view.Cluster)))
        {
            Load(table, view, demand.Volumes.Select(v => v.Name).Where(loaded.Add));
            var decision = AffinityRules.Decide(demand, table, nodes);
            if (decision.WaitReason is { } reason)
            {
                var wait = new VolumeWarning(service.Id, $"{demand.SlotName} is {reason}", LeavesData: false);
                warnings.AddRange(decision.IsTemporary ? [] : [wait]);
            }
            else if (decision.NodeId is { } nodeId)
            {
                var changes = ClaimChange.For(demand, decision, nodeId, table, nodes).FindAll(c => c.IsNewNode);
                changes.ForEach(c => table.Apply(c.Old, c.New));
                warnings.AddRange(changes.Select(c => c.New.Warning).Where(w => w.Length > 0).Select(LeavingData));
            }
            else
            {
                warnings.AddRange(decision.Locations
                    .Where(location => !demand.HasNoData(location.Volume, table.CopyAt(location)))
                    .Select(location => VolumeMessages.LeftBehind(demand, location, nodes))
                    .Select(left => LeavingData($"{left} and starts without that data if another node can run it")));
            }
        }

        return warnings;

        VolumeWarning LeavingData(string text) => new(service.Id, text, LeavesData: true);
    }
}
