using System.Net;
using System.Net.Sockets;
using static SwarmOrleans.Agent.Networks.NftExpressions;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Connects a running container to the routing mesh. The engine does not know this interface, so it never becomes the
/// container's default route or the address of its host name.
/// </summary>
/// <param name="Address">The task's ingress address.</param>
/// <param name="Own">The address of the container's host name; null for the source of its default route.</param>
/// <param name="Mtu">The interface's MTU.</param>
internal sealed record IngressLink(IPAddress Address, IPAddress? Own, int Mtu)
{
    public const string Table = "swarm_ingress";

    private const int Mark = 0x4d000000;
    private const string Device = "ingress0";
    private const string CompleteAlias = "routing-mesh";
    private const byte ReplyTable = 77;
    private const int SourceRule = 77;
    private const int MarkRule = 78;
    private const int LooseReversePath = 2;

    private static readonly IPAddress Gateway = IPAddress.Parse("169.254.77.5");

    // Only the route to it is looked up.
    private static readonly IPAddress ExternalAddress = IPAddress.Parse("198.51.100.1");

    /// <summary>Connects the container that has this process.</summary>
    /// <exception cref="NetworkException">It failed, and can be repeated.</exception>
    public Task AttachAsync(long processId) => BlockingCall.RunAsync(() =>
    {
        using var container = NetworkNamespace.Open($"/proc/{processId}/ns/net");
        using var router = NetworkNamespace.Open(HostNames.RouterPath);
        Attach(router, container);
    });

    /// <summary>Idempotent: the alias marks a complete interface.</summary>
    internal void Attach(NetworkNamespace router, NetworkNamespace container)
    {
        if (container.IsHost)
        {
            throw new NetworkException("the container is in the host's network namespace");
        }

        using var socket = NetlinkSocket.OpenRoute(container);
        var found = socket.Get(LinkMessages.Get(Device) with { ExpectedError = Errno.NoDevice });
        if (found is not null && LinkMessages.AliasOf(found) == CompleteAlias)
        {
            return;
        }

        new RouterLink(Device, Address, Gateway, Mtu).Create(router, container);
        container.SetSysctl($"ipv4/conf/{Device}/rp_filter", LooseReversePath);
        AddRoutes(socket);
        var source = RouteMessages.SourceOf(socket.Get(RouteMessages.GetRoute(ExternalAddress))!);
        NftTable.Write(container, Table, Rules(Own ?? source, source));
        socket.Send(LinkMessages.SetAlias(Device, CompleteAlias));
    }

    private void AddRoutes(NetlinkSocket socket)
    {
        var index = LinkMessages.IndexOf(socket.Get(LinkMessages.Get(Device))!);
        socket.Send(RouteMessages.AddAddress(index, Address));
        socket.Send(LinkMessages.SetUp(Device));
        socket.Send(RouteMessages.AddDefaultRoute(ReplyTable, index, Gateway));
        socket.Send(RouteMessages.AddSourceRule(SourceRule, Address, ReplyTable));
        socket.Send(RouteMessages.AddMarkRule(MarkRule, Mark, ReplyTable));

        // A container on internal networks has none.
        var hasDefaultRoute = false;
        socket.Dump(RouteMessages.DumpRoutes(), route => hasDefaultRoute |= RouteMessages.IsMainDefault(route));
        if (!hasDefaultRoute)
        {
            socket.Send(RouteMessages.AddDefaultRoute(RouteMessages.MainTable, index, Gateway));
        }
    }

    // The table of IngressInterface.Rules.
    private NetlinkMessage[] Rules(IPAddress tcpTarget, IPAddress udpTarget) =>
    [
        NftMessages.AddChain(Table, "in", "nat", NftMessages.PreroutingHook, priority: -110),
        NftMessages.AddChain(Table, "out", "route", NftMessages.OutputHook, priority: -150),
        NftMessages.AddRule(Table, "in", InputDeviceIs(Device), ProtocolIs(ProtocolType.Udp), Dnat(udpTarget)),
        NftMessages.AddRule(Table, "in", InputDeviceIs(Device), ProtocolIs(ProtocolType.Tcp), Dnat(tcpTarget)),
        NftMessages.AddRule(Table, "out", IsReply(), OriginalDestinationIs(Address), SetMark(Mark)),
    ];
}
