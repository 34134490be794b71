using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Shipping;

/// <summary>What the cluster has of a project, and where services that cannot move go.</summary>
/// <param name="NodeId">The recorded node, else the one with the project directory, else a usable one.</param>
/// <param name="NodeName">Its hostname.</param>
/// <param name="HasDirectory">That node has the project directory, and shipping was not requested.</param>
internal sealed record ProjectSite(string NodeId, string NodeName, bool HasDirectory)
{
    /// <summary>The deployed services; empty when the mounts are being relocated.</summary>
    public IReadOnlyList<ServiceSpec> Deployed { get; init; } = [];

    /// <summary>The names of the deployed services that have tasks on other nodes.</summary>
    public IReadOnlyCollection<string> Elsewhere { get; init; } = [];

    /// <summary>The volumes that a deployed service mounts or a claim holds. They stay on their nodes.</summary>
    public IReadOnlyCollection<string> PlacedVolumes { get; init; } = [];

    /// <summary>The paths at which this node has data, and no other.</summary>
    public IReadOnlyCollection<string> OnlyHere { get; init; } = [];

    /// <summary>The paths at which a node has data that the client does not see, with that node's hostname.</summary>
    public IReadOnlyDictionary<string, string> ForeignData { get; init; } = new Dictionary<string, string>();
}
