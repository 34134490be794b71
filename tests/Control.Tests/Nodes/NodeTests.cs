using Google.Protobuf;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Control.ControlWorld;

namespace SwarmOrleans.Tests.Unit.Control;

/// <summary>Nodes through the control API (API-29).</summary>
public sealed class NodeTests : IAsyncDisposable
{
    private readonly ControlWorld _world = new();

    public ValueTask DisposeAsync() => _world.DisposeAsync();

    [Fact]
    [Covers("AT-API-29", "TestListNodes", "TestListNodesWithLabelFilter")]
    public async Task Lists_AreFiltered()
    {
        await _world.CreateAsync(
            NodeOf("id1", "alpha", node => node.Spec.Annotations.Labels["disk"] = "ssd"),
            NodeOf("id2", "beta", node => node.Description.Engine.Labels["gpu"] = "yes"),
            NodeOf("id3", "gamma", node => node.Spec.Membership = NodeSpec.Types.Membership.Pending),
            ManagerNode("id4", "delta"));
        await IsAsync(["alpha", "beta", "delta", "gamma"], null);
        await IsAsync(["alpha", "beta"], new() { Names = { "alpha", "beta", "other" } });
        await IsAsync(["gamma"], new() { NamePrefixes = { "ga" } });
        await IsAsync(["beta"], new() { IdPrefixes = { "id2" } });
        await IsAsync(["delta"], new() { Roles = { NodeRole.Manager } });
        await IsAsync(["alpha", "beta", "delta", "gamma"], new() { Roles = { NodeRole.Manager, NodeRole.Worker } });
        await IsAsync(["gamma"], new() { Memberships = { NodeSpec.Types.Membership.Pending } });
        await IsAsync([], new() { Memberships = { NodeSpec.Types.Membership.Pending }, Roles = { NodeRole.Manager } });
        await IsAsync(["alpha"], new() { NodeLabels = { ["disk"] = "ssd" } });
        await IsAsync(["beta"], new() { Labels = { ["gpu"] = "" } });
        await IsAsync([], new() { Labels = { ["disk"] = "ssd" } });
    }

    [Fact]
    [Covers("AT-API-29", "TestGetNode", "TestListManagerNodes")]
    public async Task ManagerStatus_FollowsTheRaftGroup()
    {
        await AddManagersAsync(3);
        _world.LeaderAddress = "m2:1";
        _world.Unreachable.Add("m3:1");
        var nodes = (await _world.Nodes.ListAsync(null, Stop)).ToDictionary(n => n.Id);
        Assert.Equal((false, RaftMemberStatus.Types.Reachability.Reachable), (nodes["m1"].ManagerStatus.Leader, nodes["m1"].ManagerStatus.Reachability));
        Assert.True(nodes["m2"].ManagerStatus.Leader);
        Assert.Equal(RaftMemberStatus.Types.Reachability.Unreachable, nodes["m3"].ManagerStatus.Reachability);
        _world.LeaderAddress = "m1:1";
        Assert.True((await _world.Nodes.GetAsync("m1", Stop)).ManagerStatus.Leader);
        await RefusedAsync(UseCaseError.NotFound, "node nothing not found", () => _world.Nodes.GetAsync("nothing", Stop));
        await InvalidAsync("node_id", () => _world.Nodes.GetAsync("", Stop));
    }

    [Fact]
    public async Task ManagerThatWasRemovedWhileItWasOff_IsRefusedForever()
    {
        var certificate = new Certificate { Role = NodeRole.Manager };
        await _world.CreateAsync(NodeOf("n1", "a", n => n.Certificate = certificate), NodeOf("n2", "b"), Settings());
        await _world.Nodes.RemoveAsync("n1", true, Stop);

        _world.Time.Advance(TimeSpan.FromDays(1000));
        await _world.Nodes.RemoveAsync("n2", true, Stop);

        Assert.Contains("n1", _world.Store.Current.Cluster!.BlacklistedCertificates.Keys);
    }

    [Fact]
    public async Task Removal_SaysThatALeftVolumeIsWhatARestoreHasSetAside()
    {
        var copy = new VolumeCopy
        {
            Id = VolumeCopy.IdOf("n1", "db-aside-1"),
            NodeId = "n1",
            Volume = "db-aside-1",
            Reason = "set aside by a restore of db",
        };
        await _world.CreateAsync(NodeOf("n1", "a"), copy, Settings());

        var warnings = await _world.Nodes.RemoveAsync("n1", true, Stop);

        Assert.Contains("copy of volume db-aside-1 (set aside by a restore of db);", Assert.Single(warnings));
    }

