using System.Net;
using System.Net.Sockets;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Agent.Networks;

/// <summary>The host's real rules leave the swarm's own listeners their traffic.</summary>
public sealed class OwnPortRulesTests
{
    private const string Router = "192.0.2.2";
    private const string First = "192.0.2.10";
    private const string Second = "192.0.2.11";

    [Theory]
    [InlineData("", false, First, Second)]
    [InlineData(First, false, First, Router)]
    [InlineData("2001:db8::1", false, Router, Router)]
    [InlineData("", true, Router, Router)]
    [Covers("PRT-8")]
    public async Task OwnListener_KeepsItsAddressAndProtocol(string address, bool isUdp, string first, string second)
    {
        using var host = new ScratchNamespace();
        await host.RunAsync($"ip link set lo up; for a in {Router} {First} {Second}; do ip addr add $a dev lo; done");
        await host.LoadAsync(RouterTables.Outside(Router) + "add element ip swarmorleans ports { tcp . 4242 }\n");
        using var server = host.Space.Bind(SocketType.Stream, new IPEndPoint(IPAddress.Any, 4242));
        server.Listen();

        await host.LoadAsync(OwnPortRules.Of([new HostListener { Address = address, Port = 4242, IsUdp = isUdp }]));
        Assert.Equal((first, second), (await ArrivalAsync(First), await ArrivalAsync(Second)));

        await host.LoadAsync(OwnPortRules.Of([]));
        Assert.Equal(Router, await ArrivalAsync(First));

        async Task<string> ArrivalAsync(string destination)
        {
            using var client = host.Space.Bind(SocketType.Stream, new IPEndPoint(IPAddress.Any, 0));
            await client.ConnectAsync(IPAddress.Parse(destination), 4242, TestContext.Current.CancellationToken);
            using var accepted = await server.AcceptAsync(TestContext.Current.CancellationToken);
            return ((IPEndPoint)accepted.LocalEndPoint!).Address.ToString();
        }
    }

    [Theory]
    [InlineData("ports { tcp . 5432 }", "127.0.0.1")]
    [InlineData("bound { 127.0.0.1 . tcp . 5432 }", Router)]
    public async Task LoopbackListener_KeepsItsTraffic_UnlessItsAddressIsPublished(string published, string arrival)
    {
        using var host = new ScratchNamespace();
        await host.RunAsync($"ip link set lo up; ip addr add {Router} dev lo");
        await host.LoadAsync(RouterTables.Outside(Router) + $"add element ip swarmorleans {published}\n");
        await host.LoadAsync(OwnPortRules.Of([new HostListener { Address = "127.0.0.1", Port = 5432 }]));
        using var server = host.Space.Bind(SocketType.Stream, new IPEndPoint(IPAddress.Any, 5432));
        using var client = host.Space.Bind(SocketType.Stream, new IPEndPoint(IPAddress.Any, 0));
        server.Listen();

        await client.ConnectAsync(IPAddress.Loopback, 5432, TestContext.Current.CancellationToken);

        using var accepted = await server.AcceptAsync(TestContext.Current.CancellationToken);
        Assert.Equal(arrival, ((IPEndPoint)accepted.LocalEndPoint!).Address.ToString());
    }

    [Fact]
    public void RewrittenTable_HasTheExemptionsInTheSameTransaction()
    {
        var config = new RouterConfig(new RouterSelf(1, First, 4789, HostLink.Ethernet, false))
        {
            OwnPorts = OwnPortRules.Of([new HostListener { Port = 4242 }]),
        };

        var transactions = RouterScript.Restore(config, new LoadBalancerRules()).Split("nft -f -");

        var ofHost = Assert.Single(transactions, text => text.Contains("chain own_targets", StringComparison.Ordinal));
        Assert.Contains("own_ports { tcp . 4242 }", ofHost, StringComparison.Ordinal);
    }
}
