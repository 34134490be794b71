using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Tests.Unit.Orchestration;
using SwarmOrleans.Tests.Unit.Orchestration.Placing;
using FailureAction = SwarmOrleans.Contracts.UpdateConfig.Types.FailureAction;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Tests.Unit.Images;

/// <summary>Pull before stop (UPD-20).</summary>
public sealed class PrefetchTests
{
    private readonly ServiceWorld _world =
        new(replicas: 2, configure: spec => spec.Update = new UpdateConfig { Parallelism = 1 }) { PullsImages = false };

    public PrefetchTests()
    {
        _world.Settle();
    }

    private SwarmTask Pulling => Assert.Single(_world.Tasks, task => task.Prefetch is not null);

    private string Images => string.Join(' ', _world.Running.Select(task => task.Spec.Container.Image));

    [Fact]
    public void OldTask_RunsUntilItsNodeHasTheImage_AndItsReplacementPrefersThatNode()
    {
        Update();
        _world.Advance(TimeSpan.FromHours(1));
        var old = Pulling;
        Assert.Equal(("v1 v1", "v2"), (Images, old.Prefetch.Image));

        _world.FailOver();
        Answer("");

        Assert.Equal("v2 v1", Images);
        Assert.Equal(old.NodeId, _world.Running[0].PreferredNodeId);
        Assert.Equal(2UL, Pulling.Slot);
    }

    [Fact]
    public void FailedPull_PausesTheUpdate_AndIsRetriedOnResume()
    {
        Update();
        var old = Pulling;
        Answer("denied");
        Assert.Equal(("v1 v1", $"update paused before stopping task {old.Id}: node n1: denied"), (Images, _world.Service!.UpdateStatus.Message));

        _world.Put(Rollouts.Resume(_world.Service));
        _world.Settle();
        Answer("");
        Answer("");

        Assert.Equal("v2 v2", Images);
    }

    [Fact]
    public void FailedPull_RollsBackWithoutReplacingATask()
    {
        Update(spec => spec.Update.FailureAction = FailureAction.Rollback);
        Answer("denied");

        Assert.Equal((State.RollbackCompleted, 2), (_world.Service!.UpdateStatus.State, _world.Tasks.Count));
    }

    [Theory]
    [InlineData(FailureAction.Continue, 0)]
    [InlineData(FailureAction.Pause, 0.5f)]
    public void ToleratedFailure_UpdatesTheOthers_AndIsNotReportedAsComplete(FailureAction action, float ratio)
    {
        Update(spec => (spec.Update.FailureAction, spec.Update.MaxFailureRatio) = (action, ratio));
        Answer("denied");
        Answer("");
        _world.Finish(TimeSpan.FromMinutes(1));

        Assert.Equal(("v1 v2", State.Paused), (Images, _world.Service!.UpdateStatus.State));
    }

    [Fact]
    public void ProgressDeadline_EndsASlowPull()
    {
        Update(spec => spec.Update.ProgressDeadline = Duration.FromTimeSpan(TimeSpan.FromMinutes(1)));
        _world.Finish(TimeSpan.FromMinutes(2));

        Assert.Contains("was not pulled within the progress deadline", _world.Service!.UpdateStatus.Message, StringComparison.Ordinal);
        Assert.Equal("v1 v1", Images);
    }

    [Fact]
    public void NextSpec_SupersedesTheRequest()
    {
        Update();
        Update(spec => spec.Task.Container.Image = "v3");
        Assert.Equal("v3", Pulling.Prefetch.Image);

        Update(spec => spec.Task.Container.Image = "v1");
        Assert.All(_world.Tasks, task => Assert.Null(task.Prefetch));
    }

    [Fact]
    public void StoredImageForAnotherPlatform_StopsNothing()
    {
        Update(spec => (spec.Task.Container.Image, spec.Task.Placement) = (SwarmImage.Prefix + "v2", new Placement { Platforms = { new Platform { Os = "linux", Architecture = "arm64" } } }));

        Assert.Contains("no node has the platform linux/arm64", _world.Service!.UpdateStatus.Message, StringComparison.Ordinal);
        Assert.Equal("v1 v1", Images);
    }

