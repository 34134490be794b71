using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Orchestration.Explaining;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Releases;
using SwarmOrleans.Web.Swarm;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Tests.Unit.Assessing;

/// <summary>What every consumer says about a service whose one slot has been in a state for ten minutes.</summary>
public sealed class StateTableTests
{
    private const string Waits = "waiting for shop_web to be healthy";

    // A column holds a part of the consumer's text. It is empty if the consumer finds nothing wrong.
    private static readonly Dictionary<string, Row> Table = new()
    {
        ["ready"] = new(_ => { }, SlotPhase.Ready, SlotObstacle.None,
            Problem: "", Explain: "up to date", Dependant: "", Release: "", Console: "1 Running", Wait: "Done"),
        ["starting"] = new(s => s.Task.Status.State = TaskState.Starting, SlotPhase.Starting, SlotObstacle.None,
            "still starting", "1 tasks are starting", Waits, "not ready", "0 Starting", "None"),
        ["closed port"] = new(s => s.ClosePort(), SlotPhase.Starting, SlotObstacle.ClosedPorts,
            "port 80 is closed", "port 80 is closed", Waits, "port 80 is closed", "0 Starting", "None"),
        ["no node"] = new(s => s.Pend(StatusCause.NoSuitableNode), SlotPhase.Pending, SlotObstacle.NoSuitableNode,
            "the reason", "unscheduled", Waits, "got no node", "0 Waiting", "Unplaced: the reason"),
        ["no address"] = new(s => s.Pend(StatusCause.Network), SlotPhase.Pending, SlotObstacle.Network,
            "the reason", "the reason", Waits, "got no node", "0 Waiting", "Unplaced: the reason"),
        ["data elsewhere"] = new(s => s.Pend(StatusCause.VolumeData), SlotPhase.Pending, SlotObstacle.VolumeData,
            "the reason", "the reason", Waits, "got no node", "0 Waiting", "Unplaced: the reason"),
        ["volume locked"] = new(s => s.Pend(StatusCause.VolumeLock), SlotPhase.Pending, SlotObstacle.VolumeLock,
            "the reason", "the reason", Waits, "got no node", "0 Waiting", "Unplaced: the reason"),
        ["volume guarded"] = new(s => s.Prepare(waitsForVolume: true), SlotPhase.Starting, SlotObstacle.VolumeGuard,
            "the reason", "the reason", Waits, "not ready", "0 Starting", "Unplaced: the reason"),
        ["pull retried"] = new(s => s.Prepare(waitsForVolume: false), SlotPhase.Starting, SlotObstacle.StartError,
            "the reason", "1 tasks are starting", Waits, "not ready", "0 Starting", "Unplaced: the reason"),
        ["unhealthy"] = new(s => s.Enter(Phase.Unhealthy), SlotPhase.Down, SlotObstacle.Unhealthy,
            "health check", "unhealthy", "is unhealthy", "unhealthy", "0 Failed", "Failed: its container is unhealthy"),
        ["crash loop"] = new(s => s.Enter(Phase.Restarting, failures: 6), SlotPhase.Down, SlotObstacle.Failed,
            "exit status 3", "exit status 3", Waits, "exit status 3", "0 Failed", "Failed: its container keeps"),
        ["container stopped"] = new(s => s.Enter(Phase.Stopped), SlotPhase.Down, SlotObstacle.Stopped,
            "stopped", "service start", "stopped", "stopped", "0 Stopped", "Failed: its container is stopped"),
        ["container paused"] = new(s => s.Enter(Phase.Paused), SlotPhase.Down, SlotObstacle.Paused,
            "paused", "service start", "stopped", "stopped", "0 Stopped", "Failed: its container is paused"),
        ["service stopped"] = new(s => s.Stop(), SlotPhase.Down, SlotObstacle.Stopped,
            "", "stopped", "stopped", "stopped", "0 stopped", "Failed: the service is stopped"),
        ["start pending"] = new(s => s.AwaitStart(), SlotPhase.Down, SlotObstacle.StartCommand,
            "waiting for db", "waiting for db", Waits, "waiting for db", "waiting for db", "None: waiting for db"),
        ["failed for good"] = new(s => s.End(TaskState.Failed), SlotPhase.Down, SlotObstacle.NotRestarted,
            "starts no other", "does not restart", "has failed", "not restarted", "0 Past", "Failed: its tasks"),
        ["completed"] = new(s => s.End(TaskState.Complete), SlotPhase.Completed, SlotObstacle.None,
            "", "does not restart", "has exited", "", "0 completed", "Done"),
        ["node down"] = new(s => s.LoseNode(), SlotPhase.Unknown, SlotObstacle.NodeDown,
            "node a is down", "lost with node a", "has failed", "not ready", "0 Lost", "Unplaced: the node"),
        ["shutdown"] = new(
            s => s.Node.Status.Unconfirmed = new() { IsShuttingDown = true },
            SlotPhase.Unknown, SlotObstacle.Unconfirmed,
            "a is shutting down", "a is shutting down", Waits, "running", "0 Stopping", "None"),
        ["boot"] = new(
            s => s.Node.Status.Unconfirmed = new() { TaskIds = { s.Task.Id } },
            SlotPhase.Unknown, SlotObstacle.Unconfirmed,
            "has not reported", "has not reported", Waits, "running", "0 Starting", "None"),
        ["engine hangs"] = new(s => s.HangEngine(), SlotPhase.Unknown, SlotObstacle.EngineUnresponsive,
            "not responding", "not responding", Waits, "not ready", "0 Lost", "Unplaced: the engine"),
        ["engine stops"] = new(s => s.StopEngine(), SlotPhase.Down, SlotObstacle.EngineUnresponsive,
            "not responding", "not responding", Waits, "not ready", "0 Waiting", "Unplaced: the engine"),
        ["recovery"] = new(s => s.Recover(), SlotPhase.Unknown, SlotObstacle.NodeDown,
            "held by the recovery", "held by the", Waits, "held by the", "held by the", "Unplaced: held by the"),
    };

