using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Silo.LocalVolumes.ClaimWorld;
using Phase = SwarmOrleans.Contracts.VolumeOperation.Types.Phase;
using Type = SwarmOrleans.Contracts.VolumeOperation.Types.Type;

namespace SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

/// <summary>Service db prefers the volumes data and wal on node a, and never restarts by itself.</summary>
public sealed class VolumeOperationTests : IAsyncLifetime
{
    private readonly ClaimWorld _world = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private VolumeOperation Active => _world.View.LocalVolumes.ActiveOperations.Single();

    public async ValueTask InitializeAsync()
    {
        var spec = Preferring("db", "data wal");
        spec.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
        await _world.ReportAsync("a", "data", "wal");
        await _world.DeployAsync(spec);
    }

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;

    [Fact]
    public async Task Move_StopsEveryUserOnBothNodes_AndTakesAllVolumesOfItsTasks()
    {
        await _world.DeployAsync(new ServiceSpec(Spec("shipper", "wal:ro")) { Global = new GlobalService() });
        await StartAsync(Type.Move, "data", "b");
        Assert.Equal(("-", "--c", Phase.Copying), (_world.NodesOf("db"), _world.NodesOf("shipper"), Active.Phase));
        await RefusedAsync("is in progress", () => StartAsync(Type.Backup, "wal", "a"));

        await CompleteAsync();
        Assert.Equal(("b", "abc", "a=Stale b=Claimed"), (_world.NodesOf("db"), _world.NodesOf("shipper"), _world.Copies("data")));
        Assert.Empty(_world.View.LocalVolumes.ActiveOperations);
    }

    [Fact]
    public async Task RolledBackMove_KeepsTheTaskWaitingForADeadSource_UntilItIsCancelled()
    {
        await StartAsync(Type.Move, "data", "b");
        await _world.ChangeNodeAsync("a", n => n.Status.State = NodeStatus.Types.State.Down);
        _world.Commit(new StoreTransaction().Update(OperationSteps.RolledBack(Active, "lost")));
        await StepAsync(TimeSpan.FromDays(1));
        await _world.SettleAsync();
        Assert.Equal(("-", "a=Claimed"), (_world.NodesOf("db"), _world.Copies("data")));

        await _world.Operations.CancelAsync(new LocalVolumeRequest { Volume = "data" }, Stop);
        await _world.SettleAsync();
        Assert.Matches("[bc]", _world.NodesOf("db"));
    }

    [Fact]
    public async Task Backup_WhoseLeaseExpires_BringsItsUsersBack()
    {
        await StartAsync(Type.Backup, "data", "");
        await StepAsync(OperationSteps.Lease);
        Assert.Equal(Phase.Copying, Active.Phase);

        await StepAsync(2 * OperationSteps.Lease);
        await _world.SettleAsync();
        Assert.Equal("a", _world.NodesOf("db"));
    }

    [Fact]
    public async Task Backup_NeitherReplacesNorStartsAStoppedContainer()
    {
        var task = _world.Tasks("db")[0].Clone();
        var lifecycle = new ContainerLifecycle { Phase = ContainerLifecycle.Types.Phase.Stopped };
        task.Status.Container = new ContainerStatus { Lifecycle = lifecycle };
        _world.Commit(new StoreTransaction().Update(task));

        await StartAsync(Type.Backup, "data", "");
        Assert.Equal(Phase.Copying, Active.Phase);
        await CompleteAsync();
        Assert.Equal(task.Id, Assert.Single(_world.Tasks("db")).Id);
        Assert.Empty(_world.View.LocalVolumes.ActiveOperations);
    }

    [Fact]
    public async Task TaskOfAStoppedService_IsNotAdmitted()
    {
        var stop = new ServiceCommand { Action = ServiceCommand.Types.Action.Stop, Sequence = 1 };
        var request = new AdmitTaskRequest { TaskId = _world.Tasks("db")[0].Id };
        var admissions = new VolumeAdmissions(_world.Store);
        Assert.Equal("", (await admissions.AdmitAsync("a", request, Stop)).WaitReason);
        _world.Commit(new StoreTransaction().Update(new Service(_world.Service("db")) { Command = stop }));
        Assert.NotEqual("", (await admissions.AdmitAsync("a", request, Stop)).WaitReason);
    }

    [Fact]
    public async Task Backup_KeepsItsTaskWaiting_WhileAnotherHasTakenItsRoom()
    {
        await _world.UpdateAsync("db", s => s.Task.Resources = Reserving(700));
        await StartAsync(Type.Backup, "data", "");
        var other = Spec("other", "");
        other.Task.Resources = Reserving(700);
        other.Task.Placement.Constraints.Add("node.hostname==a");
        await _world.DeployAsync(other);
        await CompleteAsync();

        await StepAsync(TimeSpan.FromDays(1));
        await _world.SettleAsync();
        Assert.Equal("-", _world.NodesOf("db"));

        await _world.UpdateAsync("other", s => s.Replicated.Replicas = 0);
        await StepAsync(TimeSpan.Zero);
        Assert.Equal("a", _world.NodesOf("db"));
        Assert.Empty(_world.View.LocalVolumes.ActiveOperations);
    }

    [Fact]
    public async Task Move_NeedsRoomForAllTasksTogether()
    {
        var shipper = Spec("shipper", "wal:ro");
        shipper.Task.Resources = Reserving(400);
        await _world.UpdateAsync("db", s => s.Task.Resources = Reserving(400));
        await _world.DeployAsync(shipper);
        await _world.ChangeNodeAsync("b", n => n.Description.Resources.MemoryBytes = 600 << 20);

        await RefusedAsync("cannot run on b", () => StartAsync(Type.Move, "data", "b"));
        await StartAsync(Type.Move, "data", "c");
        await CompleteAsync();
        Assert.Equal("cc", _world.NodesOf("db") + _world.NodesOf("shipper"));
    }

