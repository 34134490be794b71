namespace SwarmOrleans.Control.Backups;

/// <summary>Why a unit is not backed up.</summary>
public enum BackupGap
{
    /// <summary>It is backed up.</summary>
    None,

    /// <summary>Its mode is off.</summary>
    OptedOut,

    /// <summary>Only a claim is left of it.</summary>
    Unmounted,

    /// <summary>A bind mount that would be backed up if the swarm's settings included bind mounts.</summary>
    BindMountsOff,

    /// <summary>A socket, or a scratch path outside its project's directory that no label names.</summary>
    NoData,

    /// <summary>A bind mount on a file system that several machines mount, which no label names.</summary>
    SharedFileSystem,

    /// <summary>A directory that no label names, and that has the target or the data of others in it.</summary>
    Enclosing,

    /// <summary>A local volume whose driver options name a block device, and no directory.</summary>
    DriverOptions,

    /// <summary>Its name depends on the node or the task.</summary>
    UnstableName,

    /// <summary>Its service has the volume affinity none.</summary>
    NoAffinity,

    /// <summary>A CSI plugin stores it.</summary>
    ClusterVolume,

    /// <summary>For base backups: the server cannot be streamed.</summary>
    NotStreamed,
}
