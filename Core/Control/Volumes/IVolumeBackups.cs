using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>What the operations and remedies of local volumes need of their backups. Pure.</summary>
public interface IVolumeBackups
{
    /// <summary>The source that loses the least of a claimed copy; null if it has none.</summary>
    BackupSnapshot? LastOf(StoreView view, VolumeClaim claim);

    /// <summary>The possible restores of all data of a dead node on others, the one that loses least first.</summary>
    IReadOnlyList<Remedy> RemediesForLostNode(StoreView view, string nodeId);

    /// <summary>The further effects of restoring claimed copies on a node.</summary>
    List<string> EffectsOfRestore(
        StoreView view, IEnumerable<(VolumeClaim Claim, BackupSnapshot Snapshot)> copies, string targetId);

    /// <summary>The operation that stops the writers of a bound directory for its backup.</summary>
    /// <exception cref="UseCaseException">It is refused.</exception>
    VolumeOperation StopOfWriters(LocalVolumeRequest request, StoreView view);

    /// <summary>Adds the end of a volume's restores to a transaction, and returns one of them, or null.</summary>
    VolumeRestore? CancelRestores(StoreTransaction transaction, StoreView view, LocalVolumeRequest request);
}
