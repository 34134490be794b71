using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.OffsiteBackups;

/// <summary>What is backed up as one snapshot: the state, the images, or one node's copy of a volume.</summary>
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

    /// <summary>The claims on the volume. The first one's service has chosen the mode.</summary>
    public IReadOnlyList<VolumeClaim> Claims { get; init; } = [];

    /// <summary>That service; null if it has been removed.</summary>
    public Service? Service { get; init; }

    /// <summary>Why it is not backed up; empty if it is.</summary>
    public string Exclusion { get; init; } = "";

    /// <summary>Whether it is a volume or a bind mount.</summary>
    public bool IsVolume => Volume.Length > 0;

    /// <summary>For messages.</summary>
    public string Title => Id switch
    {
        BackupNames.State => "the cluster state",
        BackupNames.Images => "the image store",
        _ when LocalMounts.IsBind(Volume) => $"bind mount {Volume}",
        _ => $"volume {Volume}",
    };

    /// <summary>What commands call it.</summary>
    public string Name => IsVolume && Volume is not (BackupNames.State or BackupNames.Images) ? Volume : Repository;
}