    private readonly ReleaseWorld _world = new();

    public static TheoryData<string> States => [.. Table.Keys];

    private Service Web => _world.Service("web");

    private StoreView View => _world.View;

    private DateTimeOffset Now => _world.Time.GetUtcNow();

    [Theory]
    [MemberData(nameof(States))]
    public async Task AllConsumers_AgreeAboutTheSlot(string state)
    {
        var row = Table[state];
        await EnterAsync(row);

        var slot = Assert.Single(View.Assess(Web, Now).Slots);
        var problems = ServiceProblems.Of(View, Web, null, Now);
        var explanation = ServiceExplainer.Explain(Web, ExplainInputs.Of(View, Now));
        var release = ReleaseDecisions.Next(View, _world.History[0], new RandomIdSource(new Random(1)), Now)
            ?? _world.History[0];
        var summary = ServiceSummary.Of(Web, View);
        var ready = row.Phase == SlotPhase.Ready ? 1 : 0;
        var condition = summary.Rest ?? $"{TaskConditions.Of(slot.Task, View)}";

        Assert.Equal((row.Phase, row.Obstacle), (slot.Phase, slot.Obstacle));
        Assert.Equal((ready, ready, ready), (problems.Ready, (int)explanation.Running, (int)summary.Running));
        Says(row.Problem, string.Concat(problems.Symptoms.Select(symptom => symptom.Cause)));
        Says(row.Explain, explanation.Summary);
        Says(row.Dependant, WaitOfDependant());
        Says(row.Release, release.Outcome == Release.Types.Outcome.Running ? "running" : release.Reason);
        Says(row.Console, $"{summary.Running} {condition} {summary.Doing}");
        Says(row.Wait, WaitOfClient());
    }

