using SwarmOrleans.Contracts;
using Outcome = SwarmOrleans.Contracts.NodeExamination.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Silo.Dispatching;

/// <summary>Diagnostic requests reach nodes over their sessions, and time out.</summary>
public sealed class AgentDiagnosticsTests : IDisposable
{
    private readonly DispatcherWorld _world = new();

    [Fact]
    public async Task Nodes_AreAskedOnce_AndTheirAnswersComeTogether()
    {
        _world.Create(new Node { Id = "old", Spec = new NodeSpec() });
        var (session, old) = (_world.Register(takesExaminations: true), _world.Register(nodeId: "old"));
        Assert.All(session.Take().Concat(old.Take()), m => Assert.Null(m.Examination));

        var asked = _world.Core.DiagnoseNodesAsync(7, CancellationToken.None);
        var again = _world.Core.DiagnoseNodesAsync(8, CancellationToken.None);
        _world.Pass(1);
        var message = Assert.Single(session.Take());
        Assert.Equal(7u, message.Examination.Seed);
        Assert.NotEmpty(message.Managers);

        // A hundred nodes a second: all at once, thousands would keep their manager from answering heartbeats.
        Assert.Equal(TimeSpan.FromMilliseconds(20), message.Examination.Spread.ToTimeSpan());
        Assert.Empty(old.Take());

        _world.Core.ReportDiagnostics(DispatcherWorld.NodeId, "another order", new NodeExamination { Version = "0" });
        _world.Core.ReportDiagnostics(DispatcherWorld.NodeId, message.Examination.Id, new NodeExamination { Version = "1" });
        _world.Pass(0);
        Assert.Equal(
            [(DispatcherWorld.NodeId, Outcome.Examined, "1"), ("old", Outcome.Engine, "")],
            (await asked).Select(e => (e.NodeId, e.Outcome, e.Version)));
        Assert.Same(await asked, await again);

        // Nothing of it is left for the next messages.
        _world.Change<Node>(DispatcherWorld.NodeId, n => n.Spec.Availability = NodeSpec.Types.Availability.Pause);
        Assert.Null(Assert.Single(session.Take()).Examination);
    }

    [Fact]
    public async Task SilentNode_IsWaitedForSomeSeconds()
    {
        _world.Register(takesExaminations: true);
        var asked = _world.Core.DiagnoseNodesAsync(7, CancellationToken.None);
        _world.Pass(9);
        Assert.False(asked.IsCompleted);
        _world.Pass(2);
        Assert.Equal(Outcome.Silent, Assert.Single(await asked).Outcome);
    }

    [Fact]
    public async Task RoutineRound_AsksOnlyItsNodes_AndGivesWayToDoctor()
    {
        _world.Create(new Node { Id = "other", Spec = new NodeSpec() });
        var session = _world.Register(takesExaminations: true);
        var other = _world.Register(nodeId: "other", takesExaminations: true);

        var routine = _world.Core.CheckNodesAsync([DispatcherWorld.NodeId], 7, CancellationToken.None);
        _world.Change<Node>("other", node => node.Spec.Availability = NodeSpec.Types.Availability.Pause);
        _world.Pass(1);
        Assert.Contains(session.Take(), message => message.Examination is { IsRoutine: true });
        Assert.All(other.Take(), message => Assert.Null(message.Examination));

        var full = _world.Core.DiagnoseNodesAsync(8, CancellationToken.None);
        _world.Pass(1);
        Assert.False(Assert.Single(other.Take()).Examination.IsRoutine);
        Assert.Empty(await routine);
        Assert.False(full.IsCompleted);
    }

    public void Dispose() => _world.Dispose();
}
