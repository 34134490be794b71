using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Objects;

/// <summary>Where a task can write to anonymous volumes. Pure.</summary>
public static class AnonymousMounts
{
    /// <summary>The targets of its anonymous mounts, and the volumes of its image that no mount covers.</summary>
    public static IEnumerable<string> PathsOf(SwarmTask task)
    {
        return (task.Spec.Container?.Mounts ?? [])
            .Where(mount => mount is { Type: Mount.Types.Type.Volume, Source.Length: 0, Readonly: false })
            .Select(mount => mount.Target)
            .Concat(task.Status?.UnmountedVolumes ?? []);
    }
}
