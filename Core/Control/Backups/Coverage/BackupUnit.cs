using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Backups;

/// <summary>What is backed up as one snapshot: the state, the images, or a volume or bound path of one node.</summary>
/// <param name="Id">That of its <see cref="BackupRecord"/>.</param>
/// <param name="Repository">Empty for what cannot be backed up.</param>
public sealed record BackupUnit(string Id, string Repository)
{
    /// <summary>A volume's name or a bind mount's path; empty for the state and the images.</summary>
    public string Volume { get; init; } = "";

    /// <summary>The volume's node.</summary>
    public string NodeId { get; init; } = "";

    /// <summary>The host of its snapshots.</summary>
    public string Owner { get; init; } = "";

    /// <summary>How a volume is backed up.</summary>
    public BackupMode Mode { get; init; }

    /// <summary>
    /// The claims on the volume, or on the path and below it. The first one's service has chosen the mode. Those of a
    /// read-only bind mount and of a global service only name its slots, and are not stored.
    /// </summary>
    public IReadOnlyList<VolumeClaim> Claims { get; init; } = [];

    /// <summary>That service; null if it has been removed, or was only granted the volume.</summary>
    public Service? Service { get; init; }

    /// <summary>Every service that mounts it on its node.</summary>
    public IReadOnlyList<Service> Services { get; init; } = [];

    /// <summary>The slots whose other volumes are backed up at the same instant.</summary>
    public IReadOnlyList<string> Slots { get; init; } = [];

    /// <summary>Null unless it is a bind mount that can be backed up.</summary>
    public BindSource? Bind { get; init; }

    /// <summary>The claims of its stack on writable directories above it that are not backed up.</summary>
    public IReadOnlyList<VolumeClaim> OuterClaims { get; init; } = [];

    /// <summary>The sources of other bind mounts that are a part of it.</summary>
    public IReadOnlyList<string> NestedPaths { get; init; } = [];

    /// <summary>The named volumes that stand for its path, or for one below it, through the option o=bind.</summary>
    public IEnumerable<string> BoundVolumes =>
        Claims.Select(claim => claim.Volume).Where(name => Bind is not null && !LocalMounts.IsBind(name)).Distinct();

    /// <summary>It is one node's data of a global service, which belongs on no other node.</summary>
    public bool IsPerNode => Claims is [var first, ..] && GlobalMounts.IsOfNode(first.Id);

    /// <summary>It is a path outside its project's directory, and no label has asked for its backups.</summary>
    public bool IsUnasked { get; init; }

    /// <summary>Why it is not backed up.</summary>
    public BackupGap Gap { get; init; }

    /// <summary>It is local data that cannot be backed up, and that has not opted out.</summary>
    public bool FailsRuns => Gap is BackupGap.Enclosing or BackupGap.DriverOptions or BackupGap.UnstableName;

    /// <summary>The cause of <see cref="BackupGap.NotStreamed"/>.</summary>
    public string Refusal { get; init; } = "";

    /// <summary>The gap as text; empty if there is none.</summary>
    public string Exclusion => Gap switch
    {
        BackupGap.OptedOut => $"its service has the label {BackupNames.ModeLabel}=off",
        BackupGap.Unmounted => "no service mounts it",
        BackupGap.BindMountsOff => "it is a bind mount, and backups were enabled with --bind-mounts=false",
        BackupGap.NoData => "it is a socket or a scratch path",
        BackupGap.SharedFileSystem => "it is on a network file system",
        BackupGap.Enclosing => "it has the target or other backed-up paths in it, and no label names it",
        BackupGap.DriverOptions => "it has driver options",
        BackupGap.UnstableName => "its name depends on the node or the task",
        BackupGap.NoAffinity => "its service has the volume affinity none",
        BackupGap.ClusterVolume => "it is a cluster volume",
        BackupGap.NotStreamed => $"it has only its scheduled backups, because {Refusal}",
        _ => "",
    };

    /// <summary>The preset that dumps it; empty if none does.</summary>
    public string Preset => Mode == BackupMode.Command ? BackupLabels.PresetOf(Service?.ActiveSpec())?.Name ?? "" : "";

    /// <summary>Whether it is a volume or a bind mount.</summary>
    public bool IsVolume => Volume.Length > 0;

    /// <summary>For messages.</summary>
    public string Title => Id switch
    {
        BackupNames.State => "the cluster state",
        BackupNames.Images => "the image store",
        _ when Mode == BackupMode.Base => $"{Volume} (continuous)",
        _ when LocalMounts.IsBind(Volume) => $"bind mount {Volume}",
        _ => $"volume {Volume}",
    };

    /// <summary>What commands call it.</summary>
    public string Name => IsVolume && Volume is not (BackupNames.State or BackupNames.Images) ? Volume : Repository;
}