    private static void Says(string expected, string actual)
    {
        Assert.Contains(expected, actual, StringComparison.Ordinal);
        Assert.True(expected.Length > 0 || actual.Length == 0, actual);
    }

    private async Task EnterAsync(Row row)
    {
        var spec = ReleaseWorld.Spec("web", "good");
        spec.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
        await _world.StartAsync(spec);
        await _world.PassAsync(3);
        var state = new State(Web.Clone(), Assert.Single(_world.Serving("web")).Clone(), View.Find<Node>("a")!.Clone());
        row.Cause(state);
        _world.Commit(new StoreTransaction().Update(state.Service).Update(state.Task).Update(state.Node));
        _world.Time.Advance(TimeSpan.FromMinutes(10));
    }

    private string WaitOfDependant()
    {
        var healthy = ServiceDependency.Types.Condition.Healthy;
        var dependant = new Workspace(ServiceAssessments.InputOf(View, new Service { Id = "app" }, Now));
        var check = new DependencyCheck(new() { Service = "shop_web", Condition = healthy }, dependant);
        return check.Of(ServiceAssessments.InputOf(View, Web, Now))?.Message ?? "";
    }

    private string WaitOfClient()
    {
        var watch = new ServiceWatch(_world.Time, WaitGoal.Converged, isUnchanged: false, TimeSpan.Zero)
        {
            EndsIfUnplaced = true,
        };
        watch.Observe(View.Assess(Web, Now), []);
        _world.Time.Advance(TimeSpan.FromMinutes(1));
        var status = watch.Observe(View.Assess(Web, Now), []);
        return $"{status.Outcome}: {status.Note}";
    }

    private sealed record Row(
        Action<State> Cause,
        SlotPhase Phase,
        SlotObstacle Obstacle,
        string Problem,
        string Explain,
        string Dependant,
        string Release,
        string Console,
        string Wait);

    private sealed record State(Service Service, SwarmTask Task, Node Node)
    {
        public void Pend(StatusCause cause)
        {
            Task.NodeId = "";
            Task.Status = new SwarmTaskStatus { State = TaskState.Pending, Err = "the reason", Cause = cause };
        }

        public void Prepare(bool waitsForVolume) =>
            Task.Status = new() { State = TaskState.Preparing, Err = "the reason", WaitsForVolume = waitsForVolume };

        public void ClosePort() =>
            Task.Status = new() { State = TaskState.Starting, ClosedPorts = new() { Ports = { 80 } } };

        public void Enter(Phase phase, uint failures = 0) => Task.Status.Container.Lifecycle =
            new() { Phase = phase, ConsecutiveFailures = failures, LastExit = new ContainerExit { Code = 3 } };

        public void End(TaskState state)
        {
            Task.Status.State = state;
            Task.DesiredState = TaskState.Shutdown;
        }

        public void Stop()
        {
            Enter(Phase.Stopped);
            Service.Command = new ServiceCommand { Action = ServiceCommand.Types.Action.Stop, Sequence = 1 };
        }

        public void AwaitStart()
        {
            Stop();
            Service.PendingStart = new() { Sequence = 2, Wait = new() { Service = "db", Message = "waiting for db" } };
        }

        public void LoseNode()
        {
            Node.Status.State = NodeStatus.Types.State.Down;
            Task.Lost = true;
        }

        public void HangEngine() =>
            Node.Status.Conditions.Add(new NodeCondition { Type = NodeCondition.Types.Type.EngineUnresponsive });

        public void StopEngine() =>
            Task.Status.Container.Lifecycle = new() { Phase = Phase.Stopped, StartedAt = new() };

        public void Recover()
        {
            Node.Status.State = NodeStatus.Types.State.Down;
            Service.RecoveryHold = "waiting for its volume";
            Service.UpdateStatus = new UpdateStatus { State = UpdateStatus.Types.UpdateState.RollbackStarted };
        }
    }
}
