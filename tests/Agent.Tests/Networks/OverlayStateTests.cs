using Google.Protobuf;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;
using static SwarmOrleans.Tests.Unit.Agent.Networks.NetworkWorld;

namespace SwarmOrleans.Tests.Unit.Agent.Networks;

/// <summary>Load balancers and DNS follow events that no manager has confirmed (NET-15).</summary>
public sealed class OverlayStateTests
{
    private static readonly AssignmentsMessage Managers = State(WebService(isPublished: false), TaskItem("t1", "n1", "10.1.0.5"), TaskItem("t2", "n2", "10.1.0.6")).ToMessage();

    private readonly OverlayState _state = Start(Managers);

    [Fact]
    public void EndedTask_StaysOut_WhileManagersStillListIt_AndItsAddressCanBeReused()
    {
        _state.Leave("t1");
        _state.Apply(Managers);
        AssertBackends(_state, "10.1.0.6");
        Assert.DoesNotContain("10.1.0.5", RouterScript.Restore(_state.Plan(HostLink.Ethernet)!.Router!, new LoadBalancerRules()), StringComparison.Ordinal);
        _state.Apply(State(WebService(isPublished: false), TaskItem("t3", "n2", "10.1.0.5")).ToMessage());
        AssertBackends(_state, "10.1.0.5");
    }

    [Fact]
    public void UnhealthyTask_IsNoBackend_ButKeepsItsConnectivity()
    {
        _state.Withdraw("t1");
        AssertBackends(_state, "10.1.0.6");
        Assert.Contains("\"n0a010005\" . 10.1.0.5", _state.Plan(HostLink.Ethernet)!.Router!.Inside.Elements("own"));
    }

    [Theory]
    [InlineData(2, "10.1.0.5")]
    [InlineData(3, "10.1.0.5", "10.1.0.6")]
    public void FailureOnAnotherNode_CountsOnlyFromThatNode(uint sender, params string[] expected)
    {
        using var thread = new VirtualThread();
        var links = new PeerLinks(thread.Time);
        using var here = new BackendRemoval(links.Join(1), thread.Time, _state.Withdraw);
        using var there = new BackendRemoval(links.Join(sender), thread.Time, (_, _) => { });
        var announced = there.AnnounceAsync("t2", [1], TestContext.Current.CancellationToken);
        thread.Advance(2 * links.Latency);
        thread.Finish(announced);
        AssertBackends(_state, expected);
    }

    [Fact]
    public void ExitBeforeARestartInPlace_RemovesTheBackend()
    {
        using var thread = new VirtualThread();
        var links = new PeerLinks(thread.Time);
        using var here = new BackendRemoval(links.Join(1), thread.Time, _state.Withdraw);
        using var there = new BackendRemoval(links.Join(2), thread.Time, (_, _) => { });
        var announced = there.AnnounceExitAsync("t2", [1], TestContext.Current.CancellationToken);
        thread.Advance(2 * links.Latency);
        thread.Finish(announced);
        AssertBackends(_state, "10.1.0.5");
    }

    [Fact]
    public void RestartedContainer_IsABackendAgain_OnItsNodesWordOrTheManagers()
    {
        using var thread = new VirtualThread();
        var links = new PeerLinks(thread.Time);
        using var here = new BackendRemoval(links.Join(1), thread.Time, _state.Withdraw) { Readmit = _state.Readmit };
        using var there = new BackendRemoval(links.Join(2), thread.Time, (_, _) => { });
        _state.Apply(Listing(task => task.Starts = 1));
        _state.Withdraw("t2", Mesh.Hop(2));
        _state.Apply(Listing(task => task.Starts = 1));
        _state.Readmit("t2", Mesh.Hop(3));
        AssertBackends(_state, "10.1.0.5");

        var announced = there.AnnounceRestartAsync("t2", [1], TestContext.Current.CancellationToken);
        thread.Advance(2 * links.Latency);
        thread.Finish(announced);
        AssertBackends(_state, "10.1.0.5", "10.1.0.6");

        _state.Withdraw("t2", Mesh.Hop(2));
        _state.Apply(Listing(task => task.Starts = 2));
        AssertBackends(_state, "10.1.0.5", "10.1.0.6");
    }