    [Fact]
    public async Task Claim_ForANewReplica_LeavesTheOthersOnTheirData()
    {
        await _world.ReportAsync("a", "data", "wal", "shard");
        await _world.DeployAsync(Spec("kv", "shard", affinity: VolumeAffinity.Require));
        await _world.ReportAsync("b", "shard");
        await _world.ReportAsync("c", "shard");
        await _world.UpdateAsync("kv", s => s.Replicated.Replicas = 2);
        Assert.Equal("a-", _world.NodesOf("kv"));

        await StartAsync(Type.Claim, "shard", "c");
        await CompleteAsync();

        Assert.Equal("ac", _world.NodesOf("kv"));
        await RefusedAsync("name the node that gives up its claims with --from", () => StartAsync(Type.Claim, "shard", "a"));
    }

    [Fact]
    public async Task TaskOfADeadNode_IsReplacedOnceItHasItsDataElsewhere()
    {
        await _world.ReportAsync("c", "data", "wal");
        await _world.SetNodeAsync("a", NodeStatus.Types.State.Down);
        foreach (var volume in (string[])["data", "wal"])
        {
            await StartAsync(Type.Claim, volume, "c");
            await CompleteAsync();
        }

        Assert.Equal("c", _world.NodesOf("db"));
    }

    [Fact]
    public async Task RestoringVolumesOneByOne_StartsTheTaskAfterTheLast()
    {
        await StartAsync(Type.Restore, "data", "c");
        await CompleteAsync();
        await _world.SettleAsync();
        Assert.Contains("volume data is on c; volume wal is on a", _world.Explain("db"), StringComparison.Ordinal);

        await StartAsync(Type.Restore, "wal", "c");
        await CompleteAsync();
        Assert.Equal("c", _world.NodesOf("db"));
    }

    [Fact]
    public async Task MoveToAFullNode_StartsOnceThatHasRemovedUnusedImages()
    {
        _world.Answers["b"] = new NodeVolumes();
        _world.ReclaimableBytes = 1 << 30;

        await StartAsync(Type.Move, "data", "b");

        Assert.Single(_world.View.LocalVolumes.ActiveOperations);
    }

    [Fact]
    public async Task MoveThatCannotSucceed_IsRefusedBeforeAnythingIsStored()
    {
        await RefusedAsync("already on a", () => StartAsync(Type.Move, "data", "a"));
        await RefusedAsync("a name has", () => StartAsync(Type.Move, "../x", "b"));
        await RefusedAsync("not found", () => StartAsync(Type.Move, "other", "b"));
        foreach (var (text, answer) in new (string, NodeVolumes)[]
        {
            ("not enough space on b", new()),
            ("no tar", new() { Problem = "no tar" }),
            ("userns-remap", new() { UserMapping = "1.1" }),
            ("wal on b is not empty", new() { Volumes = { new NodeVolume { Name = "wal", HasData = true } } }),
            ("standalone container x", new() { Volumes = { new NodeVolume { Name = "wal", Containers = { "x" } } } }),
        })
        {
            _world.Answers["b"] = answer;
            await RefusedAsync(text, () => StartAsync(Type.Move, "data", "b"));
        }

        Assert.Equal("move of volume data, wal from a to c", Assert.Single((await _world.Operations.PlanMovesAsync("a", Stop)).Moves).Title);
        await _world.DrainAsync("c");
        await RefusedAsync("db cannot run on c", () => StartAsync(Type.Move, "data", "c"));
        await _world.ChangeNodeAsync("a", n => n.Description.IsEngine = true);
        await RefusedAsync("stock Docker engine", () => _world.Operations.PlanMovesAsync("a", Stop));
        Assert.Empty(_world.View.All<VolumeOperation>());
    }

    [Fact]
    public async Task Remove_ProtectsUsedAndClaimedVolumes()
    {
        var request = new LocalVolumeRequest { Volume = "data", NodeId = "a" };
        await RefusedAsync("in use by db.1", () => _world.Catalog.RemoveAsync(request, Stop));
        await _world.UpdateAsync("db", s => s.Replicated.Replicas = 0);
        await RefusedAsync("claimed by service db", () => _world.Catalog.RemoveAsync(request, Stop));

        await _world.Catalog.RemoveAsync(new LocalVolumeRequest(request) { Force = true }, Stop);
        Assert.Equal(("", "a=Claimed"), (_world.Copies("data"), _world.Copies("wal")));
    }

    private static ResourceRequirements Reserving(int mebibytes) => new() { Reservations = new() { MemoryBytes = mebibytes << 20 } };

    private static async Task RefusedAsync(string text, Func<Task> call) =>
        Assert.Contains(text, (await Assert.ThrowsAsync<UseCaseException>(call)).Message, StringComparison.Ordinal);

    private async Task StartAsync(Type type, string volume, string node)
    {
        var request = new LocalVolumeRequest { Volume = volume, NodeId = node };
        await _world.Operations.StartAsync(await _world.Operations.CheckAsync(type, request, Stop), request, Stop);
        await StepAsync(TimeSpan.Zero);
    }

    private Task CompleteAsync()
    {
        _world.Commit(OperationWrites.Complete(_world.View, Active));
        return StepAsync(TimeSpan.Zero);
    }

    private async Task StepAsync(TimeSpan waited)
    {
        await _world.SettleAsync();
        _world.Commit(new StoreTransaction().Update(OperationSteps.Next(Active, _world.View, waited).Clone()));
    }
}
