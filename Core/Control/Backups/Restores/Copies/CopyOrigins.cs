using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Tells the copy of another service's data from a service's own under an earlier name. Pure.</summary>
internal static class CopyOrigins
{
    // The first level whose nodes keep the accounts of a copy.
    private const uint Level = 2;

    /// <summary>The replica of another service whose backup a row gets; empty if there is none.</summary>
    public static string OwnerOf(StoreView view, VolumeRestore row)
    {
        var origins = BackupUnits.Of(view)
            .FindAll(unit => unit.Volume == row.Progress.BackupOf && unit.Services.Count > 0);
        var isOwn = origins.Exists(unit => unit.Services.Any(service => row.Progress.UserIds.Contains(service.Id)));
        if (isOwn || row.Progress.UserIds.Count == 0)
        {
            return "";
        }

        var slots = row.ClaimsIn(view).ConvertAll(claim => claim.Slot);
        var origin = origins.Find(unit => unit.Claims.Any(claim => slots.Contains(claim.Slot)));
        return (origin ?? origins.FirstOrDefault())?.Owner ?? "";
    }

    /// <exception cref="UseCaseException">The row is a copy, and its node or a manager is too old.</exception>
    public static void RequireLevel(StoreView view, VolumeRestore row)
    {
        var earlier = view.All<Node>()
            .Where(node => node.Role == NodeRole.Manager || node.Id == row.TargetNodeId)
            .FirstOrDefault(node => node.RunsSwarmd() && node.Level() < Level);
        if (earlier is not null && row.IsCopy())
        {
            throw UseCaseException.Precondition(
                $"cannot use --backup-of while {view.NodeName(earlier.Id)} runs the earlier version; "
                + "finish the upgrade with swarmctl cluster upgrade");
        }
    }
}