    [Theory]
    [InlineData(true, "10.1.0.5", "10.1.0.6")]
    [InlineData(false, "10.1.0.5")]
    public void DroppedTaskThatManagersStillList_Returns_IfItsNodeSaysThatItRuns(bool runs, params string[] expected)
    {
        using var thread = new VirtualThread();
        var links = new PeerLinks(thread.Time);
        using var here = new BackendRemoval(links.Join(1), thread.Time, _state.Withdraw) { Readmit = _state.Readmit };
        using var there = new BackendRemoval(links.Join(2), thread.Time, (_, _) => { }) { IsServing = _ => runs };
        _state.Withdraw("t2", Mesh.Hop(2));

        thread.Finish(here.InquireAsync(_state.ListDisputed()));
        thread.Advance(3 * links.Latency);

        AssertBackends(_state, expected);
        Assert.Equal(runs, _state.ListDisputed().Count == 0);
    }

    [Fact]
    public void WithdrawnLocalTask_IsNotConfirmedToOtherNodes()
    {
        Assert.True(_state.IsLocalBackend("t1"));
        Assert.False(_state.IsLocalBackend("t2"));

        _state.Withdraw("t1");

        Assert.False(_state.IsLocalBackend("t1"));
        Assert.Empty(_state.ListDisputed());
    }

    [Theory]
    [InlineData(true, "10.1.0.5")]
    [InlineData(false, "10.1.0.6")]
    public void UnhealthyTaskOfAProject_IsABackend_OnlyWhileNoneIsHealthy(bool isOtherHealthy, string expected)
    {
        var unhealthy = TaskItem("t2", "n2", "10.1.0.6", isOpen: false);
        unhealthy.Task.IsFallback = true;
        var other = TaskItem("t1", "n1", "10.1.0.5", isOpen: isOtherHealthy);
        _state.Apply(State(WebService(isPublished: false), other, unhealthy).ToMessage());
        AssertBackends(_state, expected);
    }

    [Fact]
    public void Snapshot_RestoresBackendsAndRecords()
    {
        _state.Withdraw("t2", Mesh.Hop(2));
        AssertBackends(Start(AssignmentsMessage.Parser.ParseFrom(_state.ToMessage().ToByteArray())), "10.1.0.5");
    }

    [Fact]
    public void Doctor_ProbesFromARunningTask_ToAnotherNode()
    {
        var probe = Assert.Single(_state.Read((state, tasks) => TaskProbe.Choose(state, tasks, new Dictionary<string, long> { ["t1"] = 42 }, seed: 7)));
        Assert.Equal((42, "shop", "tasks.web", "10.1.0.6"), (probe.ProcessId, probe.Network, probe.Name, Assert.Single(probe.Peers)));
    }

    private static AssignmentsMessage Listing(Action<NetworkTask> change)
    {
        var message = Managers.Clone();
        change(message.Changes.Select(c => c.Assignment.NetworkItem.Task).Single(task => task?.Id == "t2"));
        return message;
    }

    private static OverlayState Start(AssignmentsMessage message)
    {
        var state = new OverlayState("n1", () => { });
        state.Apply(message);
        state.Join(Local("t1", "10.1.0.5"));
        state.Join(Local("client", "10.1.0.9"));
        return state;
    }

    private static void AssertBackends(OverlayState state, params string[] expected)
    {
        var plan = state.Plan(HostLink.Ethernet)!;
        Assert.Equal(expected, plan.Router!.UdpBackends.Keys.Order());
        Assert.Equal(expected, plan.Daemon!.ToConfig().Networks[0].Names["tasks.web"]);
    }
}
