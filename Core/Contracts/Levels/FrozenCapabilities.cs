namespace SwarmOrleans.Contracts;

/// <summary>
/// The 81 capabilities that managers and clients of 0.6.0 require of a node. The list never changes: a new feature
/// belongs to a protocol level.
/// </summary>
public static class FrozenCapabilities
{
    /// <summary>The only name that a node can lack, if it runs with <c>--disable-exec</c>.</summary>
    internal const string ExecEnabled = "exec-enabled";

    private static readonly string[] OfEveryNode =
    [
        "accept-checks", "access-log", "acme-options", "address-env", "admission", "automatic-backups", "autoscale",
        "backup-checks", "backup-presets", "bind-backups", "canary", "cluster-volumes", "compose-projects",
        "container-lifecycle", "continuous-backups", "database-upgrades", "depends-on", "deployers", "dump-contents",
        "earlier-routes", "edge-options", "email-notifications", "encrypt-networks", "encrypt-traffic", "environments",
        "exec", "fixed-address", "health-facts", "history", "host-access", "image-commits", "image-expiry",
        "image-prefetch", "image-store", "key-directories", "live-tasks", "local-volumes", "log-limit",
        "lost-task-fencing", "migration", "min-ready", "mount-guard", "node-conditions", "node-maintenance",
        "node-streams", "notifications", "offsite-backups", "ordered-starts", "partial-restores", "peer-probes",
        "port-host-ip", "pull-policy", "readiness", "registry-copies", "releases", "replaced-certificates",
        "request-verdicts", "reseeding", "reversible-moves", "reversible-restores", "route-authentication",
        "route-options", "routes", "safe-rollbacks", "schedule", "secret-env", "setting-labels", "shm-size",
        "stack-maintenance", "stack-patterns", "standby", "stopped-schedules", "stored-variables", "swarm-socket",
        "task-usage", "telemetry-export", "usage-shards", "variable-references", "volume-guard", "wal-forks",
    ];

    /// <summary>The names that a node advertises.</summary>
    public static IEnumerable<string> Of(bool allowsExec) => allowsExec ? [.. OfEveryNode, ExecEnabled] : OfEveryNode;

    internal static bool AreAllIn(IEnumerable<string> advertised) => !OfEveryNode.Except(advertised).Any();
}
