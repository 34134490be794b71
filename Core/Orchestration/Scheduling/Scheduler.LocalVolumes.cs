using System.Runtime.InteropServices;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;
using SwarmOrleans.Orchestration.Volumes;

namespace SwarmOrleans.Orchestration.Scheduling;

// Tasks with local mounts. Their slot decides where they go, so they are placed one by one and not as a group.
public sealed partial class Scheduler
{
    private readonly ClaimTable _claims = new();
    private readonly VolumeWaiters _volumeWaiters = new();
    private readonly Dictionary<PlacementGroup, Blockage> _unplaceable = [];
    private Cluster? _cluster;

    /// <summary>A volume claim, copy or operation, or a service, has changed.</summary>
    public void SetVolumeRow(IStoreObject? old, IStoreObject? now)
    {
        foreach (var volume in _claims.Apply(old, now))
        {
            _volumeWaiters.Wake(volume);
            _hasWork = true;
        }
    }

    private void SetVolumeDefaults(Cluster? now)
    {
        if (now?.Spec?.VolumeAffinity != _cluster?.Spec?.VolumeAffinity)
        {
            _volumeWaiters.WakeAll();
            _hasWork = true;
        }

        _cluster = now;
    }

    private void PlanWithVolumes(List<PlacementDecision> decisions, int max)
    {
        // A task can be evaluated several times in one plan, but written only once.
        Dictionary<string, PlacementDecision>? waits = null;
        while (decisions.Count + (waits?.Count ?? 0) < max && NextWithVolumes() is { } task)
        {
            ref var entry = ref CollectionsMarshal.GetValueRefOrNullRef(_tasks, task.Id);
            if (IsWaiting(ref entry, task))
            {
                waits?.Remove(task.Id);
                var wait = entry.IsPreassigned ? AdmitPreassigned(task) : PlaceWithVolumes(task, ref entry, decisions);
                if (wait is not null && ChangesStatus(task, wait.Explanation))
                {
                    (waits ??= []).Add(task.Id, wait);
                }
            }
        }

        decisions.AddRange(waits?.Values.AsEnumerable() ?? []);
    }

    // A task that no node could run is woken when one can, one task at a time.
    private SwarmTask? NextWithVolumes()
    {
        if (_volumeWaiters.Take() is { } task)
        {
            return task;
        }

        foreach (var (group, blockage) in _unplaceable)
        {
            var text = blockage.Text;
            if (!_volumeWaiters.HasParked(group))
            {
                _unplaceable.Remove(group);
            }
            else if (blockage.Sync() is var isPlaceable && (isPlaceable || text != blockage.Text))
            {
                _volumeWaiters.Wake(group, isPlaceable ? 1 : int.MaxValue);
            }
        }

        return _volumeWaiters.Take();
    }

    // Returns a decision only if the task has to wait.
    private PlacementDecision? AdmitPreassigned(SwarmTask task)
    {
        var operation = LocalMounts.SourcesOf(task, _nodesById.GetValueOrDefault(task.NodeId)?.Node).SelectMany(_claims.OperationsOn)
            .FirstOrDefault(o => o.IsLocking && o.NodeIds.Contains(task.NodeId));
        if (operation is null)
        {
            _preassigned.Add(task);
            return null;
        }

        _volumeWaiters.Park(task, [.. operation.Volumes]);
        return new PlacementDecision(task, null, VolumeMessages.Locked(operation)) { Cause = StatusCause.VolumeLock };
    }

    // Returns a decision only if the task has to wait.
    private PlacementDecision? PlaceWithVolumes(SwarmTask task, ref TaskEntry entry, List<PlacementDecision> decisions)
    {
        var (group, nodes) = (entry.Group, new Eligibility(_nodesById, entry.Group));
        var demand = VolumeDemand.Of(task, _cluster);
        var affinity = AffinityRules.Decide(demand, _claims, nodes);
        if (affinity.WaitReason is { } reason)
        {
            _volumeWaiters.Park(task, [.. demand.Volumes.Select(v => v.Name), .. affinity.Locations.SelectMany(l => l.NodeIds)]);
            var cause = affinity.IsLocked ? StatusCause.VolumeLock : StatusCause.VolumeData;
            return new PlacementDecision(task, null, reason) { Cause = cause };
        }

        if ((affinity.NodeId is { } id ? _nodesById[id] : PreferredNode(task, group) ?? PickAny(group)) is not { } node)
        {
            _volumeWaiters.Park(task, [group, .. demand.Volumes.Select(v => v.Name)]);
            return new PlacementDecision(task, null, _unplaceable[group].Text);
        }

        var changes = task.Spec.OneOff is not null || task.IsCanary() ? [] : ClaimChange.For(demand, affinity, node.Id, _claims, nodes);
        decisions.Add(Assign(task, ref entry, node, PlacementOutcome.Assigned) with { VolumeClaims = changes });
        changes.FindAll(c => !ReferenceEquals(c.Old, c.New)).ForEach(c => SetVolumeRow(c.Old, c.New));
        return null;
    }

    private NodeLoad? PickAny(PlacementGroup group)
    {
        if (_unplaceable.TryGetValue(group, out var blockage) && !blockage.Sync())
        {
            return null;
        }

        _picker.Begin(group, PoolOf(group));
        var node = PickNext(group);
        _picker.End();
        if (node is not null)
        {
            return node;
        }

        // The blockage has the last word, or it would wake the task again at once.
        _unplaceable[group] = blockage ??= new Blockage(group, _nodes, _log, _volumes, _drivers);
        return blockage.Sync() ? _nodes.Find(n => n?.Node is not null && Array.TrueForAll(group.Filters, f => f.Passes(n))) : null;
    }

    private void UndoClaims(PlacementDecision decision)
    {
        foreach (var change in decision.VolumeClaims.Where(c => ReferenceEquals(_claims.Find(c.New.Id), c.New)))
        {
            SetVolumeRow(change.New, change.Old);
        }
    }

    private sealed class Eligibility(Dictionary<string, NodeLoad> nodes, PlacementGroup group) : INodeEligibility
    {
        public IEnumerable<Node> All => nodes.Values.Select(n => n.Node).OfType<Node>();

        public Node? Find(string nodeId) => nodes.GetValueOrDefault(nodeId)?.Node;

        public string NameOf(string nodeId) => nodes.GetValueOrDefault(nodeId)?.Node?.DisplayName() ?? nodeId;

        public string? ProblemOf(string nodeId) => nodes.GetValueOrDefault(nodeId) is { Node: not null } node
            ? Array.Find(group.Filters, f => !f.Passes(node))?.Describe(node)
            : "the node is not in the swarm";

        public bool IsTemporary(string nodeId) => nodes.GetValueOrDefault(nodeId) is { Node: { } stored } node
            && (!TaskFacts.IsDown(stored) || TaskFacts.IsAwaited(stored))
            && stored.Spec?.Availability is null or NodeSpec.Types.Availability.Active
            && Array.TrueForAll(group.StaticFilters, f => f.Passes(node))
            && (!node.TakesTasks || node.Tasks > node.ActiveTasks);

        public bool IsAwaited(string nodeId) => TaskFacts.IsAwaited(nodes.GetValueOrDefault(nodeId)?.Node);

        public (int OfService, int All) LoadOf(string nodeId) => nodes.GetValueOrDefault(nodeId) is { } node ? (group.Service.Counts[node.Index], node.ActiveTasks) : default;
    }
}
