using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Docker;

/// <summary>Finds the containers that mount a volume, or that bind a path or something below it.</summary>
internal static class MountingContainers
{
    private static bool Matches(MountPoint mount, string source) => LocalMounts.IsBind(source)
        ? mount.Type == "bind"
            && $"{LocalMounts.Normalize(mount.Source)}/".StartsWith($"{source}/", StringComparison.Ordinal)
        : mount.Name == source;

    /// <summary>Running or not. The engine's filter knows neither the sources of bind mounts nor nesting.</summary>
    public static async Task<IList<ContainerListResponse>> ListAsync(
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

        var ownId = OwnContainer.ReadId();
        return [.. containers.Where(c => c.ID != ownId && c.Mounts?.Any(mount => Matches(mount, source)) == true)];
    }

    /// <summary>The IDs of those that may write to it.</summary>
    public static async Task<List<string>> WritersAsync(
        DockerClient client, string source, CancellationToken cancellationToken) =>
        [.. (await ListAsync(client, source, cancellationToken)).Where(c => Writes(c, source)).Select(c => c.ID)];

    public static bool Writes(ContainerListResponse container, string source) =>
        container.Mounts?.Any(mount => mount.RW && Matches(mount, source)) == true;
}
