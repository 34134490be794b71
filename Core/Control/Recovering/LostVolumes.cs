using SwarmOrleans.Contracts;
using SwarmOrleans.Control.OffsiteBackups;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.Recovering;

/// <summary>Decides for each volume of a recovery whether it is kept or restored, and where (BAK-8). Pure.</summary>
internal sealed class LostVolumes(RecoveryState state)
{
    private const int MaxCandidates = 20;

    private readonly StoreView _view = state.View;
    private readonly List<VolumeRestore> _restores = [.. state.View.All<VolumeRestore>()];

    /// <summary>The next writes. At most one chooses a node, because each choice bears on the next.</summary>
    public List<StoreTransaction> Next()
    {
        var writes = new List<StoreTransaction>();
        var undecided = _restores.Where(r => r is { IsRecovery: true, Stage: Stage.Waiting, Force: false });
        foreach (var restore in undecided.OrderBy(restore => restore.Id, StringComparer.Ordinal))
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

    private static VolumeRestore Done(VolumeRestore restore, string note) =>
        new(restore) { Stage = Stage.Done, Snapshot = null, Note = note, Error = "" };

    private static VolumeRestore Waiting(VolumeRestore restore, string note) =>
        new(restore) { TargetNodeId = "", TargetNodeName = "", Note = note };

    private VolumeRestore Decide(VolumeRestore restore, StoreTransaction transaction)
    {
        var claims = VolumeRestores.ClaimsOf(_view, restore).FindAll(claim => claim.NodeId == restore.SourceNodeId);
        if (claims.Count == 0)
        {
            return Done(restore, "its claims have been released or moved");
        }

        var mayNotHaveReported = _view.Cluster?.VolumeCensus > 0 && !state.IsLost(restore.SourceNodeId);
        if (state.IsAwaited(restore.SourceNodeId) || mayNotHaveReported)
        {
            return Waiting(restore, $"waiting for {state.NameOf(restore.SourceNodeId)} to return");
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
        var hasNoBackup = restore.Error.StartsWith(VolumeRestores.NoBackup, StringComparison.Ordinal);
        if (unit.Mode == BackupMode.Off || (unit.Service is null && hasNoBackup))
        {
            claims.ForEach(claim => transaction.Remove(claim));
            transaction.SetMark(_view, restore.SourceNodeId, restore.Volume, Mark.Stale, "left behind in a recovery");
            return Done(
                restore, hasNoBackup ? VolumeRestores.NoBackup : "it has opted out of backups, and starts empty");
        }

        return _view.IsConnected(restore.TargetNodeId) ? restore : Place(restore);
    }

    private VolumeRestore Place(VolumeRestore restore)
    {
        var successorId = state.Former.GetValueOrDefault(restore.SourceNodeId)?.SuccessorId ?? "";
        var home = _view.IsConnected(restore.SourceNodeId) ? restore.SourceNodeId : successorId;
        if (!state.IsWaitOver && !_view.IsConnected(home))
        {
            return Waiting(restore, $"waiting for a replacement of {state.NameOf(restore.SourceNodeId)} to join");
        }

        var group = GroupOf(restore);
        var placed = group.Find(other => other != restore && _view.IsConnected(other.TargetNodeId));
        if (placed is not null)
        {
            return On(restore, placed.TargetNodeId);
        }

        var input = VolumeWarnings.InputOf(_view);
        var services = group
            .SelectMany(other => VolumeRestores.ClaimsOf(_view, other))
            .Select(claim => _view.FindByName<Service>(claim.Service))
            .OfType<Service>()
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
        if (!NodeCapabilities.OffsiteBackups.IsSupportedBy(node) || node.Description.RunsProcesses())
        {
            return "it cannot restore volumes";
        }

        // Replicas have copies of their own, under one name.
        var taken = group.Find(restore =>
            _restores.Exists(r => r.Volume == restore.Volume && r.TargetNodeId == node.Id && !group.Contains(r))
            || (node.Id != restore.SourceNodeId && _view.LocalVolumes.Copy(node.Id, restore.Volume) is not null));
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
        VolumeRestores.ClaimsOf(_view, restore).Select(BackupUnits.OwnerOf);

    private VolumeRestore On(VolumeRestore restore, string nodeId) =>
        new(restore) { TargetNodeId = nodeId, TargetNodeName = _view.NodeName(nodeId), Note = "" };
}
