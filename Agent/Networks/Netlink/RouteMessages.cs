using System.Net;
using static SwarmOrleans.Agent.Networks.NetlinkAttribute;
using static SwarmOrleans.Agent.Networks.NetlinkMessage;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The messages for IPv4 addresses and routes. Numbers are those of <c>linux/rtnetlink.h</c>. Pure.</summary>
internal static class RouteMessages
{
    public const byte MainTable = 254;

    private const ushort NewAddress = 20;
    private const ushort NewRoute = 24;
    private const ushort GetRoutes = 26;
    private const ushort NewRule = 32;

    private const byte Inet = 2;
    private const byte HostPrefix = 32;
    private const byte BootProtocol = 3;
    private const byte GlobalScope = 0;
    private const byte LinkScope = 253;
    private const byte Unicast = 1;
    private const byte LookUpTable = 1;
    private const int OnLinkFlag = 4;
    private const int RouteHeaderSize = 12;

    private const ushort LocalAddress = 2;
    private const ushort Destination = 1;
    private const ushort OutputDevice = 4;
    private const ushort Gateway = 5;
    private const ushort PreferredSource = 7;
    private const ushort RuleSource = 2;
    private const ushort RulePriority = 6;
    private const ushort RuleMark = 10;

    /// <summary>Gives the device with that index a /32 address.</summary>
    public static NetlinkMessage AddAddress(int device, IPAddress address)
    {
        byte[] header = [Inet, HostPrefix, 0, GlobalScope];
        var body = Join(header, BitConverter.GetBytes(device), Bytes(LocalAddress, address.GetAddressBytes()));
        return new($"add the address {address}", NewAddress, Acknowledge | Create | Exclusive, body);
    }

    /// <summary>Routes one address to the device with that index, in place of any other route to it.</summary>
    public static NetlinkMessage ReplaceHostRoute(int device, IPAddress address)
    {
        var header = RouteHeader(HostPrefix, MainTable, LinkScope, flags: 0);
        var body = Join(header, Bytes(Destination, address.GetAddressBytes()), Number(OutputDevice, device));
        return new($"add the route to {address}", NewRoute, Acknowledge | Create | Replace, body);
    }

    /// <summary>The gateway counts as a neighbor of the device with that index.</summary>
    public static NetlinkMessage AddDefaultRoute(byte table, int device, IPAddress gateway)
    {
        var header = RouteHeader(prefix: 0, table, GlobalScope, OnLinkFlag);
        var body = Join(header, Bytes(Gateway, gateway.GetAddressBytes()), Number(OutputDevice, device));
        return new($"add a default route to table {table}", NewRoute, Acknowledge | Create | Exclusive, body);
    }

    public static NetlinkMessage GetRoute(IPAddress address)
    {
        var body = Join(QueryHeader(HostPrefix), Bytes(Destination, address.GetAddressBytes()));
        return new($"find the route to {address}", GetRoutes, Acknowledge, body);
    }

    /// <summary>The source address of the route that <see cref="GetRoute"/> has found.</summary>
    public static IPAddress SourceOf(byte[] route) => new(Find(route.AsSpan(RouteHeaderSize), PreferredSource));

    public static NetlinkMessage DumpRoutes() => new("list the routes", GetRoutes, Dump, QueryHeader(prefix: 0));

    /// <summary>Whether a reply to <see cref="DumpRoutes"/> is a default route of the main table.</summary>
    public static bool IsMainDefault(ReadOnlySpan<byte> route) => route is [Inet, 0, _, _, MainTable, ..];

    /// <summary>Packets from the address use the table. The rule may exist.</summary>
    public static NetlinkMessage AddSourceRule(int priority, IPAddress source, byte table) =>
        AddRule(priority, HostPrefix, table, Bytes(RuleSource, source.GetAddressBytes()));

    /// <summary>Packets with the mark use the table. The rule may exist.</summary>
    public static NetlinkMessage AddMarkRule(int priority, int mark, byte table) =>
        AddRule(priority, sourcePrefix: 0, table, Number(RuleMark, mark));

    private static NetlinkMessage AddRule(int priority, byte sourcePrefix, byte table, byte[] selector)
    {
        byte[] header = [Inet, 0, sourcePrefix, 0, table, 0, 0, LookUpTable, 0, 0, 0, 0];
        var body = Join(header, Number(RulePriority, priority), selector);
        const int Flags = Acknowledge | Create | Exclusive;
        return new($"add routing rule {priority}", NewRule, Flags, body) { ExpectedError = Errno.Exists };
    }

    private static byte[] QueryHeader(byte prefix) => [Inet, prefix, .. new byte[RouteHeaderSize - 2]];

    private static byte[] RouteHeader(byte prefix, byte table, byte scope, int flags) =>
        Join([Inet, prefix, 0, 0, table, BootProtocol, scope, Unicast], BitConverter.GetBytes(flags));
}
