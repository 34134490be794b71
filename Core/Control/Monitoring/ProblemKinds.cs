namespace SwarmOrleans.Control.Monitoring;

/// <summary>The values of a problem's kind. Receivers and metrics match them, so they never change.</summary>
internal static class ProblemKinds
{
    public const string QuorumLost = "quorum-lost";
    public const string ManagerUnreachable = "manager-unreachable";
    public const string ManagerCutOff = "manager-cut-off";
    public const string ManagerStarting = "manager-starting";
    public const string ManagerLocked = "manager-locked";
    public const string ManagerDegraded = "manager-degraded";
    public const string PromotionIncomplete = "promotion-incomplete";
    public const string BackupFailed = "backup-failed";
    public const string BackupDamaged = "backup-damaged";
    public const string BackupConflict = "backup-conflict";
    public const string BackupLimit = "backup-limit";
    public const string NoRestic = "no-restic";
    public const string BackupsOff = "backups-off";
    public const string BackupOverdue = "backup-overdue";
    public const string NoBackup = "no-backup";
    public const string Restore = "restore";
    public const string SetAside = "set-aside";
    public const string DataLimit = "data-limit";
    public const string RootCertificate = "root-certificate";
    public const string LoginExpiry = "login-expiry";
    public const string TokenExpiry = "token-expiry";
    public const string NetworkAddresses = "network-addresses";
    public const string NetworkOverlap = "network-overlap";
    public const string NodeDown = "node-down";
    public const string NodeCertificate = "node-certificate";
    public const string DuplicateIdentity = "duplicate-identity";
    public const string EngineUnresponsive = "engine-unresponsive";
    public const string NoOverlay = "no-overlay";
    public const string NodePressure = "node-pressure";
    public const string BelowReplicas = "below-replicas";
    public const string CrashLoop = "crash-loop";
    public const string NoEligibleNode = "no-eligible-node";
    public const string UpdatePaused = "update-paused";
    public const string UpdateBlocked = "update-blocked";
    public const string SecondServer = "second-server";
    public const string TwinServices = "twin-services";
    public const string LabelDropped = "label-dropped";
    public const string VolumeLeft = "volume-left";
    public const string MinReady = "min-ready";
    public const string JobFailed = "job-failed";
    public const string ReleaseFailed = "release-failed";
    public const string IngressDisabled = "ingress-disabled";
    public const string ProxyDown = "proxy-down";
    public const string RouteFailing = "route-failing";
    public const string RoutePort = "route-port";
    public const string RouteCertificate = "route-certificate";
    public const string RouteAuthentication = "route-authentication";
    public const string IgnoredAccessRule = "ignored-access-rule";
    public const string ProxyOutdated = "proxy-outdated";
    public const string DefaultSni = "default-sni";
    public const string ConsoleCertificate = "console-certificate";
    public const string ConsoleDown = "console-down";
    public const string LocalCa = "local-ca";
    public const string LoginCa = "login-ca";
    public const string VolumeFault = "volume-fault";
    public const string VolumeWarning = "volume-warning";
    public const string NestedVolume = "nested-volume";
    public const string ClusterVolume = "cluster-volume";
    public const string ImageQuota = "image-quota";
    public const string ImageLost = "image-lost";
    public const string ImageCopies = "image-copies";
    public const string NotificationFailing = "notification-failing";
    public const string OomKills = "oom-kills";
    public const string RouteAddress = "route-address";
    public const string RouteHost = "route-host";
    public const string ProxyPort = "proxy-port";
    public const string ProxyOverlay = "proxy-overlay";
    public const string StagingCertificate = "staging-certificate";
    public const string NoEngine = "no-engine";
    public const string ConfinedEngine = "confined-engine";
    public const string EngineGossip = "engine-gossip";
    public const string OutboundNat = "outbound-nat";
    public const string TaskDns = "task-dns";
    public const string TaskPeers = "task-peers";
    public const string OverlayBlocked = "overlay-blocked";

    /// <summary>A node keeps traffic from being encrypted, or is cut off by it.</summary>
    public const string TrafficEncryption = "traffic-encryption";

    /// <summary>Traffic between nodes is readable.</summary>
    public const string Cleartext = "cleartext";
    public const string PathMtu = "path-mtu";
    public const string MtuMismatch = "mtu-mismatch";
    public const string ManagerPort = "manager-port";
    public const string ManagerAddress = "manager-address";
    public const string ClockSkew = "clock-skew";
    public const string SlowDisk = "slow-disk";
    public const string DiskFailed = "disk-failed";
    public const string VersionMismatch = "version-mismatch";
    public const string ChecksTimeout = "checks-timeout";
    public const string NotConverted = "not-converted";
    public const string LeftoverContainer = "leftover-container";
}
