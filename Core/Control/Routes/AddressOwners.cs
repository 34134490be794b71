using System.Net;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Utilities.Ssh;

namespace SwarmOrleans.Control.Routes;

/// <summary>The addresses of present and former nodes, to which DNS records may lead. Pure.</summary>
public static class AddressOwners
{
    /// <summary>How many removed nodes are remembered.</summary>
    public const int MaxFormerNodes = 200;

    private const int MaxAddresses = 32;
    private const int MaxNameLength = 64;

    /// <summary>The IDs of the nodes that are down or removed, by those addresses that no live node has.</summary>
    public static Dictionary<IPAddress, string> Dead(StoreView view)
    {
        var owners = new Dictionary<IPAddress, string>();
        foreach (var former in view.Cluster?.FormerNodes ?? [])
        {
            Add(former.Id, Parse(former.Addresses));
        }

        foreach (var node in view.All<Node>().Where(TaskFacts.IsDown))
        {
            Add(node.Id, AddressesOf(view, node));
        }

        if (owners.Count == 0)
        {
            return owners;
        }

        var live = view.All<Node>().Where(node => !TaskFacts.IsDown(node));
        foreach (var address in live.SelectMany(node => AddressesOf(view, node)))
        {
            owners.Remove(address);
        }

        return owners;

        void Add(string nodeId, IEnumerable<IPAddress> addresses)
        {
            foreach (var address in addresses)
            {
                owners[address] = nodeId;
            }
        }
    }

    /// <summary>The addresses that lead to a node. One that is down or removed loses those of live nodes.</summary>
    public static HashSet<IPAddress> Of(StoreView view, string nodeId)
    {
        if (view.Find<Node>(nodeId) is { } node && !TaskFacts.IsDown(node))
        {
            return [.. AddressesOf(view, node)];
        }

        return [.. Dead(view).Where(owner => owner.Value == nodeId).Select(owner => owner.Key)];
    }

    /// <summary>Adds a node that is being removed to a clone of the cluster.</summary>
    internal static void Remember(StoreView view, Cluster cluster, Node node)
    {
        var addresses = AddressesOf(view, node).Select(address => address.ToString()).ToList();
        if (addresses.Count == 0)
        {
            return;
        }

        var name = Truncation.To(MaxNameLength, node.DisplayName());
        var kept = cluster.FormerNodes.Where(former => !former.Addresses.All(addresses.Contains)).ToList();
        kept.Add(new FormerNode { Id = node.Id, Name = name, Addresses = { addresses } });
        cluster.FormerNodes.Clear();
        cluster.FormerNodes.AddRange(kept.TakeLast(MaxFormerNodes));
    }

    private static IEnumerable<IPAddress> AddressesOf(StoreView view, Node node)
    {
        var manager = view.Find<Manager>(node.Id);
        var offer = node.Description?.NetworkOffer;
        string?[] texts =
        [
            node.Status?.Addr,
            manager?.Addr,
            offer?.Address,
            SshHostOf(node),
            .. node.ReachedAt,
            .. offer?.LocalAddresses ?? [],
            .. manager?.LocalAddrs ?? [],
        ];
        return Parse(texts).Distinct().Take(MaxAddresses);
    }

    // Behind NAT, only ssh may know the public address. With a port, that may be a shared gateway's.
    private static string? SshHostOf(Node node) =>
        SshUrlSyntax.Parse(node.SshDestination)?.Groups is { } url && !url["port"].Success ? url["host"].Value : null;

    // Each may have a port or a prefix length.
    private static IEnumerable<IPAddress> Parse(IEnumerable<string?> texts)
    {
        foreach (var text in texts.OfType<string>())
        {
            if (IPEndPoint.TryParse(text.Split('/')[0], out var endpoint) && !IPAddress.IsLoopback(endpoint.Address))
            {
                yield return endpoint.Address.IsIPv4MappedToIPv6 ? endpoint.Address.MapToIPv4() : endpoint.Address;
            }
        }
    }
}
