using Docker.DotNet;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// Tells a volume's data from the files that the engine has copied into it from an image (VOL-30). A marker beside the
/// volume's <c>_data</c> directory is newer than all those files.
/// </summary>
internal static class UnwrittenVolumes
{
    private const string MarkerName = "swarmorleans-created";
    private const string DataName = "_data";

    /// <summary>False if the volume cannot be read.</summary>
    /// <param name="directory">The volume's directory, which holds its mount point.</param>
    public static bool IsUnwritten(string directory)
    {
        try
        {
            var createdAt = FileTrees.LastChangeOf(Path.Combine(directory, MarkerName));
            var data = Path.Combine(directory, DataName);
            return Directory.Exists(data) && FileTrees.LastChangeOf(data, enough: createdAt) <= createdAt;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Marks the volumes that do not exist before a container's creation, and do afterwards.</summary>
    public static async Task MarkAsync(DockerClient client, SwarmTask task, Func<Task> createContainer)
    {
        var missing = new List<string>();
        foreach (var name in StartGuard.LocalVolumesOf(task))
        {
            if (await client.Volumes.InspectAsync(name).OrNullAsync() is null)
            {
                missing.Add(name);
            }
        }

        await createContainer();
        foreach (var name in missing)
        {
            if (await client.Volumes.InspectAsync(name).OrNullAsync() is { Mountpoint: { } mountPoint })
            {
                Mark(Path.GetDirectoryName(mountPoint)!);
            }
        }
    }

    private static void Mark(string directory)
    {
        try
        {
            File.Open(Path.Combine(directory, MarkerName), FileMode.CreateNew).Dispose();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // Another task has marked it. Without a marker, the image's files count as data.
        }
    }
}
