namespace SwarmOrleans.Csi;

/// <summary>How to reach a plugin and its mounts.</summary>
/// <param name="Name">The driver name that volumes use.</param>
/// <param name="Socket">The path of its Unix socket.</param>
/// <param name="Root">The parent of the staging and publishing directories, as the plugin sees it.</param>
/// <param name="PropagatedPath">The host's path of a managed plugin's publishing directory; null if the plugin sees the host's paths.</param>
public sealed record CsiEndpoint(string Name, string Socket, string Root, string? PropagatedPath = null)
{
    /// <summary>Where the plugin stages a volume.</summary>
    public string StagingPath(string id) => Path.Join(Root, "staged", id);

    /// <summary>Where the plugin publishes a volume.</summary>
    public string TargetPath(string id) => Path.Join(Root, "published", id);

    /// <summary>Where the engine finds a published volume.</summary>
    public string HostPath(string id) => PropagatedPath is null ? TargetPath(id) : Path.Join(PropagatedPath, id);
}
