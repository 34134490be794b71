namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Names and runtime paths of this host's overlay networking. They contain the number of the host's network namespace, so hosts that share <c>/run</c> do not
/// collide.
/// </summary>
internal static class HostNames
{
    public const string RunDirectory = "/run/swarmorleans";
    public const string PluginDirectory = "/run/docker/plugins";

    private static readonly string Number = NamespaceNumber("self");

    /// <summary>Name of the router's network namespace.</summary>
    public static string Router => $"swarm-{Number}";

    public static string RouterPath => $"/run/netns/{Router}";

    public static string WireGuardDevice => $"wg-{Number}";

    /// <summary>Name of the network driver. The engine stores it across reboots, so it has no number in the machine's initial namespace.</summary>
    public static string Driver { get; } = NamespaceNumber("1") is { Length: > 0 } initial && initial != Number ? $"swarm-overlay-{Number}" : "swarm-overlay";

    public static string DriverSocket => $"{PluginDirectory}/{Driver}.sock";

    public static string AgentLock => $"{RunDirectory}/{Router}";

    public static string DaemonLock => $"{AgentLock}.daemon";

    /// <summary>The current <see cref="DaemonConfig"/>. It is on tmpfs so that DNS stays current when the disk is full.</summary>
    public static string ConfigFile => $"{AgentLock}.config.json";

    public static string EndpointsFile => $"{AgentLock}.endpoints.json";

    // The link reads net:[4026531840].
    private static string NamespaceNumber(string process)
    {
        try
        {
            return new FileInfo($"/proc/{process}/ns/net").LinkTarget?.Split('[', ']') is [_, var number, _] ? number : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }
}
