using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Placing;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.Backups;

/// <summary>Decides for each volume of a recovery whether it is kept or restored, and where (BAK-8). Pure.</summary>
internal sealed class LostVolumes(RecoveryState state)
{
    private const int MaxCandidates = 20;

    private readonly StoreView _view = state.View;
    private readonly List<VolumeRestore> _restores =
        [.. state.View.All<VolumeRestore>().Where(r => r.IsRecovery || !IsOlder(r, state.Row))];

    /// <summary>The next writes. At most one chooses a node, because each choice bears on the next.</summary>
    public List<StoreTransaction> Next()
    {
        var writes = new List<StoreTransaction>();
        var undecided = _restores.Where(r => r is { IsRecovery: true, Stage: Stage.Waiting, Force: false });

        // Volumes come first: only they can show where a lost node's disk is.
        foreach (var restore in undecided.OrderBy(r => r.Bind is not null).ThenBy(r => r.Id, StringComparer.Ordinal))
        {
            var transaction = new StoreTransaction();
            var next = Decide(restore, transaction);
            if (!next.Equals(restore))
            {
                writes.Add(transaction.Update(next));
            }

            if (next.TargetNodeId != restore.TargetNodeId)
            {
                break;
            }
        }

        return writes;
    }

    // Such a row only remembers what a restore has set aside.
    private static bool IsOlder(VolumeRestore restore, Recovery row) => restore.Meta.CreatedAt < row.Meta.CreatedAt;

    private static bool IsPerNode(VolumeRestore restore) =>
        restore.ClaimIds.Count > 0 && restore.ClaimIds.All(GlobalMounts.IsOfNode);

    private static VolumeRestore Done(VolumeRestore restore, string note) =>
        new(restore) { Stage = Stage.Done, Snapshot = null, Note = note, Error = "" };

    private static VolumeRestore Waiting(VolumeRestore restore, string note) =>
        new(restore) { TargetNodeId = "", TargetNodeName = "", Note = note };

    private VolumeRestore Decide(VolumeRestore restore, StoreTransaction transaction)
    {
        var claims = restore.ClaimsIn(_view).FindAll(claim => claim.NodeId == restore.SourceNodeId);
        var isPerNode = IsPerNode(restore);
        if (claims.Count == 0 && !isPerNode && restore.Bind is not { IsReadOnly: true })
        {
            return Done(restore, "its claims have been released or moved");
        }

        var mayNotHaveReported = _view.Cluster?.VolumeCensus > 0 && !state.IsLost(restore.SourceNodeId);
        if (state.IsAwaited(restore.SourceNodeId) || mayNotHaveReported)
        {
            return Waiting(restore, $"waiting for {state.NameOf(restore.SourceNodeId)} to return");
        }

        if (isPerNode)
        {
            return DecidePerNode(restore);
        }

        if (restore.Bind is not null)
        {
            return DecideBind(restore);
        }

        if (SurvivingCopies.Of(_view, restore) is { } survivor)
        {
            if (survivor.NodeId != restore.SourceNodeId)
            {
                transaction.SetMark(_view, survivor.NodeId, restore.Volume, Mark.Chosen);
                claims.ForEach(claim => transaction.Update(claim.SwitchedTo(survivor.NodeId)));
            }

            var name = _view.NodeName(survivor.NodeId);
            return Done(On(restore, survivor.NodeId), $"the copy on {name} has survived, and is kept");
        }

        var unit = BackupUnits.OfClaims(_view, claims);
        if (unit.Mode == BackupMode.Off || (unit.Services.Count == 0 && restore.HasNoBackup))
        {
            claims.ForEach(claim => transaction.Remove(claim));
            transaction.SetMark(_view, restore.SourceNodeId, restore.Volume, Mark.Stale, "left behind in a recovery");
            return Done(
                restore, restore.HasNoBackup ? "it has no backup" : "it has opted out of backups, and starts empty");
        }

        return _view.IsConnected(restore.TargetNodeId) ? restore : Place(restore);
    }

    // The data of a global service goes to a new node that has no such data yet.
    private VolumeRestore DecidePerNode(VolumeRestore restore)
    {
        var lost = state.NameOf(restore.SourceNodeId);
        if (_view.IsConnected(restore.SourceNodeId))
        {
            return Done(On(restore, restore.SourceNodeId), $"{lost} has survived");
        }

        var next = _view.IsConnected(restore.TargetNodeId) ? restore.Clone() : Place(restore);
        next.Bind?.IsReadOnly |= LostBinds.HasDiskOf(_view, next.TargetNodeId, restore.SourceNodeId);

        // With fewer nodes than before, some copies have no place. The service waits until at least one has.
        var service = LostBinds.UsersOf(_view, restore).First();
        var isElsewhere = _restores.Exists(other => other.SourceNodeId != restore.SourceNodeId
            && other.TargetNodeId.Length > 0
            && LostBinds.UsersOf(_view, other).Contains(service));
        return next.TargetNodeId.Length == 0 && state.IsWaitOver && isElsewhere
            ? Done(restore, $"no new node is left for the copy of {lost}, whose backups stay on the target")
            : next;
    }

