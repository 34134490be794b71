namespace SwarmOrleans.Contracts;

/// <summary>
/// Kind of an object in the store. The numbers are part of the log and snapshot formats and never change;
/// numbers below 32 are SwarmKit's kinds, from 32 up our own rows.
/// </summary>
public enum ObjectKind
{
    /// <summary>No kind; never stored.</summary>
    None = 0,

    /// <summary>A machine of the swarm.</summary>
    Node = 1,

    /// <summary>What a user wants run.</summary>
    Service = 2,

    /// <summary>One assignment of work.</summary>
    Task = 3,

    /// <summary>A network.</summary>
    Network = 4,

    /// <summary>The swarm's settings, root CA and join tokens.</summary>
    Cluster = 5,

    /// <summary>A secret.</summary>
    Secret = 6,

    /// <summary>An object of a registered extension.</summary>
    Resource = 7,

    /// <summary>A registered extension.</summary>
    Extension = 8,

    /// <summary>A config.</summary>
    Config = 9,

    /// <summary>A cluster volume.</summary>
    Volume = 10,

    /// <summary>A member of the manager group.</summary>
    Manager = 32,

    /// <summary>The live session of a node.</summary>
    NodeSession = 33,

    /// <summary>What a service's reconciler remembers.</summary>
    ServiceProgress = 34,

    /// <summary>A row of the Orleans membership table.</summary>
    SiloMember = 35,

    /// <summary>The version of the Orleans membership table.</summary>
    SiloTable = 36,

    /// <summary>The node that has a slot's local volume.</summary>
    VolumeClaim = 37,

    /// <summary>One node's copy of a local volume.</summary>
    VolumeCopy = 38,

    /// <summary>A move, backup or restore of local volumes.</summary>
    VolumeOperation = 39,

    /// <summary>The ingress proxy's settings and keys.</summary>
    IngressConfig = 40,

    /// <summary>The TLS certificate of a route's host.</summary>
    HostCertificate = 41,

    /// <summary>An image in the image store.</summary>
    StoredImage = 42,

    /// <summary>A deployment of a stack, and its outcome.</summary>
    Release = 43,

    /// <summary>The specs that a release has deployed.</summary>
    ReleaseSpecs = 44,

    /// <summary>A URL that is told about problems, and what it has been told.</summary>
    NotificationChannel = 45,

    /// <summary>Where off-site backups go.</summary>
    BackupTarget = 46,

    /// <summary>The off-site backups of the state, of the images or of a volume.</summary>
    BackupRecord = 47,

    /// <summary>A restore of a volume from the backup target.</summary>
    VolumeRestore = 48,

    /// <summary>A recovery from the backup target.</summary>
    Recovery = 49,

    /// <summary>The order in which the changes of a stack began.</summary>
    StackOrder = 50,

    /// <summary>The variables that are stored with a stack.</summary>
    StackVariables = 51,

    /// <summary>The continuous backups of a volume.</summary>
    WalStream = 52,
}
