using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Tells whether a spec certainly cannot open the data of a running PostgreSQL server (UPD-30).</summary>
/// <param name="task">The running server.</param>
/// <param name="data">Its data directory.</param>
/// <param name="readAsync">Reads one of its files; null if it cannot.</param>
/// <param name="library">Judges a successor of the same version on the same data.</param>
internal sealed class SuccessorCheck(
    SwarmTask task, string data, Func<string, Task<string?>> readAsync, LibraryCheck library)
{
    private readonly ContainerSpec _running = task.Spec.Container;

    /// <returns>Null if it may work, or if it is meant to start without that data.</returns>
    public async Task<SuccessorRefusal?> FindRefusalAsync(ContainerSpec next, Func<Task<PostgresImage?>> probeAsync)
    {
        var own = DatabaseSpecs.HolderOf(_running.Mounts, data);
        if (own is null || !next.Mounts.Any(mount => HasSameFiles(mount, own)))
        {
            return null;
        }

        if (await MajorAtAsync(data) is not { } major || await probeAsync() is not { } image)
        {
            return null;
        }

        if (!image.StartsPlainly)
        {
            return image.Major == major && image.Data == data ? await library.FindRefusalAsync(next, image) : null;
        }

        if (image.HolderOf(next, image.Data) is { } holder)
        {
            if (_running.Mounts.FirstOrDefault(mount => HasSameFiles(mount, holder)) is not { } known)
            {
                return null;
            }

            var path = Path.Combine(known.Target, Path.GetRelativePath(holder.Target, image.Data));
            if (await MajorAtAsync(path) is { } found)
            {
                var cause = $"cannot open the data of version {found}";
                return found == image.Major
                    ? await library.FindRefusalAsync(next, image)
                    : Refusal(cause, major, image, own);
            }
        }

        // The official image refuses its own default directory beside older data.
        var hasNewDirectory = DatabaseSpecs.DataOf(next, DatabaseKind.Postgres) is not null
            && image.Data != data
            && image.Data != $"{DatabaseKind.Postgres.Home}/{image.Major}/docker";
        return hasNewDirectory && image.Major >= major
            ? null
            : Refusal($"would not find the data of version {major} in {image.Data}", major, image, own);
    }

    private static bool HasSameFiles(Mount first, Mount second) => first.Source.Length > 0
        && LocalMounts.Normalize(first.Source) == LocalMounts.Normalize(second.Source)
        && (first.VolumeOptions?.Subpath ?? "") == (second.VolumeOptions?.Subpath ?? "")
        && !first.Source.Contains(".Task.ID", StringComparison.Ordinal)
        && !first.Source.Contains(".Task.Name", StringComparison.Ordinal);

    private async Task<uint?> MajorAtAsync(string directory) =>
        PostgresImage.MajorIn(await readAsync(Path.GetFullPath($"/{directory}/PG_VERSION")));

    private SuccessorRefusal Refusal(string cause, uint major, PostgresImage image, Mount own)
    {
        var layout = $"the mount at {own.Target}";
        if (DatabaseSpecs.DataVariableOf(_running) is { } variable)
        {
            layout += $" and PGDATA={variable}";
        }

        var remedy = image.Major.CompareTo(major) switch
        {
            > 0 => $"convert the data with \"swarmctl service upgrade-database {task.ServiceAnnotations.Name}\"",
            0 => $"keep {layout}",
            _ => $"keep version {major} and {layout}, or undo an upgrade with \"swarmctl backup undo\"",
        };
        return new SuccessorRefusal($"PostgreSQL {image.Major} {cause}, so the running server is kept; {remedy}");
    }
}
