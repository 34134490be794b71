using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The transactions of a volume operation that change more than its own row. Each conflicts if the operation has changed.</summary>
public static class OperationWrites
{
    /// <summary>Switches the claims to the target and releases the locks. Nothing is rolled back afterwards (VOL-7).</summary>
    public static StoreTransaction Complete(StoreView view, VolumeOperation operation)
    {
        var transaction = new StoreTransaction().Update(new VolumeOperation(operation) { Phase = VolumeOperation.Types.Phase.Starting, Note = "" });
        if (operation.TargetNodeId.Length == 0)
        {
            return transaction;
        }

        var isClaim = operation.Type == VolumeOperation.Types.Type.Claim;
        var reason = $"superseded by the copy on {operation.TargetNodeName}";
        return Switch(transaction, view, operation, InstalledOn, reason);

        CopyIdentity? InstalledOn(string volume) =>
            isClaim ? null : CopyIdentities.InstalledBy(view, operation, volume);
    }

    /// <summary>Chooses the target's copies, and marks those that they replace as stale for a reason.</summary>
    internal static StoreTransaction Switch(
        StoreTransaction transaction,
        StoreView view,
        VolumeOperation operation,
        Func<string, CopyIdentity?> installed,
        string reason)
    {
        foreach (var volume in operation.Volumes)
        {
            transaction.SetMark(view, operation.TargetNodeId, volume, Mark.Chosen, installed: installed(volume));
            foreach (var nodeId in SupersededNodes(view, operation, volume))
            {
                transaction.SetMark(view, nodeId, volume, Mark.Stale, reason);
            }
        }

        var isClaim = operation.Type == VolumeOperation.Types.Type.Claim;
        var aliases = operation.Volumes.SelectMany(path => CopySources.AliasesOf(view, operation.TargetNodeId, path));
        foreach (var alias in isClaim ? aliases.Except(operation.Volumes) : [])
        {
            transaction.SetMark(view, operation.TargetNodeId, alias, Mark.Chosen);
        }

        // The operator has now chosen the data of a task that had started without it.
        var warned = view.LocalVolumes.ClaimsOn(operation.TargetNodeId).Where(claim => claim.Warning.Length > 0);
        foreach (var claim in warned.Where(claim => operation.Volumes.Contains(claim.Volume)))
        {
            transaction.Update(claim.SwitchedTo(claim.NodeId));
        }

        return SourceClaims(view, operation).Aggregate(transaction, (t, claim) => t.Update(claim.SwitchedTo(operation.TargetNodeId)));
    }

    internal static IEnumerable<VolumeClaim> SourceClaims(StoreView view, VolumeOperation operation) =>
        view.LocalVolumes.ClaimsOn(operation.SourceNodeId).Where(c => operation.Volumes.Contains(c.Volume));

    // The source, and the copies that disputed the operation's claims: the operator has decided against them.
    private static HashSet<string> SupersededNodes(StoreView view, VolumeOperation operation, string volume)
    {
        var nodeIds = new HashSet<string> { operation.SourceNodeId };
        var judge = new CopyJudge(view);
        foreach (var claim in operation.NodeIds.SelectMany(view.LocalVolumes.ClaimsOn).Where(c => c.Volume == volume))
        {
            if (view.LocalVolumes.Copy(claim.NodeId, volume) is { } copy)
            {
                nodeIds.UnionWith(judge.RivalsOf(claim, copy).Select(rival => rival.NodeId));
            }
        }

        nodeIds.Remove(operation.TargetNodeId);
        return nodeIds;
    }
}
