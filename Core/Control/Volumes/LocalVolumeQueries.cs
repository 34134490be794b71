using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;
using Role = SwarmOrleans.Contracts.VolumeClaim.Types.Role;
using State = SwarmOrleans.Contracts.LocalVolume.Types.State;

namespace SwarmOrleans.Control.Volumes;

/// <summary>What a view says about local volumes.</summary>
public static class LocalVolumeQueries
{
    /// <summary>Known volumes and claimed bind paths, by name and node. An empty filter matches all.</summary>
    public static List<LocalVolume> List(StoreView view, string volume = "", string nodeId = "")
    {
        var nodeIds = nodeId.Length > 0 ? [nodeId] : view.All<Node>().Select(n => n.Id).Union(view.All<VolumeClaim>().Select(c => c.NodeId));
        var judge = new CopyJudge(view);
        return [.. nodeIds.SelectMany(id => ListOn(view, judge, id, volume))
            .OrderBy(v => v.Name, StringComparer.Ordinal).ThenBy(v => v.NodeName, StringComparer.Ordinal)];
    }

    /// <summary>The warnings of a service's claims, for as long as the copies that they left exist.</summary>
    public static IEnumerable<string> LeftBehindBy(StoreView view, Service service)
    {
        return view.LocalVolumes.ClaimsBy(service.Spec.Annotations.Name).Where(c => c.Warning.Length > 0 && view.LocalVolumes.Copy(c.PreviousNodeId, c.Volume) is not null)
            .OrderBy(c => c.Slot).Select(c => c.Warning);
    }

    /// <summary>Whether the slot of a task has a claim on another node, for a volume that the task mounts.</summary>
    public static bool IsClaimedElsewhere(StoreView view, SwarmTask task)
    {
        if (!LocalMounts.Any(task.Spec) || view.Find<Service>(task.ServiceId).IsPerNode())
        {
            return false;
        }

        var demand = VolumeDemand.Of(task, view.Cluster);
        return demand.Volumes.Any(
            v => view.Find<VolumeClaim>(demand.ClaimId(v.Name)) is { } claim && claim.NodeId != task.NodeId);
    }

    /// <summary>The tasks that use an operation's volumes on its nodes and have not ended.</summary>
    public static IEnumerable<SwarmTask> UsersOf(StoreView view, VolumeOperation operation)
    {
        return operation.NodeIds.SelectMany(id => view.Tasks.OfNode(id))
            .Where(t => t.IsOnNode() && view.Mounts(t, operation) && !VolumeLocks.Spares(operation, t));
    }

    internal static bool IsOnNode(this SwarmTask task) => task.NodeId.Length > 0 && task.Observed() is >= TaskState.Assigned and <= TaskState.Running;

    internal static string NameOf(SwarmTask task) => NameOf(task.ServiceAnnotations?.Name ?? task.Id, task.Slot);

    /// <summary>The copy that a request means: the one on the given node, else the only claimed one, else the only one.</summary>
    /// <exception cref="UseCaseException">There is none, or there are several.</exception>
    internal static LocalVolume Resolve(StoreView view, string volume, string nodeId, string flag)
    {
        var copies = volume.Length > 0 ? List(view, volume, nodeId) : throw UseCaseException.Invalid("volume: a name is required");
        var best = copies.GroupBy(c => c.State == State.Claimed ? 0 : c.State == State.Unclaimed ? 1 : 2).MinBy(g => g.Key)?.ToList();
        return best switch
        {
            null => throw new UseCaseException(UseCaseError.NotFound, $"local volume {volume} not found{(nodeId.Length > 0 ? $" on {view.NodeName(nodeId)}" : "")}"),
            [var only] => only,
            _ => throw UseCaseException.Invalid($"volume {volume} has copies on {string.Join(", ", best.Take(10).Select(c => c.NodeName))}; choose one with {flag}"),
        };
    }

    private static string NameOf(string service, ulong slot) => slot == 0 ? service : string.Create(CultureInfo.InvariantCulture, $"{service}.{slot}");

    private static IEnumerable<LocalVolume> ListOn(StoreView view, CopyJudge judge, string nodeId, string volume)
    {
        var node = view.Find<Node>(nodeId);
        var claims = view.LocalVolumes.ClaimsOn(nodeId).Where(c => c.Role != Role.Unpinned).ToLookup(c => c.Volume);
        var users = view.Tasks.OfNode(nodeId)
            .Where(t => t.IsOnNode() && !t.Status.WaitsForVolume && !TaskFacts.IsDown(node))
            .SelectMany(t => LocalMounts.SourcesOf(t, node), (task, name) => (Task: task, Name: name)).ToLookup(u => u.Name, u => u.Task);
        var names = view.LocalVolumes.CopiesOn(nodeId)
            .Where(c => !LocalMounts.IsBind(c.Volume) || c.IsLeftBehind() || c.IsUnmounted() || c.IsReplaced())
            .Select(c => c.Volume)
            .Union(claims.Select(g => g.Key))
            .Union(users.Select(g => g.Key).Where(n => !LocalMounts.IsBind(n)));
        var unreverted = MoveSwaps.Unreverted(view, nodeId).SelectMany(move => move.Volumes).ToHashSet();
        return
            from name in names
            let copy = view.LocalVolumes.Copy(nodeId, name)
            where (volume.Length == 0 || name == volume) && copy?.Mark != Mark.Remote
            let state = StateOf(view, copy, claims[name], users[name])
            let operation = view.LocalVolumes.ActiveOperations.FirstOrDefault(o => o.Volumes.Contains(name) && o.NodeIds.Contains(nodeId))
            let fault = claims[name].Where(view.IsLive).Select(judge.FaultOf).FirstOrDefault(f => f is not null)
                ?? (copy is null ? null : CopySources.FaultOf(view, copy))
            select new LocalVolume
            {
                Name = name,
                NodeId = nodeId,
                NodeName = view.NodeName(nodeId),
                State = state,
                Problem = fault?.Problem ?? "",
                Claims = { claims[name].Select(c => NameOf(c.Service, c.Slot)).Order(StringComparer.Ordinal) },
                Users = { users[name].Select(NameOf).Distinct().Order(StringComparer.Ordinal) },
                Note = operation is not null ? $"{operation.Title}: {operation.Phase.ToString().ToLowerInvariant()}{(operation.Note.Length > 0 ? $" ({operation.Note})" : "")}"
                    : unreverted.Contains(name) ? MoveSwaps.ObstacleOf(view, nodeId, name)
                    : fault is not null ? fault.Problem
                    : state == State.Stale || (state == State.Unclaimed && copy?.Reason.Length > 0) ? copy.Reason
                    : node is null ? "the node is not in the swarm"
                    : copy?.Warning ?? "",
            };
    }

    // A global service needs no claim: each node has its own task.
    private static State StateOf(StoreView view, VolumeCopy? copy, IEnumerable<VolumeClaim> claims, IEnumerable<SwarmTask> users) =>
        claims.Any(c => c.Role == Role.Writer && view.FindByName<Service>(c.Service) is not null) ? State.Claimed
        : copy?.Mark == Mark.Stale ? State.Stale
        : copy?.Mark == Mark.Chosen || claims.Any() || users.Any(t => view.Find<Service>(t.ServiceId).IsPerNode()) ? State.Claimed
        : State.Unclaimed;
}
