using SwarmOrleans.Agent.Routes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Control;
using SwarmOrleans.Tests.Unit.Silo;

namespace SwarmOrleans.Tests.Unit.HttpRoutes;

/// <summary>From the store to the requests that an agent sends its proxy.</summary>
public sealed class AssignedRoutesTests
{
    private readonly ProxyConfig _config = new();

    [Fact]
    public void KeysAndBackends_GoOnlyToProxyNodes_AndFollowChanges()
    {
        using var world = new DispatcherWorld();
        var stream = world.Assignments(world.Register().Messages[0].SessionId);
        world.Change<Node>(DispatcherWorld.NodeId, n => n.Description ??= new NodeDescription());
        var service = new Service { Id = "s", Spec = ControlWorld.Spec(change: s => s.Routes.Add(new ServiceRoute { Host = "a.test", TargetPort = 80 })) };
        world.Create(
            new IngressConfig { Id = IngressConfig.RowId, Spec = new IngressSpec { Enabled = true, Constraints = { "node.labels.edge==true" } } },
            new HostCertificate { Id = "a.test", Chain = "chain", Key = "key", OrderKey = "next" },
            new Node { Id = "other", Status = new NodeStatus { State = NodeStatus.Types.State.Ready, Addr = "192.0.2.1" } },
            service,
            new SwarmTask(ControlWorld.TaskOf(service, "t", TaskState.Running, nodeId: "other")) { Endpoint = new Endpoint { Spec = new EndpointSpec { RouteTransport = RouteTransport.Host } } });
        Assert.Empty(Changes());

        world.Change<Node>(DispatcherWorld.NodeId, n => n.Spec = new NodeSpec { Annotations = new Annotations { Labels = { ["edge"] = "true" } } });
        Assert.Equal(3, Changes().Count);
        world.Change<SwarmTask>("t", t => t.Status.PortStatus = new PortStatus { Ports = { ControlWorld.Port(32768, PortConfig.Types.PublishMode.Host) } });
        Assert.Equal(32768, Assert.Single(Changes()).Backend.PortFor(80));
        Assert.Equal("chain\nkey", _config.Find("a.test")!.Certificate.Pem.ToStringUtf8());
        world.Change<SwarmTask>("t", t => t.DesiredState = TaskState.Shutdown);
        Assert.True(Assert.Single(Changes()).Backend is { Address: "192.0.2.1", IsOpen: false });
        world.Change<Node>("other", n => n.Status.State = NodeStatus.Types.State.Down);
        Assert.Equal([new ProxyItem { Id = "t" }], Changes());

        world.Change<IngressConfig>(IngressConfig.RowId, c => (c.Spec.Enabled, c.SpecVersion) = (false, 1));
        Assert.Equal(3, Changes().Count(i => i.ContentCase == ProxyItem.ContentOneofCase.None));

        List<ProxyItem> Changes()
        {
            stream.Take().ForEach(m => _config.Apply(m));
            return [.. _config.TakeRequest(isComplete: false).Items];
        }
    }

    [Fact]
    public void ChangedRoutedPorts_AreSentToTheTasksAgent()
    {
        using var world = new DispatcherWorld();
        var stream = world.Assignments(world.Register().Messages[0].SessionId);
        var service = new Service { Id = "s", Spec = ControlWorld.Spec() };
        world.Create(service, ControlWorld.TaskOf(service, "t", TaskState.Running, nodeId: DispatcherWorld.NodeId));
        stream.Take();

        world.Change<SwarmTask>("t", t => t.RoutedPorts.Add(80));

        Assert.Equal([80U], stream.Take().Single().Changes.Single().Assignment.Task.RoutedPorts);
    }

    [Theory]
    [InlineData(NodeStatus.Types.State.Unknown, "192.0.2.1", false)]
    [InlineData(NodeStatus.Types.State.Down, "192.0.2.1", true)]
    [InlineData(NodeStatus.Types.State.Ready, "192.0.2.2", true)]
    public void NodeStatus_WakesProxyNodes_OnlyIfBackendsDependOnIt(NodeStatus.Types.State state, string address, bool wakes)
    {
        var old = new Node { Id = "other", Status = new NodeStatus { State = state, Addr = address } };
        var ready = new Node(old) { Status = new NodeStatus { State = NodeStatus.Types.State.Ready, Addr = "192.0.2.1" } };

        Assert.Equal(wakes, AssignedRoutes.IsAffectedBy(new(ChangeAction.Update, ObjectKind.Node, new(old), new(ready), 1)));
    }

    [Fact]
    public void OverlayBackend_LeavesWithTheRouters_WhateverTheManagersSay()
    {
        var item = new ProxyItem { Id = "t", Backend = new ProxyBackend { Address = "10.239.0.5", IsOverlay = true, IsOpen = true } };
        _config.Apply(new AssignmentsMessage { Changes = { new AssignmentChange { Assignment = new Assignment { ProxyItem = item } } } });
        Assert.False(_config.SetOpen(new HashSet<string> { "t" }));
        Assert.True(Assert.Single(_config.TakeRequest(isComplete: true).Items).Backend is { Address: "241.239.0.5", IsOpen: true });
        Assert.True(_config.SetOpen(new HashSet<string>(), ["t", "unrouted"]));
        Assert.False(Assert.Single(_config.TakeRequest(isComplete: false).Items).Backend.IsOpen);
    }
}
