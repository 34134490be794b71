using Docker.DotNet.Models;

namespace SwarmOrleans.Agent.Docker;

/// <summary>Reads the entries of an engine's container list.</summary>
internal static class ListedContainers
{
    /// <summary>Names begin with a slash. The engine may list a container without any.</summary>
    public static bool HasName(this ContainerListResponse container, Func<string, bool> matches) =>
        container.Names is { } names && names.Any(matches);
}
