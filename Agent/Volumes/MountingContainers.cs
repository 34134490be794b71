using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Finds the containers that mount a volume, or that bind a path or something below it.</summary>
internal static class MountingContainers
{
    // Monitoring tools bind these, and write to no application's data.
    private static readonly string[] SystemDirectories = ["/etc", "/tmp", "/usr", "/var", "/var/lib", "/var/log"];

    /// <summary>Running or not.</summary>
    public static async Task<IList<ContainerListResponse>> ListAsync(
        DockerClient client, string source, CancellationToken cancellationToken)
    {
        var containers = await CandidatesAsync(client, source, cancellationToken);
        return [.. containers.Where(c => !LocalMounts.IsBind(source) || c.Mounts?.Any(m => IsIn(m, source)) == true)];
    }

    /// <summary>The IDs of those that may write to it, also through a directory above it.</summary>
    public static async Task<List<string>> WritersAsync(
        DockerClient client, string source, CancellationToken cancellationToken) =>
        [.. (await CandidatesAsync(client, source, cancellationToken)).Where(c => Writes(c, source)).Select(c => c.ID)];

    public static bool Writes(ContainerListResponse container, string source) =>
        container.Mounts?.Any(mount => mount.RW && (mount.Name == source || Overlaps(mount, source))) == true;

    private static bool Overlaps(MountPoint mount, string source) => mount.Type == "bind"
        && !SystemDirectories.Contains(LocalMounts.Normalize(mount.Source))
        && LocalMounts.Overlap(LocalMounts.Normalize(mount.Source), source);

    private static bool IsIn(MountPoint mount, string source) =>
        Overlaps(mount, source) && LocalMounts.Normalize(mount.Source).Length >= source.Length;

    // The engine's filter knows neither the sources of bind mounts nor nesting.
    private static async Task<IEnumerable<ContainerListResponse>> CandidatesAsync(
        DockerClient client, string source, CancellationToken cancellationToken)
    {
        var isBind = LocalMounts.IsBind(source);
        var parameters = new ContainersListParameters { All = true };
        if (!isBind)
        {
            parameters.Filters = EngineNetworkCalls.Filter("volume", source);
        }

        var containers = await Errors.TranslateAsync(
            () => client.Containers.ListContainersAsync(parameters, cancellationToken), isRepeated: true);
        if (!isBind)
        {
            return containers;
        }

        await ResolveBoundVolumesAsync(client, containers, cancellationToken);
        var ownId = OwnContainer.ReadId();
        return containers.Where(container => container.ID != ownId);
    }

    // A volume with the option o=bind is a bind mount of its device.
    private static async Task ResolveBoundVolumesAsync(
        DockerClient client, IEnumerable<ContainerListResponse> containers, CancellationToken cancellationToken)
    {
        var mounts = containers.SelectMany(container => container.Mounts ?? []).Where(m => m.Type == "volume").ToList();
        if (mounts.Count == 0)
        {
            return;
        }

        var parameters = new VolumesListParameters { Filters = EngineNetworkCalls.Filter("driver", "local") };
        var listed = await Errors.TranslateAsync(
            () => client.Volumes.ListAsync(parameters, cancellationToken), isRepeated: true);
        var devices = (listed.Volumes ?? []).ToDictionary(volume => volume.Name, DockerGuardedEngine.DeviceOf);
        foreach (var mount in mounts)
        {
            if (devices.GetValueOrDefault(mount.Name ?? "") is { Length: > 0 } device)
            {
                mount.Type = "bind";
                mount.Source = device;
            }
        }
    }
}
