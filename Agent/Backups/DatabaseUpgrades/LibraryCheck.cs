using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>Tells whether another image would change the C library under a running PostgreSQL (BAK-111).</summary>
/// <param name="task">The running server.</param>
/// <param name="probeAsync">Describes its image.</param>
/// <param name="askAsync">Lists its databases that depend on the library; null if the server does not tell.</param>
internal sealed class LibraryCheck(
    SwarmTask task, Func<Task<PostgresImage?>> probeAsync, Func<Task<IReadOnlyList<DatabaseCollation>?>> askAsync)
{
    private const int FirstRecordingMajor = 15;

    /// <returns>Null if the library stays, or if no database depends on it.</returns>
    public async Task<SuccessorRefusal?> FindRefusalAsync(ContainerSpec next, PostgresImage image)
    {
        if (image.Library.Length == 0)
        {
            return null;
        }

        if (await probeAsync() is not { Library.Length: > 0 } running || running.Library == image.Library)
        {
            return null;
        }

        // The return to the library that has built the indexes is a repair.
        var databases = await askAsync();
        if (databases?.All(database => image.Library == $"glibc {database.RecordedVersion}") == true)
        {
            return null;
        }

        var tag = next.Image.Split('@')[0];
        var name = task.ServiceAnnotations.Name;
        var example = running.Release.Length > 0 ? $", such as {running.Major}-{running.Release}" : "";
        var rebuild = running.Major >= FirstRecordingMajor
            ? "as \"swarmctl status\" then says"
            : "with reindexdb --all";
        var reason = $"{tag} has {image.Library} instead of {running.Library}, which can break the indexes on "
            + $"text, so the server keeps its image; name a tag with {running.Library}{example}, or move on: "
            + $"run \"swarmctl service stop {name}\", deploy again, and rebuild the indexes {rebuild}";
        return new SuccessorRefusal(reason);
    }
}
