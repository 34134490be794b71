using SwarmOrleans.Contracts;

namespace SwarmOrleans.Store;

/// <summary>
/// The keys of things that exist once in a swarm, and that objects hold. The keys decide conflicts when a transaction is applied: their spelling belongs to the log.
/// </summary>
public static class StoreKeys
{
    /// <summary>Held by the network that is the ingress network.</summary>
    public const string IngressNetwork = "ingress";

    /// <summary>Held by every service that publishes a port through the ingress network.</summary>
    public const string UseOfIngress = "uses-ingress";

    /// <summary>Held by every service that has a route.</summary>
    public const string UseOfRoutes = "uses-routes";

    /// <summary>Held by every release that has no outcome yet.</summary>
    public const string RunningRelease = "running-release";

    /// <summary>Held by every release of the stack.</summary>
    public static string ReleaseOf(string stack) => $"release-of/{stack}";

    /// <summary>Held by the release of the stack with that number.</summary>
    public static string ReleaseNumber(string stack, ulong number) =>
        FormattableString.Invariant($"release/{number}/{stack}");

    /// <summary>Held by the service that has the route with this host and path.</summary>
    public static string Route(string name) => $"route/{name}";

    /// <summary>Held by every service with a route that takes its passwords from the secret of that name.</summary>
    public static string RouteSecret(string name) => $"route-secret/{name?.ToLowerInvariant()}";

    /// <summary>Held by every service whose spec or endpoint publishes the port that way.</summary>
    /// <param name="mode">Through the ingress network, or on the task's node.</param>
    /// <param name="protocol">Protocols have their own ports.</param>
    /// <param name="number">Published port, 1 to 65535.</param>
    public static string PublishedPort(PortConfig.Types.PublishMode mode, PortConfig.Types.Protocol protocol, uint number) =>
        FormattableString.Invariant($"port/{(int)mode}/{(int)protocol}/{number}");

    /// <summary>Held by the service, node or task that has the address.</summary>
    /// <param name="networkId">Networks have their own addresses.</param>
    /// <param name="address">With or without a prefix.</param>
    public static string Address(string networkId, string address)
    {
        var slash = address.IndexOf('/', StringComparison.Ordinal);
        return $"address/{networkId}/{(slash < 0 ? address : address[..slash])}";
    }

    /// <summary>Held by the operation that keeps tasks off a node's copy of a volume.</summary>
    public static string VolumeLock(string nodeId, string volume) => $"volume/{nodeId}/{volume}";

    /// <summary>The locks that an operation holds in its current phase.</summary>
    public static IEnumerable<string> VolumeLocks(VolumeOperation operation) => operation is { IsLocking: true }
        ? operation.NodeIds.SelectMany(node => operation.Volumes.Select(volume => VolumeLock(node, volume))).Distinct()
        : [];

    /// <summary>Held by every stored image with that name.</summary>
    public static string ImageName(string name) => $"image/{name}";

    /// <summary>Held by the stored image that has the tag.</summary>
    public static string ImageTag(string name, string tag) => $"image-tag/{name}:{tag}";

    /// <summary>Held by every service whose spec or previous spec names the stored image.</summary>
    public static string UseOfImage(string imageId) => $"uses-image/{imageId}";

    /// <summary>Held by the network one of whose subnets has the id on the wire.</summary>
    public static string Vxlan(string id) => $"vxlan/{id}";

    /// <summary>Held by every service whose rollout has not started and depends on the service with that name.</summary>
    public static string WaitsFor(string serviceName)
    {
        return $"waits-for/{serviceName.ToLowerInvariant()}";
    }

    /// <summary>Held by the network that has the subnet.</summary>
    public static string SubnetItself(Subnet subnet) => $"subnet/{subnet}";

    /// <summary>Held by every network that has a subnet inside of this one, itself left out.</summary>
    public static string SubnetInside(Subnet subnet) => $"subnets-in/{subnet}";
}
