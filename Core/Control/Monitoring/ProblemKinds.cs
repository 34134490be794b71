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
    public const string BackupFailed = "backup-failed";
    public const string BackupsOff = "backups-off";
    public const string BackupOverdue = "backup-overdue";
    public const string NoBackup = "no-backup";
    public const string Restore = "restore";
    public const string DataLimit = "data-limit";
    public const string RootCertificate = "root-certificate";
    public const string LoginExpiry = "login-expiry";
    public const string TokenExpiry = "token-expiry";
    public const string NetworkAddresses = "network-addresses";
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
    public const string JobFailed = "job-failed";
    public const string ReleaseFailed = "release-failed";
    public const string IngressDisabled = "ingress-disabled";
    public const string ProxyDown = "proxy-down";
    public const string RouteFailing = "route-failing";
    public const string RoutePort = "route-port";
    public const string RouteCertificate = "route-certificate";
    public const string VolumeFault = "volume-fault";
    public const string VolumeWarning = "volume-warning";
    public const string ImageQuota = "image-quota";
    public const string ImageLost = "image-lost";
    public const string ImageCopies = "image-copies";
    public const string NotificationFailing = "notification-failing";
}
