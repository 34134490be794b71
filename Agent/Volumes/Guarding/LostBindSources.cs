using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// A container that has run had its bind sources. If one is gone after a reboot, the engine would put an empty
/// directory in its place. This needs no recorded mount point.
/// </summary>
internal static class LostBindSources
{
    private static readonly string[] ClearedAtBoot = ["/tmp/", "/var/tmp/", "/var/lock/"];

    public static bool IsClearedAtBoot(string path) =>
        Array.Exists(ClearedAtBoot, prefix => path.StartsWith(prefix, StringComparison.Ordinal));

    /// <returns>Null if the task has them all.</returns>
    public static async Task<GuardDecision?> CheckAsync(
        IGuardedEngine engine, SwarmTask task, CancellationToken cancellationToken)
    {
        foreach (var mount in task.Spec?.Container?.Mounts ?? [])
        {
            var path = LocalMounts.Normalize(mount.Source);
            var holdsData = mount.Type == Mount.Types.Type.Bind
                && LocalMounts.IsLocal(mount)
                && !IsClearedAtBoot(path);
            if (holdsData && await engine.ObserveSourceAsync(path, cancellationToken) is { IsMissing: true })
            {
                var remedy = "mount its disk, or create the directory to start empty";
                return new GuardDecision($"waiting for bind mount {path}: it is missing on this node; {remedy}", []);
            }
        }

        return null;
    }
}
