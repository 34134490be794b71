using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Stacks;

/// <summary>The nodes and tasks of a network, as <c>network inspect</c> of either client shows them. Pure.</summary>
internal sealed class NetworkMembers(Network network, IEnumerable<Node> nodes, IEnumerable<SwarmTask> tasks)
{
    /// <summary>The tasks that run with an address in it.</summary>
    public IReadOnlyList<SwarmTask> Tasks { get; } =
    [
        .. tasks.Where(task => task is { Status.State: TaskState.Running, IsLost: false })
            .Where(task => task.Networks.Any(attachment => attachment.Network?.Id == network.Id))
            .OrderBy(task => task.Slot),
    ];

    /// <summary>The nodes that exchange its packets.</summary>
    public IEnumerable<Node> Peers
    {
        get
        {
            var isOverlay = network.DriverState?.Name == "overlay";
            var hosts = Tasks.Select(task => task.NodeId).ToHashSet();
            return nodes.Where(node => isOverlay && node.Status?.State == NodeStatus.Types.State.Ready)
                .Where(node => network.Spec.Ingress || hosts.Contains(node.Id))
                .OrderBy(node => node.Description?.Hostname, StringComparer.Ordinal);
        }
    }

    public static string AddressOf(Node? node) =>
        node?.Description?.NetworkOffer?.Address is { Length: > 0 } own ? own : node?.Status?.Addr ?? "";

    public string AddressOf(SwarmTask task) =>
        task.Networks.First(own => own.Network?.Id == network.Id).Addresses.FirstOrDefault("").Split('/')[0];

    public string AddressOf(Service service) =>
        service.Endpoint?.VirtualIps.FirstOrDefault(ip => ip.NetworkId == network.Id)?.Addr.Split('/')[0] ?? "";
}
