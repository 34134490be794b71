using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Testing;
using static SwarmOrleans.Tests.Unit.Agent.Networks.NetworkWorld;

namespace SwarmOrleans.Tests.Unit.Agent.Networks.Probing;

/// <summary>What node n1 does about avoided and lost nodes (NET-16 to NET-18). Task tN runs on node nN.</summary>
public sealed class AvoidanceTests
{
    private readonly OverlayState _state = new("n1", () => { });

    [Fact]
    public void SuspectedBackend_LeavesItsPools_AndItsHandshakesMove()
    {
        Start(hasVip: true);
        var plan = Avoid(2);

        Assert.Equal(["10.0.0.3", "10.1.0.3"], MembersOf(plan));
        Assert.Equal(["10.0.0.2", "10.1.0.2"], MovedFrom(plan.RouterChange, plan));
        Assert.Equal(["10.0.0.2", "10.1.0.2"], MovedFrom(change: null, plan));
        Assert.Empty(ResetBy(plan));
        Assert.Equal([KeyValuePair.Create("t2", Avoidance.Suspected)], plan.Avoided);
        Assert.Contains("t2", plan.Open);
    }

    [Fact]
    public void AllBackendsSuspected_AllStay_UntilOneIsBetter()
    {
        Start(hasVip: true);
        Avoid(2);
        Assert.Equal(["10.0.0.2", "10.0.0.3", "10.1.0.2", "10.1.0.3"], MembersOf(Avoid(3)));

        var plan = Avoid(2, Avoidance.None);
        Assert.Equal(["10.0.0.2", "10.1.0.2"], MembersOf(plan));
        Assert.Equal(["10.0.0.3", "10.1.0.3"], MovedFrom(plan.RouterChange, plan));
    }

    [Fact]
    public void WithdrawnBackend_IsBetterThanASuspectedOne()
    {
        Start(hasVip: false);
        Avoid(2);
        var plan = Avoid(3, Avoidance.Withdrawn);
        Assert.Equal(["10.0.0.3"], MembersOf(plan));
        Assert.Equal(["10.1.0.3"], NamesOf(plan)["web"]);
    }

    [Fact]
    public void RoundRobin_IsFiltered_ButNotTheNamesOfTasks()
    {
        Start(hasVip: false);
        var names = NamesOf(Avoid(2));
        Assert.Equal(["10.1.0.3"], names["web"]);
        Assert.Equal(["10.1.0.3"], names["www"]);
        Assert.Equal(["10.1.0.2", "10.1.0.3"], names["tasks.web"]);
        Assert.Equal(["10.1.0.2"], names["t2"]);
        Assert.Equal(["10.1.0.2", "10.1.0.3"], NamesOf(Avoid(3))["web"]);
    }

    [Fact]
    public void EncryptedPath_DoesNotDecideOnPublishedPorts()
    {
        var plan = Start(hasVip: true, isEncrypted: true);
        Assert.Equal(["240.0.0.2", "240.0.0.3", "240.2.0.2", "240.2.0.3"], plan.Router!.Links.Keys.Order());
        Assert.Equal(["10.0.0.2", "10.0.0.3", "10.1.0.3"], MembersOf(Avoid(2, isEncrypted: true)));
    }

    [Fact]
    public void OnlyNodesWithBackends_AreProbed()
    {
        Start(hasVip: true);
        Assert.Equal(["240.0.0.2"], Apply(TaskOn(3, isOpen: false)).Router!.Links.Keys);
    }