    private VolumeRestore DecideBind(VolumeRestore restore)
    {
        if (_view.IsConnected(restore.SourceNodeId))
        {
            return Done(On(restore, restore.SourceNodeId), $"{state.NameOf(restore.SourceNodeId)} has survived");
        }

        if (LostBinds.UsersOf(_view, restore).All(name => _view.FindByName<Service>(name) is null))
        {
            return Done(restore, "its services have been removed");
        }

        // What the lost node's own disk still has is newer than the backup, so it is restored only if it is missing.
        var next = _view.IsConnected(restore.TargetNodeId) ? restore.Clone() : Place(restore);
        next.Bind.IsReadOnly |= LostBinds.HasDiskOf(_view, next.TargetNodeId, restore.SourceNodeId);
        return next;
    }

    private VolumeRestore Place(VolumeRestore restore)
    {
        var successorId = state.Former.GetValueOrDefault(restore.SourceNodeId)?.SuccessorId ?? "";
        var home = _view.IsConnected(restore.SourceNodeId) ? restore.SourceNodeId : successorId;
        if (!state.IsWaitOver && !_view.IsConnected(home))
        {
            var lost = state.NameOf(restore.SourceNodeId);
            return Waiting(restore, $"waiting until --node-wait ends, in case a replacement of {lost} joins");
        }

        var group = GroupOf(restore);
        var placed = group.Find(other => other != restore && _view.IsConnected(other.TargetNodeId));
        if (placed is not null)
        {
            return On(restore, placed.TargetNodeId);
        }

        var input = VolumeWarnings.InputOf(_view);
        var services = group
            .SelectMany(other => LostBinds.UsersOf(_view, other))
            .Select(name => _view.FindByName<Service>(name))
            .OfType<Service>()
            .Where(service => !state.IsLeftOut(service))
            .DistinctBy(service => service.Id)
            .Select(service => new PredictedEligibility(service, input))
            .ToList();
        var candidates = _view.All<Node>()
            .Where(TaskFacts.IsOpen)
            .OrderByDescending(node => node.Id == home)
            .ThenBy(node => _restores.Count(other => other.TargetNodeId == node.Id))
            .ThenBy(node => node.Id, StringComparer.Ordinal);
        var problems = new List<string>();
        foreach (var node in candidates)
        {
            var problem = ProblemOf(node, group)
                ?? services.Select(s => s.ProblemOf(node.Id)).FirstOrDefault(p => p is not null);
            if (problem is null)
            {
                return On(restore, node.Id);
            }

            if (problems.Count < MaxCandidates)
            {
                problems.Add($"; {node.DisplayName()}: {problem}");
            }
        }

        return Waiting(restore, $"waiting for a node that can run its tasks{string.Concat(problems)}");
    }

    private string? ProblemOf(Node node, List<VolumeRestore> group)
    {
        if (!node.RunsSwarmd() || node.Description.RunsProcesses())
        {
            return "it cannot restore volumes";
        }

        if (group.Exists(IsPerNode) && state.Former.ContainsKey(node.Id))
        {
            return "it has its own data of that global service";
        }

        // Replicas have copies of their own, under one name.
        var taken = group.Where(restore => restore.Bind is not { IsReadOnly: true }).FirstOrDefault(restore =>
            _restores.Exists(r => r.Volume == restore.Volume && r.TargetNodeId == node.Id && !group.Contains(r))
            || (restore.Bind is null
                && node.Id != restore.SourceNodeId
                && _view.LocalVolumes.Copy(node.Id, restore.Volume) is not null));
        return taken is null ? null : $"it has another volume {taken.Volume}";
    }

    // A task needs all its volumes on one node.
    private List<VolumeRestore> GroupOf(VolumeRestore restore)
    {
        var candidates = _restores.FindAll(other => other.SourceNodeId == restore.SourceNodeId);
        List<VolumeRestore> group = [restore];
        for (var i = 0; i < group.Count; i++)
        {
            var slots = SlotsOf(group[i]).ToHashSet();
            group.AddRange(candidates.FindAll(other => !group.Contains(other) && SlotsOf(other).Any(slots.Contains)));
        }

        return group;
    }

    private IEnumerable<string> SlotsOf(VolumeRestore restore) =>
        restore.Bind is null && !restore.ClaimIds.Any(GlobalMounts.IsOfNode)
            ? restore.ClaimsIn(_view).Select(BackupUnits.OwnerOf)
            : BindUnits.OwnersOf(restore);

    private VolumeRestore On(VolumeRestore restore, string nodeId) =>
        new(restore) { TargetNodeId = nodeId, TargetNodeName = _view.NodeName(nodeId), Note = "" };
}
