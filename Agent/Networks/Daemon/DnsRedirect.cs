using System.Net;
using System.Net.Sockets;
using static SwarmOrleans.Agent.Networks.NftExpressions;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The table of <see cref="EndpointScripts.DnsRules"/>, as netlink messages. Pure.</summary>
internal static class DnsRedirect
{
    public const string Table = "swarm_dns";

    private const int DnsPort = 53;
    private const byte DestinationUnreachable = 3;

    private static readonly IPAddress Engine = IPAddress.Parse("127.0.0.11");
    private static readonly IPAddress Daemon = IPAddress.Parse(EndpointScripts.DnsAddress);

    public static NetlinkMessage[] Content(int udpPort, int tcpPort) =>
    [
        NftMessages.AddChain(Table, "out", "nat", NftMessages.OutputHook, priority: -110),
        NftMessages.AddChain(Table, "quiet", "filter", NftMessages.OutputHook, priority: 0),
        Redirect(ProtocolType.Udp, udpPort),
        Redirect(ProtocolType.Tcp, tcpPort),
        NftMessages.AddRule(Table, "quiet", IcmpTypeIs(DestinationUnreachable), ReplySourceIs(Daemon), Drop()),
    ];

    private static NetlinkMessage Redirect(ProtocolType protocol, int port) => NftMessages.AddRule(
        Table,
        "out",
        DestinationIs(Engine),
        SourceIsNot(Daemon),
        ProtocolIs(protocol),
        DestinationPortIs(DnsPort),
        Dnat(Daemon, port));
}
