using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using static SwarmOrleans.Tests.Unit.Agent.Networks.NetworkWorld;

namespace SwarmOrleans.Tests.Unit.Agent.Networks;

/// <summary>What a node's router is told, word for word. That kernels do what it says: <c>NodeNetworkTests</c>.</summary>
public sealed class RouterPlanTests
{
    private static readonly RouterConfig Quiet = Plan(State(), Local("t1", "10.1.0.5"))!;

    [Fact]
    public void NodeWithoutTasksOnNetworks_WhereNobodyPublishesAPort_NeedsNoRouter()
    {
        Assert.False(Plan(State())!.IsNeeded);
        Assert.False(Plan(State(WebService(isPublished: true)))!.IsNeeded);
        Assert.True(Plan(State(WebService(isPublished: true), TaskItem("t2", "n2", "10.1.0.6")))!.IsNeeded);
        Assert.Null(Plan(new NetworkState(), Local("t1", "10.1.0.5")));
    }

    [Fact]
    public void NothingChanged_NothingIsDone() => Assert.Equal("", Script(Quiet, Plan(State(), Local("t1", "10.1.0.5"))!));

    [Fact]
    public void FirstTaskOnANetwork_MaySendOnlyFromItsAddressIntoItsNetwork() => Assert.Equal(
        """
        exec nsenter --net=/run/netns/$so nft -f - <<'E'
        add element ip swarmorleans own { "n0a010005" . 10.1.0.5 }
        add element ip swarmorleans reach { "n0a010005" . 10.1.0.0/24 }
        add element ip swarmorleans self { 10.1.0.5 . 10.1.0.5 }
        E

        """,
        Script(Plan(State(WebService(isPublished: true), TaskItem("t2", "n2", "10.1.0.6")))!, Plan(State(WebService(isPublished: true), TaskItem("t2", "n2", "10.1.0.6")), Local("t1", "10.1.0.5"))!));

    [Fact]
    public void TaskOnAnotherNode_IsARoute_AndATargetOfItsService()
    {
        var now = Plan(State(WebService(isPublished: true), TaskItem("t2", "n2", "10.1.0.6", "10.0.0.6")), Local("t1", "10.1.0.5"))!;
        Assert.Equal(
            """
            ip -n $so -batch - <<E
            route replace 10.0.0.6/32 via 240.0.0.2 dev vx0 onlink proto 201
            route replace 10.1.0.6/32 via 240.0.0.2 dev vx0 onlink proto 201
            E
            nsenter --net=/run/netns/$so nft -f - <<'E'
            add chain ip swarmorleans pool1
            flush chain ip swarmorleans pool1
            add rule ip swarmorleans pool1 dnat ip to numgen random mod 1 offset 0 map @backends
            add rule ip swarmorleans pool1 dnat ip to 10.1.0.6
            add chain ip swarmorleans pool2
            flush chain ip swarmorleans pool2
            add rule ip swarmorleans pool2 meta l4proto tcp dnat ip to numgen random mod 1 offset 1024 map @backends : tcp dport map @tcp_targets
            add rule ip swarmorleans pool2 meta l4proto tcp dnat ip to 10.0.0.6 : tcp dport map @tcp_targets
            add element ip swarmorleans backends { 0 : 10.1.0.6, 1024 : 10.0.0.6 }
            add element ip swarmorleans published { tcp . 8080 : jump pool2 }
            add element ip swarmorleans tcp_targets { 8080 : 80 }
            add element ip swarmorleans virtual { 10.1.0.200 : jump pool1 }
            E
            exec nft -f - <<'E'
            add element ip swarmorleans ports { tcp . 8080 }
            E

            """,
            Script(Quiet, now));

        // The way back: elements go before the chains that they lead to.
        Assert.Equal(
            """
            nsenter --net=/run/netns/$so nft -f - <<'E'
            delete element ip swarmorleans backends { 0, 1024 }
            delete element ip swarmorleans published { tcp . 8080 }
            delete element ip swarmorleans tcp_targets { 8080 }
            delete element ip swarmorleans virtual { 10.1.0.200 }
            flush chain ip swarmorleans pool1
            delete chain ip swarmorleans pool1
            flush chain ip swarmorleans pool2
            delete chain ip swarmorleans pool2
            E
            nft -f - <<'E'
            delete element ip swarmorleans ports { tcp . 8080 }
            E
            ip -n $so -force -batch - <<E 2>/dev/null || :
            route del 10.0.0.6/32 via 240.0.0.2 dev vx0
            route del 10.1.0.6/32 via 240.0.0.2 dev vx0
            E

            """,
            Script(now, Quiet));
    }

    [Fact]
    public void TaskThatStops_GetsNoNewConnections_ItsRouteStays()
    {
        var state = State(WebService(true), TaskItem("t2", "n2", "10.1.0.6", isOpen: false));
        var plan = Plan(state, Local("t1", "10.1.0.5"))!;
        Assert.Equal(["10.1.0.200"], plan.Inside.Elements("idle"));
        Assert.True(plan.Ports.IsEmpty);
        Assert.Contains("route 10.1.0.6", plan.Parts.Keys);
    }

