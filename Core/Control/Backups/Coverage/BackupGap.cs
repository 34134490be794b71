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

    /// <summary>A bind mount outside its project's directory that no label names.</summary>
    OutsideProject,

    /// <summary>A local volume with driver options.</summary>
    DriverOptions,

    /// <summary>Local data of a global service.</summary>
    GlobalService,

    /// <summary>Its name depends on the node or the task.</summary>
    UnstableName,

    /// <summary>Its service has the volume affinity none.</summary>
    NoAffinity,

    /// <summary>A CSI plugin stores it.</summary>
    ClusterVolume,

    /// <summary>For base backups: the server cannot be streamed.</summary>
    NotStreamed,
}
