namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Names and runtime paths of this host's overlay networking. They contain the number of the host's network namespace, so hosts that share <c>/run</c> do not
/// collide.
/// </summary>
internal static class HostNames
{
    public const string RunDirectory = "/run/swarmorleans";
    public const string PluginDirectory = "/run/docker/plugins";

    // The link reads net:[4026531840].
    private static readonly string Number = new FileInfo("/proc/self/ns/net").LinkTarget?.Split('[', ']') is [_, var number, _] ? number : "";

    /// <summary>Name of the router's network namespace.</summary>
    public static string Router => $"swarm-{Number}";

    public static string RouterPath => $"/run/netns/{Router}";

    public static string WireGuardDevice => $"wg-{Number}";

    /// <summary>Name of the network driver. The engine stores it across reboots, so it has the number only in a namespace made by <c>ip netns</c>.</summary>
    public static string Driver { get; } = IsNamedNamespace() ? $"swarm-overlay-{Number}" : "swarm-overlay";

    public static string DriverSocket => $"{PluginDirectory}/{Driver}.sock";

    public static string AgentLock => $"{RunDirectory}/{Router}";

    public static string DaemonLock => $"{AgentLock}.daemon";

    /// <summary>The current <see cref="DaemonConfig"/>. It is on tmpfs so that DNS stays current when the disk is full.</summary>
    public static string ConfigFile => $"{AgentLock}.config.json";

    public static string EndpointsFile => $"{AgentLock}.endpoints.json";

    // Only the initial namespace has this sysctl. An operator may give that one a name too.
    private static bool IsNamedNamespace() => !File.Exists("/proc/sys/net/core/netdev_max_backlog")
        && File.ReadAllText("/proc/self/mountinfo").Contains($" net:[{Number}] /run/netns/", StringComparison.Ordinal);
}
