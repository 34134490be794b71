using System.Text.RegularExpressions;
using Docker.DotNet;
using Docker.DotNet.Models;

namespace SwarmOrleans.Agent.Docker;

/// <summary>
/// The container that this agent runs in, if any. It needs the host's network namespace, and the same paths as the host, because the engine mounts
/// tasks' files from the paths that the agent names.
/// </summary>
internal static partial class OwnContainer
{
    private const string Run = "/run";

    /// <summary>The options of <c>docker run</c> that it was started without; none when the agent is in no container of this engine.</summary>
    /// <param name="client">The engine.</param>
    /// <param name="directory">A directory of the node's state.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    public static async Task<IReadOnlyList<string>> FindMissingOptionsAsync(DockerClient client, string directory, CancellationToken cancellationToken) =>
        await InspectAsync(client, cancellationToken) is { } self ? MissingOptionsOf(self, directory) : [];

    /// <summary>Null outside a Docker container.</summary>
    public static string? ReadId() => File.Exists("/.dockerenv") ? IdIn(File.ReadAllText("/proc/self/mountinfo")) : null;

    /// <summary>The container whose own files are among the mounts, or null.</summary>
    internal static string? IdIn(string mountInfo) => Id().Match(mountInfo) is { Success: true } id ? id.Groups[1].Value : null;

    /// <summary>Null unless the agent runs in a container of this engine.</summary>
    public static async Task<ContainerInspectResponse?> InspectAsync(DockerClient client, CancellationToken cancellationToken) =>
        ReadId() is { } id ? await Errors.TranslateAsync(() => client.Containers.InspectContainerAsync(id, cancellationToken).OrNullAsync()) : null;

    /// <summary>The options that a container lacks.</summary>
    internal static IReadOnlyList<string> MissingOptionsOf(ContainerInspectResponse self, string directory)
    {
        var (mounts, host) = (self.Mounts ?? [], self.HostConfig);
        var state = mounts.FirstOrDefault(m => m.Source == m.Destination && (directory + "/").StartsWith(m.Destination + "/", StringComparison.Ordinal));
        var run = mounts.FirstOrDefault(m => m.Source == Run && m.Destination == Run);
        (bool Has, string Option)[] wanted =
        [
            (host?.NetworkMode == "host", "--network host"),
            (host?.PidMode == "host", "--pid host"),
            (Has(host, "NET_ADMIN"), "--cap-add NET_ADMIN"),
            (Has(host, "SYS_ADMIN"), "--cap-add SYS_ADMIN"),
            (Has(host, "SYS_PTRACE"), "--cap-add SYS_PTRACE"),
            (host is { Privileged: true } or { ReadonlyPaths.Count: 0 }, "--security-opt systempaths=unconfined"),
            (run?.Propagation is "shared" or "rshared", $"-v {Run}:{Run}:rshared"),
            (state is not null, "-v STATE:STATE, where STATE is the state directory at the same path inside and outside"),
        ];
        return [.. wanted.Where(w => !w.Has).Select(w => w.Option)];
    }

    private static bool Has(HostConfig? host, string capability) =>
        host is { Privileged: true } || host?.CapAdd?.Any(c => c == "ALL" || c == capability || c == "CAP_" + capability) == true;

    // The engine gives each container files of its own, such as its resolv.conf. Other containers' secrets are mounted under such paths too.
    [GeneratedRegex("/containers/([0-9a-f]{64})/(?:resolv\\.conf|hostname|hosts)\\b")]
    private static partial Regex Id();
}
