using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.Recovering;

/// <summary>Finds the copies of volumes that have outlived the managers (BAK-8). Pure.</summary>
internal static class SurvivingCopies
{
    /// <summary>The newest copy of the lost data that a connected node has; null if there is none.</summary>
    public static VolumeCopy? Of(StoreView view, VolumeRestore restore)
    {
        var copies = view.LocalVolumes.CopiesOf(restore.Volume).Where(c => !c.IsMissing && view.IsConnected(c.NodeId));
        if (restore.Lost is not { } lost)
        {
            return copies.FirstOrDefault(copy => copy.NodeId == restore.SourceNodeId);
        }

        return copies
            .Where(copy => copy.Identity is { SupersededVersion: 0 } identity && Continues(identity, lost))
            .MaxBy(copy => copy.Identity.Generation);
    }

    /// <summary>The lost copy itself, if it has appeared after its backup was restored elsewhere.</summary>
    public static VolumeCopy? LateOne(StoreView view, VolumeRestore restore)
    {
        if (restore is not { IsRecovery: true, Stage: Stage.Done, Snapshot: not null, Error.Length: 0, Lost: { } lost })
        {
            return null;
        }

        var claimed = view.LocalVolumes.ClaimsOf(restore.Volume).Select(claim => claim.NodeId).ToHashSet();
        return view.LocalVolumes.CopiesOf(restore.Volume).FirstOrDefault(
            copy => copy.Identity?.Id == lost.Id && !claimed.Contains(copy.NodeId) && view.IsConnected(copy.NodeId));
    }

    private static bool Continues(CopyIdentity identity, CopyIdentity lost) =>
        identity.Id == lost.Id ? identity.Generation >= lost.Generation : identity.DescendsFrom(lost);
}