    [Fact]
    [Covers("AT-API-30", "TestRemoveNodes")]
    public async Task ReadyNode_IsRemovedByForceOnly_AndItsCertificateRefused()
    {
        await _world.CreateAsync(NodeOf("n1", "a"), NodeOf("n2", "b", n => n.Status.State = NodeStatus.Types.State.Down), Settings());
        await RefusedAsync(UseCaseError.FailedPrecondition, "node n1 is not down and can't be removed", () => _world.Nodes.RemoveAsync("n1", false, Stop));
        await _world.Nodes.RemoveAsync("n2", false, Stop);
        await _world.Nodes.RemoveAsync("n1", true, Stop);
        var cluster = _world.Store.Current.Cluster!;
        Assert.Equal(["n1", "n2"], cluster.BlacklistedCertificates.Keys.Order());
        Assert.Equal(_world.Time.GetUtcNow() + TimeSpan.FromDays(90 + 7), cluster.BlacklistedCertificates["n1"].Expiry.ToDateTimeOffset());
        Assert.Equal(0, _world.Store.Current.Count<Node>());
        await RefusedAsync(UseCaseError.NotFound, "node n1 not found", () => _world.Nodes.RemoveAsync("n1", true, Stop));
    }

    [Fact]
    [Covers("AT-API-30")]
    public async Task AManager_IsNotRemoved_EvenByForce()
    {
        await AddManagersAsync(1);
        await RefusedAsync(UseCaseError.FailedPrecondition, "must be demoted to worker before removal", () => _world.Nodes.RemoveAsync("m1", true, Stop));
    }

    [Fact]
    [Covers("AT-API-31", "TestUpdateNode")]
    public async Task Updates_NeedIdSpecAndPresentVersion()
    {
        await _world.CreateAsync(NodeOf("n1", "a"));
        var node = await _world.Nodes.GetAsync("n1", Stop);
        await InvalidAsync("required", () => _world.Nodes.UpdateAsync("", node.Meta.Version, node.Spec, Stop));
        await InvalidAsync("required", () => _world.Nodes.UpdateAsync("n1", null, node.Spec, Stop));
        await InvalidAsync("required", () => _world.Nodes.UpdateAsync("n1", node.Meta.Version, null, Stop));
        await RefusedAsync(UseCaseError.NotFound, "node nothing not found", () => _world.Nodes.UpdateAsync("nothing", node.Meta.Version, node.Spec, Stop));
        var drained = node.Spec.Clone();
        drained.Availability = NodeSpec.Types.Availability.Drain;
        Assert.Equal(NodeSpec.Types.Availability.Drain, (await _world.Nodes.UpdateAsync("n1", node.Meta.Version, drained, Stop)).Spec.Availability);
        await RefusedAsync(UseCaseError.FailedPrecondition, "update out of sequence", () => _world.Nodes.UpdateAsync("n1", node.Meta.Version, node.Spec, Stop));
    }

    [Fact]
    [Covers("AT-API-31", "TestUpdateNodeDemote")]
    public async Task Demotion_KeepsTheLastManager_AndTheMajority()
    {
        await AddManagersAsync(1);
        await DemoteAsync("m1", UseCaseError.FailedPrecondition, "attempting to demote the last manager of the swarm");
        await _world.CreateAsync(ManagerNode("m2", "m2"), MemberOf("m2"), ManagerNode("m3", "m3"), MemberOf("m3"), ManagerNode("x", "x"));
        await WishAsync("x", NodeRole.Worker);
        _world.Unreachable.Add("m3:1");
        await DemoteAsync("m1", UseCaseError.FailedPrecondition, "this would result in a loss of quorum");
    }

    [Fact]
    public async Task UnreachableManagerThatIsAlreadyLeaving_DoesNotBlockTheNextDemotion()
    {
        await AddManagersAsync(3);
        _world.Unreachable.Add("m3:1");
        await WishAsync("m3", NodeRole.Worker);

        await WishAsync("m1", NodeRole.Worker);

        Assert.Equal(NodeRole.Worker, (await _world.Nodes.GetAsync("m1", Stop)).Spec.DesiredRole);
    }

    [Fact]
    public async Task DockerEngine_IsNotPromoted_AndOneThatWasCanBeDemoted()
    {
        var engine = NodeOf("e1", "e1");
        engine.Description.IsEngine = true;
        var promoted = ManagerNode("e2", "e2");
        promoted.Description = engine.Description;
        await AddManagersAsync(1);
        await _world.CreateAsync(engine, promoted);
        await RefusedAsync(UseCaseError.FailedPrecondition, "is a Docker engine", () => WishAsync("e1", NodeRole.Manager));
        await WishAsync("e2", NodeRole.Worker);
        Assert.Equal(NodeRole.Worker, _world.Store.Current.Find<Node>("e2")!.Spec.DesiredRole);
    }