    [Fact]
    public void PortOfTwoServices_BelongsToOne_WithItsTargetAndHostAddress()
    {
        var bound = new NetworkService { Id = "a" };
        bound.BoundPorts.Add(new PortConfig { PublishedPort = 8080, TargetPort = 90, HostIp = "127.0.0.1" });
        var task = TaskItem("t3", "n2", "10.1.0.7");
        task.Task.ServiceId = "a";
        var other = TaskItem("t2", "n2", "10.1.0.6");
        var state = State(WebService(isPublished: true), other, new NetworkItem { Service = bound }, task);
        var router = new RouterModel();
        router.Run(RouterScript.Restore(Plan(state)!, new LoadBalancerRules()));
        Assert.Equal(
            [
                "host ip bound 127.0.0.1 . tcp . 8080 : ",
                "host ip bound_ports tcp . 8080 : ",
                "router ip published tcp . 8080 : meta l4proto tcp dnat ip to 10.1.0.7 : tcp dport map @tcp_targets",
                "router ip tcp_targets 8080 : 90",
            ],
            router.Describe().Where(line => line.Contains("8080", StringComparison.Ordinal)));
    }

    [Fact]
    public void ChangeOfBackends_CostsTheSameForThousandsOfPorts() => Assert.Equal(
        Script(UdpPlan("10.1.0.6", 1), UdpPlan("10.1.0.7", 1)), Script(UdpPlan("10.1.0.6", 2000), UdpPlan("10.1.0.7", 2000)));

    [Fact]
    public void UdpFlows_AreStale_ForRemovedBackendsAndChangedPortsOnly()
    {
        const uint Host = 0xc0a80701, Old = 0x0a010006, New = 0x0a010007;
        var (before, after) = (UdpPlan("10.1.0.6", 1), UdpPlan("10.1.0.7", 2));
        var (stale, router) = (StaleFlows.After(after.ChangeFrom(before), after)!, after.Self.RouterEnd);
        Assert.Null(StaleFlows.After(before.ChangeFrom(before), before));
        Assert.True(stale.InRouter(new UdpFlow(router, 10000, Old)));
        Assert.False(stale.InRouter(new UdpFlow(router, 10000, New)));
        Assert.False(stale.InRouter(new UdpFlow(Old, 53, Old)));
        Assert.True(stale.OnHost(new UdpFlow(Host, 10001, Host)));
        Assert.False(stale.OnHost(new UdpFlow(Host, 10000, router)));
        Assert.True(StaleFlows.After(before.ChangeFrom(after), before)!.OnHost(new UdpFlow(Host, 10001, router)));
    }

    [Fact]
    public void BackendOfATcpPort_LeavesWithoutAScanForUdpFlows()
    {
        var service = WebService(isPublished: true, hasAddress: false);
        var before = Plan(State(service, TaskItem("t2", "n2", "10.1.0.6")))!;
        var after = Plan(State(service, TaskItem("t3", "n2", "10.1.0.7")))!;
        Assert.Null(StaleFlows.After(after.ChangeFrom(before), after));
    }

    [Theory]
    [InlineData("www", true)]
    [InlineData("other", false)]
    public void StartingTask_IsABackend_OnlyIfItsHostNameIsTheVip_AndNoneIsHealthy(string hostname, bool isBackend)
    {
        var starting = TaskItem("t2", "n2", "10.1.0.6", isOpen: false);
        starting.Task.IsStarting = true;
        starting.Task.Names.Add(hostname);
        Assert.Equal(isBackend, Plan(State(WebService(true), starting))!.UdpBackends.Keys.Contains("10.1.0.6"));
        Assert.Equal(["10.1.0.7"], Plan(State(WebService(true), starting, TaskItem("t3", "n2", "10.1.0.7")))!.UdpBackends.Keys);
    }

    [Fact]
    public void StoredNetworkWithATinyMtu_RejectsItsOwnTasks()
    {
        var network = Attachment("shop", 4097, "10.1.0", "10.1.0.5").Network;
        network.DriverState.Options[NetworkMtu.Option] = "10";
        var error = Assert.Throws<SwarmOrleans.Agent.Abstractions.TaskException>(() => LocalNetwork.Of(network));
        Assert.Equal((false, $"network shop: {NetworkMtu.Rule}, not 10; recreate the network"), (error.IsTemporary, error.Message));
    }

    [Theory]
    [InlineData("192.168.7.9/$(touch /x)")]
    [InlineData("host")]
    [InlineData("192.168.7.9\nE")]
    public void NodeThatSaysNoPlainAddress_IsLeftOut(string address) => Assert.Equal(["n1", "n2"], State(Node("n9", 9, address)).Nodes.Keys);

    internal static RouterConfig? Plan(NetworkState state, params LocalTask[] tasks) => RouterPlan.Of(state, tasks, "n1", HostLink.Ethernet);

    private static RouterConfig UdpPlan(string backend, int ports)
    {
        var service = WebService(isPublished: false, hasAddress: false);
        service.Service.Ports.AddRange(Enumerable.Range(10000, ports).Select(p => new PortConfig { Protocol = PortConfig.Types.Protocol.Udp, PublishedPort = (uint)p, TargetPort = 53 }));
        return Plan(State(service, TaskItem("t2", "n2", backend)))!;
    }
}