    [Fact]
    public void LostTask_IsReset_OnlyOnceItWillNotContinue()
    {
        Start(hasVip: true);
        var down = Peer(2);
        down.Node.IsDown = true;
        var stopping = TaskOn(2, isOpen: false);
        stopping.Task.IsStopping = true;
        Assert.Empty(ResetBy(Apply(down, TaskOn(2, isOpen: false))));
        var back = Apply(Peer(2), TaskOn(2));
        Assert.Empty(ResetBy(back));
        Assert.Equal(2, LostFlows.TasksToCheck(back.RouterChange, back.Router!).Count);
        Assert.Empty(ResetBy(Apply(stopping)));
        Assert.Equal(["10.0.0.2", "10.1.0.2"], ResetBy(Apply(down)));
        Assert.Empty(ResetBy(Apply(TaskOn(3, isOpen: false))));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void LostTask_IsTheLastBackend_WhileItsMachineAnswers(bool isMarked)
    {
        Start(hasVip: true);
        var plan = Apply(Down(2), isMarked ? LostOn(2) : TaskOn(2));
        Assert.Equal(["10.0.0.3", "10.1.0.3"], MembersOf(plan));
        Assert.Equal(["10.1.0.2"], NamesOf(plan)["t2"]);

        plan = Apply(isGone: true, TaskOn(3));
        Assert.Equal(["10.0.0.2", "10.1.0.2"], MembersOf(plan));
        Assert.Equal(["10.1.0.2"], NamesOf(plan)["tasks.web"]);
        Assert.Equal(["t2"], plan.Open);

        plan = Avoid(2);
        Assert.Empty(MembersOf(plan));
        Assert.DoesNotContain("t2", NamesOf(plan).Keys);
        Assert.Equal(["240.0.0.2"], plan.Router!.Links.Keys);
        Assert.Equal(isMarked, plan.Lost.Contains("t2"));
    }

    [Fact]
    public void ReplacedTask_IsFenced_EvenWhenItsNodeReturns_UntilItHasEnded()
    {
        Start(hasVip: false);
        Apply(Down(2), LostOn(2), TaskOn(3, isOpen: false));
        var replaced = TaskOn(2, isOpen: false);
        replaced.Task.IsStopping = true;

        Assert.Equal(["10.0.0.2", "10.1.0.2"], ResetBy(Apply(replaced)));
        var plan = Apply(Peer(2));

        Assert.Empty(MembersOf(plan).Concat(plan.Open).Concat(plan.Lost));
        Assert.DoesNotContain("t2", NamesOf(plan).Keys);
        Assert.Equal(["10.0.0.2", "10.1.0.2"], plan.Router!.Inside.Elements("idle"));
        Assert.Empty(Apply(isGone: true, replaced).Router!.Inside.Elements("idle"));
    }

    [Fact]
    public void TaskOfARemovedNode_IsReset_ButNotOneThatHasEnded()
    {
        Start(hasVip: true);
        Assert.Empty(ResetBy(Apply(isGone: true, TaskOn(3))));
        Avoid(2);
        Assert.Equal(["10.0.0.2", "10.1.0.2"], ResetBy(Apply(isGone: true, Peer(2), TaskOn(2))));
    }

    [Fact]
    public void Shutdown_WithdrawsOwnBackends_ThatHaveAReplicaElsewhere()
    {
        Start(hasVip: true);
        Apply(TaskOn(1));
        _state.ChangeWithdrawal(withdrawal => withdrawal.IsShuttingDown = true);
        Assert.DoesNotContain("10.1.0.1", MembersOf(Plan()));
        Assert.Equal(["t1"], Drained());

        Avoid(2);
        Assert.Contains("10.1.0.1", MembersOf(Avoid(3, Avoidance.Withdrawn)));
        Assert.Empty(Drained());

        List<string> Drained() => _state.Read((state, _) => NodeWithdrawal.TasksWithOtherReplicas(state, "n1"));
    }

    [Fact]
    public void BootedNode_IsWithdrawn_WhileManagersListAContainerFromBefore()
    {
        Start(hasVip: true);
        _state.ChangeWithdrawal(withdrawal => withdrawal.NoteBoot(["t1"]));
        Assert.True(IsWithdrawn(Plan()));
        Assert.True(IsWithdrawn(Apply(TaskOn(1))));
        _state.Withdraw("t1");
        Assert.True(IsWithdrawn(Plan()));
        Assert.False(IsWithdrawn(Apply(TaskOn(1, isOpen: false))));

        // The managers let a lost task continue before they hear of its end.
        Assert.True(IsWithdrawn(Apply(TaskOn(1))));
        _state.ChangeWithdrawal(withdrawal => withdrawal.NoteStarted("t1"));
        Assert.False(IsWithdrawn(Plan()));

        static bool IsWithdrawn(OverlayPlan plan) => plan.Router!.Inside.Elements("withdrawn").Count > 0;
    }

    [Theory]
    [InlineData(2, 0)]
    [InlineData(3, 5)]
    public void ShutdownAnnouncement_WaitsForEachNode_UpToATimeout(uint node, int expectedSeconds)
    {
        using var thread = new VirtualThread();
        var links = new PeerLinks(thread.Time);
        using var here = new BackendRemoval(links.Join(1), thread.Time, (_, _) => { });
        using var there = new BackendRemoval(links.Join(2), thread.Time, (_, _) => { });
        var applied = new TaskCompletionSource();
        there.AvoidNode = (id, sender) => (id, sender) == ("n1", Mesh.Hop(1)) ? applied.Task : Task.CompletedTask;

        var announcement = here.AnnounceShutdownAsync("n1", [node], TestContext.Current.CancellationToken);
        thread.Advance(TimeSpan.FromSeconds(Math.Max(0.5, expectedSeconds - 0.5)));
        Assert.False(announcement.IsCompleted);
        applied.SetResult();
        thread.Advance(TimeSpan.FromSeconds(0.6));
        Assert.True(announcement.IsCompletedSuccessfully);
    }

    private static NetworkItem Peer(uint number)
    {
        var item = Node($"n{number}", number, canEncrypt: true);
        item.Node.AnswersProbes = true;
        return item;
    }

    private static NetworkItem TaskOn(int node, bool isOpen = true)
    {
        var item = TaskItem($"t{node}", $"n{node}", $"10.1.0.{node}", $"10.0.0.{node}", isOpen);
        item.Task.IsRouted = true;
        item.Task.Names.Add(item.Task.Id);
        return item;
    }

    private static NetworkItem Down(uint number) => new() { Node = new(Peer(number).Node) { IsDown = true } };

    private static NetworkItem LostOn(int node) => new() { Task = new(TaskOn(node, false).Task) { IsLost = true } };

    private static List<string> MembersOf(OverlayPlan plan) =>
        [.. plan.Router!.Members.Keys.Select(member => member.Address).Order()];

    private static Dictionary<string, string[]> NamesOf(OverlayPlan plan) => plan.Daemon!.ToConfig().Networks[0].Names;

    // The backends whose waiting handshakes move. Established connections never do.
    private static List<string> MovedFrom(RouterChange? change, OverlayPlan plan)
    {
        var isStale = LostFlows.StaleHandshakes(change, plan.Router!)!;
        string[] backends = ["10.0.0.2", "10.0.0.3", "10.1.0.2", "10.1.0.3"];
        Assert.DoesNotContain(backends, backend => isStale(FlowTo(backend, TcpFlowState.Established)));
        return [.. backends.Where(backend => isStale(FlowTo(backend, TcpFlowState.SynSent)))];

        static TcpFlow FlowTo(string backend, TcpFlowState state)
        {
            var reply = new FlowTuple(Subnet.TryParseAddress(backend)!.Value, 80, 1, 1000);
            return new TcpFlow(new FlowTuple(1, 1000, 2, 80), reply, state, Mark: 0);
        }
    }

    private static List<string> ResetBy(OverlayPlan plan) =>
        [.. LostFlows.TasksToReset(plan.RouterChange, plan.Router!).Order().Select(Subnet.Format)];

    private OverlayPlan Start(bool hasVip, bool isEncrypted = false)
    {
        var service = WebService(isPublished: true, hasVip);
        _state.Apply(State(Peer(1), Peer(2), Peer(3), service, TaskOn(2), TaskOn(3)).ToMessage());
        _state.Join(Local("client", "10.1.0.9", isEncrypted: isEncrypted));
        return Plan();
    }

    private OverlayPlan Avoid(uint node, Avoidance avoidance = Avoidance.Suspected, bool isEncrypted = false)
    {
        _state.Avoid(PeerLink.To(Peer(node).Node, isEncrypted), avoidance);
        return Plan();
    }

    private OverlayPlan Apply(params NetworkItem[] items) => Apply(isGone: false, items);

    private OverlayPlan Apply(bool isGone, params NetworkItem[] items)
    {
        var message = new AssignmentsMessage { Type = AssignmentsMessage.Types.Type.Incremental };
        foreach (var change in items.Select(Update))
        {
            change.Action = isGone ? AssignmentChange.Types.AssignmentAction.Remove : default;
            message.Changes.Add(change);
        }

        _state.Apply(message);
        return Plan();
    }

    private OverlayPlan Plan() => _state.Plan(HostLink.Ethernet)!;
}
