using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Observes the directories behind several bind mounts and volumes.</summary>
internal static class SourceObservations
{
    /// <summary>The local volumes and the bind paths of a task, whose templates are expanded.</summary>
    public static IEnumerable<string> NamesOf(SwarmTask task) =>
        LocalMounts.SourcesOf(task, null).Concat(VolumeSources.ReadOnlyBindsOf(task, null));

    /// <summary>Those of a task that is about to start.</summary>
    /// <exception cref="TaskException">The engine or a file system does not answer.</exception>
    public static async Task<Dictionary<string, ObservedSource>> ObserveSourcesAsync(
        this IGuardedEngine engine, SwarmTask task, CancellationToken cancellationToken)
    {
        var sources = new Dictionary<string, ObservedSource>();
        foreach (var volume in NamesOf(task))
        {
            if (await engine.ObserveSourceAsync(volume, cancellationToken) is { } source)
            {
                sources[volume] = source;
            }
        }

        return sources;
    }

    /// <summary>Gives each directory a lineage, unless it has one or its file system cannot store that.</summary>
    public static async Task MarkSourcesAsync(
        this IGuardedEngine engine, IEnumerable<string> volumes, CancellationToken cancellationToken)
    {
        foreach (var (volume, source) in await engine.ObserveReadableAsync(volumes, cancellationToken))
        {
            var isUnmarked = source is { IsMissing: false, IsFile: false, Lineage: "" };
            if (isUnmarked && await engine.LocateFilesAsync(volume, cancellationToken) is { } path)
            {
                BindLineage.Mark(path);
            }
        }
    }

    /// <summary>Leaves out those that do not answer.</summary>
    public static async Task<Dictionary<string, ObservedSource>> ObserveReadableAsync(
        this IGuardedEngine engine, IEnumerable<string> volumes, CancellationToken cancellationToken)
    {
        var sources = new Dictionary<string, ObservedSource>();
        foreach (var volume in volumes)
        {
            try
            {
                if (await engine.ObserveSourceAsync(volume, cancellationToken) is { } source)
                {
                    sources[volume] = source;
                }
            }
            catch (TaskException)
            {
                // The next start of a task that needs it reports the error.
            }
        }

        return sources;
    }
}
