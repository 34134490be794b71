namespace SwarmOrleans.Web.Problems;

/// <summary>The kinds of problems in words. Most, such as <c>crash-loop</c>, only lose their hyphens.</summary>
internal static class ProblemNames
{
    public static string Of(string kind) => kind switch
    {
        "below-replicas" => "too few ready tasks",
        "min-ready" => "minimum of ready tasks",
        "not-spread" => "tasks not spread over nodes",
        "oom-kills" => "out of memory",
        "no-restic" => "restic not installed",
        "set-aside" => "data kept from before a restore",
        "backup-stream" => "continuous backup interrupted",
        "no-overlay" => "no overlay networking",
        "node-pressure" => "short of resources",
        "second-server" => "second database server",
        "volume-left" => "volume left behind",
        "replaced-bind" => "source of a bind mount replaced",
        "route-failing" => "failing requests",
        "default-sni" => "default certificate",
        "local-ca" => "local certificate authority",
        "login-ca" => "certificate authority of logins",
        "engine-gossip" => "network state of Docker engines",
        "outbound-nat" => "external access of containers",
        "ip-forwarding" => "IP forwarding",
        "task-dns" => "DNS in containers",
        "task-peers" => "connections between tasks",
        "cleartext" => "unencrypted traffic",
        "path-mtu" => "path MTU",
        "mtu-mismatch" => "different MTUs",
        "checks-timeout" => "diagnostic checks timed out",
        "proxy-overlay" => "overlay network of the proxy",
        _ => kind.Replace('-', ' '),
    };
}
