using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Backups;

/// <summary>What exists of one volume or bind mount of a restore. It is read before the restore is planned.</summary>
/// <param name="Row">The volume's row, without a snapshot.</param>
/// <param name="Own">The backups under its present name, or under that of --backup-of.</param>
public sealed record VolumeCatalog(VolumeRestore Row, BackupCatalog Own)
{
    /// <summary>The backups under its earlier names or paths, newest first.</summary>
    public IReadOnlyList<BackupCatalog> Earlier { get; init; } = [];

    /// <summary>For each earlier name whose backups cannot be read, a warning.</summary>
    public IReadOnlyList<RestoreWarning> Warnings { get; init; } = [];
}

/// <summary>The backups under one name.</summary>
/// <param name="Volume">A volume's name, or a bind mount's path.</param>
/// <param name="Scheduled">The complete snapshots, oldest first.</param>
public sealed record BackupCatalog(string Volume, IReadOnlyList<BackupSnapshot> Scheduled)
{
    /// <summary>The snapshots whose own file cannot be read.</summary>
    public IReadOnlyList<string> UnreadableIds { get; init; } = [];

    /// <summary>Null unless its continuous backups have been read.</summary>
    public WalContents? Wal { get; init; }

    /// <summary>It has only what the store knows: the last snapshots, and the WAL that is confirmed.</summary>
    public bool IsFromStore { get; init; }
}

/// <summary>The continuous backups of a volume.</summary>
/// <param name="Uploads">The base backups and the WAL on the target.</param>
/// <param name="Spools">By chain, the reply of each spool that has answered.</param>
public sealed record WalContents(WalCatalog Uploads, IReadOnlyDictionary<string, WalReply> Spools);
