using System.Net;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Agent.Networks;

/// <summary>What the probes say about a path, and why it fails. Pure.</summary>
internal sealed record PathState(PathRules Rules)
{
    private const string Encrypt = "run \"swarmctl cluster update default --encrypt-traffic\"";

    /// <summary>The peer answers at the endpoint in use.</summary>
    public bool Reaches { get; init; }

    /// <summary>The peer's probes arrive.</summary>
    public bool IsReached { get; init; }

    public bool HasRoute { get; init; } = true;

    /// <summary>An address at which the peer answers, but which the rules forbid.</summary>
    public IPAddress? Alternative { get; init; }

    /// <summary>WireGuard replies to where a packet came from. VXLAN needs both directions.</summary>
    public bool Works => Rules.IsTunnel ? Reaches || (IsReached && Alternative is not null) : Reaches && IsReached;

    private NetworkNode Self => Rules.Self;

    private NetworkNode Peer => Rules.Peer;

    private int Port => (Reaches ? Self : Peer).PortOf(Rules.IsTunnel);

    /// <summary>The pair, the port, the cause and the remedy.</summary>
    public string DescribeFailure()
    {
        var pair = Reaches
            ? $"{Peer.Hostname} cannot reach {Self.Hostname}"
            : $"{Self.Hostname} cannot reach {Peer.Hostname}";
        var failure = $"{pair} on UDP port {Port} ({(Rules.IsTunnel ? "WireGuard" : "VXLAN")})";
        return Explain() is { } why ? $"{failure}: {why.Cause}; {why.Remedy}" : $"{failure}; allow it between them";
    }

    /// <summary>Null if a blocked port is the only explanation.</summary>
    public (string Cause, string Remedy)? Explain()
    {
        if (Works)
        {
            return null;
        }

        NetworkNode[] both = [Peer, Self];
        if (!Rules.IsTunnel && Array.Find(both, LacksIPv4) is { } other)
        {
            return ($"{other.Hostname} has no IPv4 address, which unencrypted traffic needs", Encrypt);
        }

        return ExplainAddress() ?? ExplainNat();
    }

    private static bool LacksIPv4(NetworkNode node) => node.IsAddressExplicit
        ? !IPAddress.Parse(node.Address).IsIPv4()
        : node.LocalAddresses.Count > 0 && !node.Interfaces().Any(NodePaths.IsIPv4);

    private static bool Has(NetworkNode node, string address) => node.Interfaces().Contains(NodePaths.Parse(address));

    private static bool HasForeignAddress(NetworkNode node) =>
        node.IsAddressExplicit && !Has(node, node.Address) && !node.ObservedAddresses.Contains(node.Address);

    private static string? NatAddressOf(NetworkNode node) =>
        node.ObservedAddresses.FirstOrDefault(address => node.LocalAddresses.Count > 0 && !Has(node, address));

    private (string Cause, string Remedy)? ExplainAddress()
    {
        if (!Reaches && Alternative is not null && Peer.IsAddressExplicit)
        {
            return (
                $"{Peer.Hostname} answers at {Alternative}, but not at its configured address {Peer.Address}",
                $"correct --data-path-addr on {Peer.Hostname}, or open the way to that address");
        }

        if (Array.Find(Reaches ? [Self] : [Peer, Self], (NetworkNode node) => HasForeignAddress(node)) is { } wrong)
        {
            return (
                $"no interface of {wrong.Hostname} has its configured address {wrong.Address}",
                $"correct --data-path-addr on {wrong.Hostname}, or forward UDP port {Port} from that address");
        }

        if (!Reaches && Alternative is not null && AddressScope.IsPublic(Alternative))
        {
            return (
                $"{Peer.Hostname} answers only at its public address {Alternative}, and unencrypted traffic stays on "
                + "the private network",
                $"restore that network and UDP port {Port} in it, or {Encrypt}");
        }

        if (!HasRoute)
        {
            return (
                $"{Self.Hostname} has no route to an address of {Peer.Hostname}, such as {Peer.Address}",
                "give both an address in one network, or of one IP version");
        }

        return null;
    }

    private (string Cause, string Remedy)? ExplainNat()
    {
        if (!Rules.IsTunnel)
        {
            var target = Reaches ? Self : Peer;
            return NatAddressOf(target) is { } outer
                ? ($"{target.Hostname} is behind NAT at {outer}", $"allow and forward UDP port {Port}, or {Encrypt}")
                : null;
        }

        if (NatAddressOf(Self) is { } own && NatAddressOf(Peer) is { } theirs && own != theirs)
        {
            return ("both are behind NAT", $"allow and forward UDP port {Port} to one of them");
        }

        return null;
    }
}