    [Theory]
    [InlineData(FailureAction.Pause, State.Paused)]
    [InlineData(FailureAction.Rollback, State.RollbackCompleted)]
    public void StoredImageThatNoAgentCanRun_KeepsAGlobalServiceRunning(FailureAction action, State expected)
    {
        var world = new ServiceWorld(configure: spec => (spec.Global, spec.Update) = (new GlobalService(), new UpdateConfig { Parallelism = 1, FailureAction = action }));
        world.Nodes.Values.ToList().ForEach(node => node.Description.IsEngine = true);
        world.Settle();
        world.Update(spec => spec.Task.Container.Image = SwarmImage.Prefix + "v2");
        world.Settle();

        Assert.Equal(expected, world.Service!.UpdateStatus.State);
        Assert.Equal(["v1", "v1"], world.Wanted.Select(task => task.Spec.Container.Image));
    }

    [Fact]
    public void ResumedUpdate_DoesNotReadEarlierFailures()
    {
        Update(spec => spec.Update.Parallelism = 2);
        var requests = _world.Tasks.Select(task => task.Prefetch.RequestedAt).ToList();
        foreach (var (index, request) in requests.Index())
        {
            (_world.Tasks[index].Status.PrefetchedFor, _world.Tasks[index].Status.PrefetchError) = (request, "denied");
            _world.Settle();
        }

        _world.Put(Rollouts.Resume(_world.Service!));
        _world.Settle();

        Assert.Equal((State.Updating, 2), (_world.Service!.UpdateStatus.State, _world.Tasks.Count(task => task.Prefetch is not null)));
    }

    [Fact]
    public void ForcedUpdate_PullsAMutableTag_AndPrefersNoNode()
    {
        Update(spec => (spec.Task.Container.Image, spec.Task.ForceUpdate) = ("v1", 1));
        var old = Pulling;
        Answer("");

        Assert.NotEqual(old.Id, _world.Running[0].Id);
        Assert.Empty(_world.Running[0].PreferredNodeId);
    }

    [Fact]
    public void StockEngine_IsUpdatedWithout()
    {
        _world.Nodes.Values.ToList().ForEach(node => node.Description.IsEngine = true);
        Update();

        Assert.Equal("v2 v2", Images);
    }

    [Fact]
    public void Scheduler_WaitsForThePredecessorsReservation_AndOtherwiseChoosesAnyNode()
    {
        var world = new SchedulerWorld();
        Array.ForEach(["n1", "n2"], id => world.Node(id));
        var old = world.Change(world.Run("n2", change: SchedulerWorld.Reserving(3))[0], task => task.DesiredState = TaskState.Shutdown);
        var next = world.Wait(change: task => (task.PreferredNodeId, task.DesiredState, task.Spec.Resources) = ("n2", TaskState.Ready, SchedulerWorld.Reserve(3)));
        Assert.Empty(world.Plan());

        world.End(old, TaskState.Shutdown);
        world.Plan();
        var crowded = world.Wait(change: task => (task.PreferredNodeId, task.Spec.Resources) = ("n2", SchedulerWorld.Reserve(3)));
        world.Plan();

        Assert.Equal(("n2", "n1"), (world.NodeOf(next), world.NodeOf(crowded)));
    }

    private void Update(Action<ServiceSpec>? change = null)
    {
        _world.Update(spec =>
        {
            spec.Task.Container.Image = "v2";
            change?.Invoke(spec);
        });
        _world.Settle();
    }

    private void Answer(string error)
    {
        var task = Pulling;
        (task.Status.PrefetchedFor, task.Status.PrefetchError) = (task.Prefetch.RequestedAt, error);
        _world.Settle();
    }
}
