using System.Net;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Security;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Networks;

/// <summary>What encrypted traffic demands of nodes (NET-20). Pure.</summary>
public static class TrafficRules
{
    /// <summary>Begins the reason for a refused session.</summary>
    public const string Refusal = "this swarm encrypts its traffic";

    /// <summary>The remedy for a node without WireGuard.</summary>
    public const string Install = "install wireguard-tools, and the kernel module or wireguard-go";

    /// <summary>The phase that nodes are told.</summary>
    public static TrafficPhase PhaseOf(Cluster? cluster) => cluster?.TrafficEncryption?.Phase ?? TrafficPhase.Off;

    /// <summary>It is on, or being switched.</summary>
    public static bool IsInUse(StoreView view) => PhaseOf(view.Cluster) != TrafficPhase.Off;

    /// <summary>The nodes that take part.</summary>
    public static List<Node> NodesOf(StoreView view) =>
    [
        .. view.All<Node>().Where(NetworkFacts.UsesSwarmdOverlay).OrderBy(n => n.DisplayName(), StringComparer.Ordinal),
    ];

    /// <summary>Where other nodes have seen or reached a node.</summary>
    public static IEnumerable<string> ObservedAddressesOf(Node node) => node.ReachedAt.Prepend(node.Status?.Addr ?? "")
        .Select(text => IPEndPoint.TryParse(text, out var endpoint) ? endpoint.Address.ToString() : null)
        .OfType<string>()
        .Distinct();

    /// <summary>Where routes reach a worker's host. It stays private while the session uses a public network.</summary>
    public static string HostAddressOf(Node node)
    {
        var offer = node.Description?.NetworkOffer;
        if (!AddressScope.IsPublic(node.Status.Addr)
            || !IPAddress.TryParse(offer?.JoinAddress, out var joined)
            || AddressScope.IsPublic(joined))
        {
            return node.Status.Addr;
        }

        return offer.LocalAddresses
            .OrderByDescending(text => IPNetwork.TryParse(text, out var subnet) && subnet.Contains(joined))
            .Select(text => text.Split('/')[0])
            .FirstOrDefault(address => !AddressScope.IsPublic(address), "");
    }

    /// <summary>Why a node must not register; null if it may.</summary>
    public static string? SessionRefusal(StoreView view, Node node, NodeDescription? description)
    {
        var next = new Node { Description = description };
        if (!IsInUse(view) || !next.UsesSwarmdOverlay())
        {
            return null;
        }

        // A member that has lost WireGuard keeps its tasks, and sends nothing.
        if (!next.CanEncrypt() && node.NetworkNumber == 0 && NodesOf(view).Exists(other => other.Id != node.Id))
        {
            return $"{Refusal}, and this node lacks WireGuard; {Install}";
        }

        return null;
    }

    /// <summary>Why the nodes cannot begin to encrypt.</summary>
    internal static IEnumerable<string> Obstacles(StoreView view)
    {
        if (view.Cluster?.Conversion is not null)
        {
            yield return "\"swarmctl node convert\" is unfinished";
        }

        var nodes = NodesOf(view);
        foreach (var node in nodes)
        {
            if (TaskFacts.IsDown(node))
            {
                yield return $"{node.DisplayName()} is down, and would return unencrypted: start or remove it";
            }
            else if (!node.CanEncrypt() && nodes.Count > 1)
            {
                yield return $"{node.DisplayName()} lacks WireGuard: {Install}";
            }
        }
    }
}
