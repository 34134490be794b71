using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The paths that are kept with a node's item. Pure.</summary>
internal static class NodePaths
{
    /// <summary>A node without a key for path probes is reached at its one address.</summary>
    public static bool FindsPaths(this NetworkNode node) => !node.PathKey.IsEmpty;

    public static int PortOf(this NetworkNode node, bool isTunnel) =>
        (ushort)(isTunnel ? Mesh.EncryptionPort(node.Port) : node.Port);

    public static NodePath PathOf(this NetworkNode node, bool isTunnel) =>
        (isTunnel ? node.TunnelPath : node.PlainPath) ?? DefaultOf(node, isTunnel);

    public static IPEndPoint? Target(this NodePath path) => IPEndPoint.TryParse(path.Endpoint, out var to) ? to : null;

    public static bool IsIPv4(this IPAddress address) => address.AddressFamily == AddressFamily.InterNetwork;

    /// <summary>Null unless it is an address in its usual spelling. Nodes report them, and scripts get them.</summary>
    public static IPAddress? Parse(string text)
    {
        var hasScope = text.Contains('%', StringComparison.Ordinal);
        return !hasScope && IPAddress.TryParse(text, out var address) && address.ToString() == text ? address : null;
    }

    public static IEnumerable<IPAddress> Interfaces(this NetworkNode node) =>
        node.LocalAddresses.Select(text => Parse(text.Split('/')[0])).OfType<IPAddress>();

    /// <summary>A new version of an item, with the paths of the earlier one.</summary>
    public static NetworkNode Continue(NetworkNode node, NetworkNode? earlier)
    {
        if (!node.FindsPaths() || node.PlainPath is not null)
        {
            return node;
        }

        var keepsFlag = earlier is { IsAddressExplicit: true }
            && earlier.Address == node.Address
            && earlier.Port == node.Port;
        var known = node.IsAddressExplicit && !keepsFlag ? node : earlier;
        return new NetworkNode(node)
        {
            PlainPath = known?.PathOf(isTunnel: false) ?? new NodePath(),
            TunnelPath = known?.PathOf(isTunnel: true) ?? new NodePath(),
        };
    }

    /// <summary>Gives the items that an earlier release has saved the paths that it used.</summary>
    public static AssignmentsMessage Adopt(AssignmentsMessage snapshot)
    {
        foreach (var item in snapshot.Changes.Select(change => change.Assignment?.NetworkItem))
        {
            if (item?.Node is { } node)
            {
                item.Node = Continue(node, node);
            }
        }

        return snapshot;
    }

    private static NodePath DefaultOf(NetworkNode node, bool isTunnel)
    {
        if (Parse(node.Address) is not { } address || !(isTunnel || address.IsIPv4()))
        {
            return new NodePath();
        }

        return new NodePath { Endpoint = new IPEndPoint(address, node.PortOf(isTunnel)).ToString() };
    }
}
