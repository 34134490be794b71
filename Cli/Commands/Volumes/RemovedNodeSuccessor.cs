using SwarmOrleans.Compose.Shipping;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary>
/// Chooses where a project's pinned services go when their node was removed. A machine that is restored, or joins
/// again, has a new node ID.
/// </summary>
internal static class RemovedNodeSuccessor
{
    /// <summary>The node that has their directories, and of several the client's; null if there is none.</summary>
    public static DirectoryReport? Find(
        MountRecord record, IReadOnlyList<BindMount> mounts, IReadOnlyList<DirectoryReport> reports)
    {
        var written = WrittenSources(record, mounts);
        var candidates = reports.Where(report => report.HasDirectory).ToList();
        if (record.Directory is null && written.Count > 0)
        {
            // Only paths of the host are bound, so it does not matter where the project's files are.
            candidates = [.. reports.Where(report => written.TrueForAll(report.DataPaths.Contains))];
        }

        return candidates is [var only] ? only : candidates.Find(report => report.HasDirectory);
    }

    /// <summary>Another node that has, or may have, data that the successor lacks; null if there is none.</summary>
    public static DirectoryReport? FindRival(IReadOnlyList<string> emptySources, IReadOnlyList<DirectoryReport> reports)
    {
        if (emptySources.Count == 0)
        {
            return null;
        }

        return reports.FirstOrDefault(report => report.DataPaths.Any(emptySources.Contains))
            ?? reports.FirstOrDefault(report => report.Error.Length > 0);
    }

    /// <summary>The directories that the services write to, and in which the node has no data.</summary>
    public static List<string> EmptySources(
        MountRecord record, IReadOnlyList<BindMount> mounts, DirectoryReport successor) =>
        [.. WrittenSources(record, mounts).Except(successor.DataPaths)];

    private static List<string> WrittenSources(MountRecord record, IReadOnlyList<BindMount> mounts)
    {
        var written = mounts.Where(mount => record[mount.Name] == MountKind.Bound && !mount.Mount.Readonly)
            .Where(mount => !mount.IsOfProject || mount.IsWritableDirectory || mount.Type == SourceType.Missing)
            .Where(mount => !DockerSocketMount.Matches(mount.Mount));
        return [.. written.Select(mount => mount.Source).Distinct()];
    }
}