    [Fact]
    [Covers("TestUpdateNodeDemote")]
    public async Task Demotion_StoresTheDesiredRole_UntilOneManagerIsLeft()
    {
        await AddManagersAsync(3);
        await WishAsync("m1", NodeRole.Worker);
        await WishAsync("m2", NodeRole.Worker);
        Assert.Equal(NodeRole.Manager, _world.Store.Current.Find<Node>("m2")!.Role);
        await DemoteAsync("m3", UseCaseError.FailedPrecondition, "attempting to demote the last manager of the swarm");
        await WishAsync("m2", NodeRole.Manager);
        await WishAsync("m3", NodeRole.Worker);
    }

    [Fact]
    [Covers("AT-API-32", "TestOrphanNodeTasks")]
    public async Task TasksOfARemovedNode_AreOrphaned_IfTheyHaveNotEnded()
    {
        await _world.CreateAsync(NodeOf("n1", "a", n => n.Status.State = NodeStatus.Types.State.Down), Settings());
        var service = await _world.CreateServiceAsync();
        await _world.CreateAsync(
            TaskOf(service, "running", TaskState.Running, nodeId: "n1"),
            TaskOf(service, "complete", TaskState.Complete, nodeId: "n1"),
            TaskOf(service, "failed", TaskState.Failed, nodeId: "n1"),
            TaskOf(service, "elsewhere", TaskState.Running, nodeId: "n2"));
        _world.Time.Advance(TimeSpan.FromHours(1));
        await _world.Nodes.RemoveAsync("n1", false, Stop);
        var view = _world.Store.Current;
        Assert.Equal(_world.Time.GetUtcNow(), view.Find<SwarmTask>("running")!.StateTime());
        Assert.Equal(
            (TaskState.Orphaned, "Task belonged to a node that has been deleted"),
            (view.Find<SwarmTask>("running")!.Status.State, view.Find<SwarmTask>("running")!.Status.Message));
        Assert.Equal(TaskState.Complete, view.Find<SwarmTask>("complete")!.Status.State);
        Assert.Equal(TaskState.Failed, view.Find<SwarmTask>("failed")!.Status.State);
        Assert.Equal(TaskState.Running, view.Find<SwarmTask>("elsewhere")!.Status.State);
    }

    private async Task WishAsync(string id, NodeRole role)
    {
        var node = _world.Store.Current.Find<Node>(id)!;
        var spec = node.Spec.Clone();
        spec.DesiredRole = role;
        Assert.Equal(role, (await _world.Nodes.UpdateAsync(id, node.Meta.Version, spec, Stop)).Spec.DesiredRole);
    }

    private async Task DemoteAsync(string id, UseCaseError error, string message)
    {
        var node = _world.Store.Current.Find<Node>(id)!;
        var spec = node.Spec.Clone();
        spec.DesiredRole = NodeRole.Worker;
        await RefusedAsync(error, message, () => _world.Nodes.UpdateAsync(id, node.Meta.Version, spec, Stop));
    }

    private async Task AddManagersAsync(int count)
    {
        foreach (var id in Enumerable.Range(1, count).Select(i => $"m{i}"))
        {
            await _world.CreateAsync(ManagerNode(id, id), MemberOf(id));
        }
    }

    private async Task IsAsync(string[] names, ListNodesRequest.Types.Filters? filters) =>
        Assert.Equal(names, (await _world.Nodes.ListAsync(filters, Stop)).Select(n => n.Description.Hostname).Order());

    private static Cluster Settings() => new()
    {
        Id = "c",
        Spec = new ClusterSpec { Annotations = new Annotations { Name = "default" } },
    };

    private static Manager MemberOf(string id) => new() { Id = id, Addr = $"{id}:1", RaftId = 7 };

    private static Node ManagerNode(string id, string hostname) => NodeOf(id, hostname, node => (node.Role, node.Spec.DesiredRole) = (NodeRole.Manager, NodeRole.Manager));

    private static Node NodeOf(string id, string hostname, Action<Node>? change = null)
    {
        var node = new Node
        {
            Id = id,
            Spec = new NodeSpec { Annotations = new Annotations(), Membership = NodeSpec.Types.Membership.Accepted },
            Description = new() { Hostname = hostname, Engine = new(), ProtocolLevel = ProtocolLevels.Current },
            Status = new NodeStatus { State = NodeStatus.Types.State.Ready },
            Certificate = new Certificate { Certificate_ = ByteString.Empty },
        };
        change?.Invoke(node);
        return node;
    }
}
