using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// What is to be restored: a project or a lost node, one volume from a backup or an archive, a volume of a recovery,
/// the former content of a restore, or a database for its next major version.
/// </summary>
public union RestoreOrder(
    StartRestoreRequest,
    RestoreFromBackupRequest,
    ArchiveImport,
    RecoveredVolume,
    NamedRestoreRequest,
    UpgradeDatabaseRequest);

/// <summary>A client's archive for a volume.</summary>
/// <param name="Operation">The checked operation.</param>
/// <param name="DiscardsFormer">As in <see cref="RestorePlan"/>.</param>
public sealed record ArchiveImport(VolumeOperation Operation, bool DiscardsFormer);

/// <summary>A volume for which a recovery has chosen the node.</summary>
/// <param name="Waiting">Its stored row.</param>
public sealed record RecoveredVolume(VolumeRestore Waiting);
