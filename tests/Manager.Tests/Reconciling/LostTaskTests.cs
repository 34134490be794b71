using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Orchestration.Explaining;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;
using Condition = SwarmOrleans.Contracts.RestartPolicy.Types.RestartCondition;
using NodeState = SwarmOrleans.Contracts.NodeStatus.Types.State;

namespace SwarmOrleans.Tests.Unit.Silo.Reconciling;

/// <summary>
/// A node that returns keeps its tasks, if nothing has replaced them (NOD-3). The task "db" begins on node a.
/// </summary>
public sealed class LostTaskTests
{
    private readonly ClaimWorld _world = new();
    private string _id = "";

    private SwarmTask First => _world.View.Find<SwarmTask>(_id)!;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("its replacement waits for the volume")]
    [InlineData("none is due")]
    [InlineData("global")]
    public async Task TaskThatIsNotReplaced_IsLostAndNotCounted_AndThenContinues(string reason)
    {
        await LoseAsync(spec =>
        {
            if (reason == "none is due")
            {
                spec.Task.Placement.VolumeAffinity = VolumeAffinity.None;
                spec.Task.Restart = new RestartPolicy { Condition = Condition.None };
            }
            else if (reason == "global")
            {
                spec.Global = new GlobalService();
                spec.Task.Placement.Constraints.Add("node.id==a");
            }
        });
        Assert.Equal(TaskState.Running, First.DesiredState);
        Assert.True(First.IsLost);
        Assert.Equal(0ul, RunningTasks());
        var explanation = ServiceExplainer.Explain(_world.Service("db"), ExplainInputs.Of(_world.View, default));
        Assert.Contains("lost with node a", explanation.Summary, StringComparison.Ordinal);

        await _world.SetNodeAsync("a", NodeState.Ready);

        Assert.Equal([_id], _world.View.All<SwarmTask>().Select(task => task.Id));
        Assert.True(First.IsWanted());
        Assert.Equal(1ul, RunningTasks());
    }

    [Fact]
    public async Task PlacementOfTheReplacement_StopsIt_InTheSameTransaction()
    {
        await LoseAsync(spec => spec.Task.Placement.VolumeAffinity = VolumeAffinity.Require);
        var waiting = _world.Tasks("db").Single();

        await _world.Catalog.ReleaseAsync(new LocalVolumeRequest { Volume = "data" }, Token);
        await _world.PlaceAsync();

        Assert.Equal(TaskState.Shutdown, First.DesiredState);
        Assert.Equal(First.Meta.Version, _world.View.Find<SwarmTask>(waiting.Id)!.Meta.Version);
        Assert.Equal(0ul, RunningTasks());
    }

    [Fact]
    public async Task SchedulerThatSeesTheReturnFirst_DoesNotPlaceTheReplacement()
    {
        await LoseAsync(_ => { });
        var node = _world.View.Find<Node>("a")!.Clone();
        node.Status.State = NodeState.Ready;
        _world.Commit(new StoreTransaction().Update(node));

        await _world.PlaceAsync();
        await _world.SettleAsync();

        Assert.Equal([_id], _world.Tasks("db").Select(task => task.Id));
    }

    [Theory]
    [InlineData("update")]
    [InlineData("drain")]
    [InlineData("scale")]
    [InlineData("claim")]
    public async Task Operator_EndsItsChance(string action)
    {
        await LoseAsync(spec => spec.Task.Restart = new RestartPolicy { Condition = Condition.None });
        var claim = new VolumeClaim(_world.View.All<VolumeClaim>().Single()) { NodeId = "b" };
        switch (action)
        {
            case "update":
                await _world.UpdateAsync("db", spec => spec.Task.Container.Image = "next");
                break;
            case "drain":
                await _world.DrainAsync("a");
                break;
            case "scale":
                await _world.UpdateAsync("db", spec => spec.Replicated.Replicas = 0);
                break;
            default:
                _world.Commit(new StoreTransaction().Update(claim));
                await _world.SettleAsync();
                break;
        }

        Assert.True(First.DesiredState >= TaskState.Shutdown);
    }

    [Theory]
    [InlineData(TaskState.Complete)]
    [InlineData(TaskState.Failed)]
    public async Task EndThatTheReturningNodeReports_IsRestarted_AndUsesNoAttempt(TaskState end)
    {
        await LoseAsync(
            spec => spec.Task.Restart = new RestartPolicy { Condition = Condition.OnFailure, MaxAttempts = 1 });
        await _world.SetNodeAsync("a", NodeState.Ready);

        _world.SetState(First, end);
        await _world.SettleAsync();

        Assert.Equal("a", _world.NodesOf("db"));
        Assert.Empty(_world.View.All<ServiceProgress>().Single().Restarts);
    }

    [Fact]
    public async Task NodeThatReturns_CountsItsLostTask_BeforeTheReconcilerHasActed()
    {
        var spec = ClaimWorld.Spec("web", "data", replicas: 4, affinity: VolumeAffinity.None);
        spec.Task.Placement.MaxReplicas = 1;
        await _world.DeployAsync(spec);
        await _world.SetNodeAsync("a", NodeState.Down);

        var node = _world.View.Find<Node>("a")!.Clone();
        node.Status.State = NodeState.Ready;
        _world.Commit(new StoreTransaction().Update(node));
        await _world.PlaceAsync();
        await _world.SettleAsync();

        Assert.Equal("-abc", string.Concat(_world.NodesOf("web").Order()));
    }

    [Fact]
    public async Task StartFirstTaskThatExitsWithZero_WhileItsPredecessorRuns_FailsTheUpdate()
    {
        var spec = ClaimWorld.Spec("db", "data");
        spec.Task.Restart = new RestartPolicy { Condition = Condition.OnFailure };
        spec.Update = new UpdateConfig { Order = UpdateConfig.Types.UpdateOrder.StartFirst };
        await _world.DeployAsync(spec);
        _id = _world.Tasks("db").Single().Id;
        _world.Completes = task => task.Id != _id;

        await _world.UpdateAsync("db", changed => changed.Task.Container.Args.Add("exit"));

        Assert.Equal(UpdateStatus.Types.UpdateState.Paused, _world.Service("db").UpdateStatus.State);
        Assert.Equal(TaskState.Running, First.Observed());
    }

    [Fact]
    public async Task AfterAnOutage_PreferWaitsForTheNode_UntilTheWaitIsEnded()
    {
        await _world.DeployAsync(ClaimWorld.Preferring("db", "data"));
        var awaited = new NodeStatus { State = NodeState.Down, AwaitedSince = new Timestamp() };

        await _world.ChangeNodeAsync("a", node => node.Status = awaited);
        Assert.Equal("-", _world.NodesOf("db"));
        Assert.Contains(
            "it has not returned since the managers were down", _world.Explain("db"), StringComparison.Ordinal);
        Assert.Contains("swarmctl volume release data --node a", _world.Explain("db"), StringComparison.Ordinal);

        await _world.SetNodeAsync("a", NodeState.Down);
        Assert.Matches("^[bc]$", _world.NodesOf("db"));
    }

    [Theory]
    [InlineData(VolumeAffinity.None, false, "a")]
    [InlineData(VolumeAffinity.None, true, "[bc]")]
    [InlineData(VolumeAffinity.Prefer, true, "-")]
    public async Task UnresponsiveEngine_LosesOnlyTasksThatHaveStopped_AndThoseWithDataWait(
        VolumeAffinity affinity, bool haveStopped, string node)
    {
        await _world.DeployAsync(ClaimWorld.Spec("db", "data", affinity: affinity));
        _id = _world.Tasks("db").Single().Id;
        var away = new NodeCondition { Type = NodeCondition.Types.Type.EngineUnresponsive, IsExhausted = haveStopped };

        await _world.ChangeNodeAsync("a", changed => changed.Status.Conditions.Add(away));
        Assert.Matches($"^{node}$", _world.NodesOf("db"));

        await _world.SetNodeAsync("a", NodeState.Ready);
        Assert.Equal(node != "[bc]", _world.Tasks("db").Single().Id == _id);
    }

    private async Task LoseAsync(Action<ServiceSpec> change)
    {
        var spec = ClaimWorld.Spec("db", "data", affinity: VolumeAffinity.Require);
        change(spec);
        await _world.DeployAsync(spec);
        _id = _world.Tasks("db").Single().Id;
        await _world.SetNodeAsync("a", NodeState.Down);
    }

    private ulong RunningTasks()
    {
        var service = _world.Service("db");
        return ServiceStatuses.Of(_world.View, service.Id).RunningTasks;
    }
}
