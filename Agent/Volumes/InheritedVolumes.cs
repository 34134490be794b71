using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;
using Mount = SwarmOrleans.Contracts.Mount;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// Passes data from the engine's own anonymous volumes, which a slot had before its service was marked as a project's,
/// to the volumes that take their place. One rename does it, even under a running container, and never over data.
/// </summary>
internal static class InheritedVolumes
{
    private const int AnonymousNameLength = 64;

    /// <returns>A warning for each volume that starts without that data.</returns>
    public static async Task<List<string>> TakeAsync(
        DockerClient client, SwarmTask task, CancellationToken cancellationToken)
    {
        var warnings = new List<string>();
        var mounts = task.Spec.Container.Mounts.Where(AnonymousVolumes.IsAnonymous).ToList();
        if (mounts.Count == 0 || task.Spec is not { Project.VolumeRenewals: 0, OneOff: null })
        {
            return warnings;
        }

        var predecessor = await FindPredecessorAsync(client, task, cancellationToken);
        foreach (var mount in mounts)
        {
            var target = LocalMounts.Normalize(mount.Target);
            var old = predecessor?.Mounts?.FirstOrDefault(point => IsAnonymous(point) && point.Destination == target);
            if (old is null)
            {
                continue;
            }

            try
            {
                await MoveAsync(client, old.Name!, mount, cancellationToken);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                warnings.Add($"{target} starts without the data of volume {old.Name}: {e.Message}");
            }
        }

        return warnings;
    }

    private static bool IsAnonymous(MountPoint mount) =>
        mount is { Type: "volume", Driver: "local", Name.Length: AnonymousNameLength }
        && mount.Name.All(char.IsAsciiHexDigitLower);

    /// <summary>The slot's last container that has run. The engine lists the newest first.</summary>
    public static async Task<ContainerListResponse?> FindPredecessorAsync(
        DockerClient client, SwarmTask task, CancellationToken cancellationToken)
    {
        var filter = EngineNetworkCalls.Filter("label", $"com.docker.swarm.service.id={task.ServiceId}");
        var parameters = new ContainersListParameters { All = true, Filters = filter };
        var slot = $"/{ContainerMapper.NameOf(task)[..^task.Id.Length]}";
        var containers = await client.Containers.ListContainersAsync(parameters, cancellationToken);
        return containers.FirstOrDefault(
            c => c.State != "created" && c.HasName(name => name.StartsWith(slot, StringComparison.Ordinal)));
    }

    private static async Task MoveAsync(
        DockerClient client, string source, Mount mount, CancellationToken cancellationToken)
    {
        var parameters = new VolumesCreateParameters
        {
            Name = mount.Source,
            Driver = "local",
            Labels = new Dictionary<string, string>(mount.VolumeOptions.Labels),
        };
        var from = (await client.Volumes.InspectAsync(source, cancellationToken)).Mountpoint;
        var to = (await client.Volumes.CreateAsync(parameters, cancellationToken)).Mountpoint;
        if (!VolumeFiles.HasData(to))
        {
            // The engine does not sync a new volume's directory.
            DurableFile.FlushDirectory(Path.GetDirectoryName(Path.GetDirectoryName(to))!);
            VolumeFiles.Exchange(from, to);
        }
    }
}
