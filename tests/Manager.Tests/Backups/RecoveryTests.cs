using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Backups;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Tests.Unit.Silo.OffsiteBackups;

/// <summary>The leader's part of a recovery, with the real reconciler and scheduler. Node a was the manager.</summary>
public sealed class RecoveryTests
{
    private static readonly TimeSpan NodeWait = TimeSpan.FromMinutes(1);

    private readonly ClaimWorld _world = new();
    private readonly Node _template;

    public RecoveryTests() => _template = _world.View.Find<Node>("a")!;

    [Fact]
    public async Task PinnedService_StartsWithBothVolumesOnASuccessor_EvenWithoutARestartPolicy()
    {
        var spec = Pinned("db", "data wal", "a");
        spec.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
        await RecoverAsync(spec);

        await StepAsync(TimeSpan.Zero);
        Assert.Equal("", RestoreOf("data").TargetNodeId);

        await StepAsync(NodeWait);
        var node = RestoreOf("data").TargetNodeId;
        Assert.Equal(node, RestoreOf("wal").TargetNodeId);
        Assert.Equal([$"node.hostname=={node}"], _world.Service("db").Spec.Task.Placement.Constraints);

        await InstallAsync("data");
        Assert.Equal("", RunningOn("db"));
        await InstallAsync("wal");
        Assert.Equal(node, RunningOn("db"));
        Assert.True(_world.View.Find<Recovery>(Recovery.RowId)!.IsDone);
    }

    [Fact]
    public async Task NewNodeWithALostHostName_TakesItsLabelsAndVolumes_AtOnce()
    {
        await _world.ChangeNodeAsync("a", node => node.Spec.Annotations = new() { Labels = { ["disk"] = "ssd" } });
        var spec = ClaimWorld.Spec("db", "data");
        spec.Task.Placement.Constraints.Add("node.labels.disk==ssd");
        await RecoverAsync(spec);

        Join("n", hostname: "a");
        await StepAsync(TimeSpan.Zero);
        await InstallAsync("data");

        Assert.Equal("n", RunningOn("db"));
        Assert.Equal(["node.labels.disk==ssd"], _world.Service("db").Spec.Task.Placement.Constraints);
    }

    [Fact]
    public async Task VolumeOfASurvivingWorker_IsKept_AndItsTaskGoesOn()
    {
        await RecoverAsync(Pinned("db", "data", "b"));
        var task = _world.Tasks("db")[0].Id;
        await StepAsync(NodeWait);
        Assert.Equal("waiting for b to return", RestoreOf("data").Note);

        await _world.SetNodeAsync("b", NodeStatus.Types.State.Ready);
        await StepAsync(NodeWait);

        Assert.Contains("has survived", RestoreOf("data").Note);
        Assert.Equal(task, Assert.Single(_world.Tasks("db")).Id);
    }

    [Fact]
    public async Task WorkerThatReturnsAfterTheRestore_IsAProblem()
    {
        await RecoverAsync(Pinned("db", "data", "b"));
        await _world.SetNodeAsync("b", NodeStatus.Types.State.Down);
        await StepAsync(NodeWait);
        await InstallAsync("data");
        Assert.Equal("c", RunningOn("db"));

        await _world.SetNodeAsync("b", NodeStatus.Types.State.Ready);

        var problem = Assert.Single(BackupProblems.Of(_world.View, default), symptom => symptom.Kind == "restore");
        Assert.Contains("volume claim data --node b", problem.Remedies.ElementAt(1).Text);
    }

    [Fact]
    public async Task DiskOfALostManager_IsUsedWhenItJoinsAgain()
    {
        await RecoverAsync(Pinned("db", "data", "a"));

        Join("n", hostname: "a");
        await ReportAsync("n", "data");
        await StepAsync(TimeSpan.Zero);

        Assert.Contains("has survived", RestoreOf("data").Note);
        Assert.Equal("n", RunningOn("db"));
    }

    [Theory]
    [InlineData("a")]
    [InlineData("b")]
    public async Task VolumeThatHasOptedOut_StartsEmpty(string node)
    {
        var spec = Pinned("cache", "data", node);
        spec.Annotations.Labels[BackupNames.ModeLabel] = "off";
        await RecoverAsync(spec);
        await _world.SetNodeAsync("b", NodeStatus.Types.State.Down);

        await StepAsync(NodeWait);

        Assert.Contains("starts empty", RestoreOf("data").Note);
        Assert.NotEqual("", RunningOn("cache"));
    }

    [Fact]
    public async Task Stack_WaitsUntilItsDumpIsLoaded()
    {
        var database = Pinned("db", "data", "a");
        database.Annotations.Labels[BackupNames.ModeLabel] = "command";
        database.Annotations.Labels[BackupNames.CommandLabel] = "pg_dump";
        database.Annotations.Labels[BackupNames.RestoreCommandLabel] = "psql";
        var web = Pinned("web", "", "a");
        database.Annotations.Labels["com.docker.stack.namespace"] = "shop";
        web.Annotations.Labels["com.docker.stack.namespace"] = "shop";
        await RecoverAsync(database, web);
        await StepAsync(NodeWait);

        await InstallAsync("data", BackupMode.Command);
        Assert.Equal("psql", VolumeRestores.LoadOf(_world.View, RestoreOf("data"))!.Command);
        Assert.Equal("", RunningOn("web"));

        _world.Commit(new StoreTransaction().Update(new VolumeRestore(RestoreOf("data")) { Stage = Stage.Done }));
        await StepAsync(NodeWait);
        Assert.Equal(RunningOn("db"), RunningOn("web"));
    }

    [Fact]
    public async Task ServiceWithoutAVolume_IsMovedOffAWorkerThatNeverReturns()
    {
        await RecoverAsync(Pinned("web", "", "b"));
        await StepAsync(NodeWait);

        await _world.SetNodeAsync("b", NodeStatus.Types.State.Down);
        await StepAsync(NodeWait);

        Assert.Equal("c", RunningOn("web"));
    }

    [Theory]
    [InlineData(false, Stage.Waiting)]
    [InlineData(true, Stage.Done)]
    public async Task VolumeOfARemovedService_IsGivenUpOnlyIfItHasNoBackup(bool hasNoBackup, Stage expected)
    {
        await RecoverAsync(Pinned("db", "data", "a"));
        _world.Commit(new StoreTransaction().Remove(_world.Service("db")));
        await StepAsync(NodeWait);

        var failed = new VolumeRestore(RestoreOf("data")) { Error = "it has no backup", HasNoBackup = hasNoBackup };
        _world.Commit(new StoreTransaction().Update(failed));
        await StepAsync(NodeWait);

        Assert.Equal(expected, RestoreOf("data").Stage);
    }

    [Fact]
    public async Task Project_MovesWithItsBoundFiles_AndReadersWaitForThem()
    {
        BoundProject.Record(_world);
        await RecoverAsync(
            BoundProject.Spec("app", "/shop/media"),
            BoundProject.Spec("cdn", "/shop/media/small:ro"),
            BoundProject.Spec("web", "/shop/site.conf:ro"));
        await StepAsync(NodeWait);
        Assert.Equal("", RunningOn("app") + RunningOn("cdn") + RunningOn("web"));
        Assert.Equal(new BindSource(), RestoreOf("/shop/media").Bind);

        await InstallAsync("/shop/site.conf");
        Assert.Equal("c", RunningOn("app") + RunningOn("cdn") + RunningOn("web"));
        await InstallAsync("/shop/media");

        Assert.Equal("ccc", RunningOn("app") + RunningOn("cdn") + RunningOn("web"));
        Assert.Equal(["node.id==c"], _world.Service("web").Spec.Task.Placement.Constraints);
        Assert.Equal("c", _world.View.Find<Config>("record")!.Spec.Annotations.Labels["node"]);
    }

    [Fact]
    public async Task UnfinishedMigration_DoesNotRunAgain()
    {
        var migration = Pinned("migrate", "", "a");
        migration.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.OnFailure };
        var web = Pinned("web", "", "a");
        var completed = ServiceDependency.Types.Condition.Completed;
        web.DependsOn.Add(new ServiceDependency { Service = "migrate", Condition = completed });
        await RecoverAsync(migration, web);

        await StepAsync(NodeWait);

        Assert.Equal("", RunningOn("migrate"));
        Assert.Contains("migrate had not finished", _world.View.Find<Recovery>(Recovery.RowId)!.Notes[0]);
    }

    [Fact]
    public async Task ServiceThatARestoreHadStopped_Starts()
    {
        await _world.DeployAsync(Pinned("web", "", "a"));
        var stop = new ServiceCommand { Action = ServiceCommand.Types.Action.Stop, Sequence = 1 };
        var web = new Service(_world.Service("web")) { Command = stop, RestoreHold = "r" };
        var entry = new RestorePlan.Types.AffectedService { Id = web.Id, WasRunning = true, CommandSequence = 1 };
        var restore = new VolumeRestore { Id = "r", Plan = new RestorePlan { Services = { entry } } };
        _world.Commit(new StoreTransaction().Update(web).Create(restore));
        await RecoverAsync();

        await StepAsync(NodeWait);

        Assert.Equal("c", RunningOn("web"));
    }

    [Fact]
    public async Task Rollback_DoesNotReturnToALostNode()
    {
        await _world.DeployAsync(Pinned("web", "", "a"));
        await _world.UpdateAsync("web", spec => spec.Task.Container.Args.Add("2"));
        await _world.UpdateAsync("web", spec => spec.Task.Container.Args.Add("3"));
        await RecoverAsync();

        await StepAsync(NodeWait);

        var revisions = _world.View.Find<ServiceProgress>(_world.Service("web").Id)!.Revisions;
        var constraints = revisions.SelectMany(revision => revision.Spec?.Task.Placement.Constraints ?? []);
        Assert.Equal("node.hostname==c", Assert.Single(constraints.Distinct()));
    }

    [Fact]
    public async Task BoundDirectoryOfASurvivingWorker_IsKept()
    {
        BoundProject.Record(_world, "b");
        await RecoverAsync(BoundProject.Spec("app", "/shop/media", node: "b"));

        await _world.SetNodeAsync("b", NodeStatus.Types.State.Ready);
        await StepAsync(NodeWait);

        Assert.Equal(Stage.Done, RestoreOf("/shop/media").Stage);
        Assert.Equal("b", RunningOn("app"));
    }

    [Fact]
    public async Task BoundDirectoryOnTheDiskOfALostManager_IsRestoredOnlyIfItIsMissing()
    {
        BoundProject.Record(_world);
        await RecoverAsync(BoundProject.Spec("app", "data /shop/media"));

        Join("n", hostname: "a");
        await ReportAsync("n", "data");
        await StepAsync(TimeSpan.Zero);

        Assert.True(RestoreOf("/shop/media") is { TargetNodeId: "n", Bind.IsReadOnly: true });
    }

    private static ServiceSpec Pinned(string name, string mounts, string node)
    {
        var spec = ClaimWorld.Spec(name, mounts, affinity: VolumeAffinity.Require);
        spec.Task.Placement.Constraints.Add($"node.hostname=={node}");
        return spec;
    }

    private VolumeRestore RestoreOf(string volume) => _world.View.All<VolumeRestore>().Single(r => r.Volume == volume);

    private string RunningOn(string service) => string.Concat(
        _world.Tasks(service).Where(task => task.Status.State == TaskState.Running).Select(task => task.NodeId));

    private void Join(string id, string hostname)
    {
        var node = new Node(_template) { Id = id, Meta = null };
        node.Description.Hostname = hostname;
        _world.Commit(new StoreTransaction().Create(node));
    }

    [Fact]
    public async Task BackupThatARestoreHasDiscarded_IsNotRecovered()
    {
        var restored = new BackupSnapshot { Id = "good", Owner = "db.1", Time = new() { Seconds = 100 } };
        var mistaken = new BackupSnapshot(restored) { Id = "bad", Time = new() { Seconds = 200 } };
        var earlier = new VolumeRestore { Id = "earlier", Volume = "data", TargetNodeId = "a", Snapshot = restored };
        earlier.ClaimIds.Add("db/1/data");
        earlier.Stage = VolumeRestore.Types.Stage.Done;
        earlier.Progress = new RestoreProgress
        {
            Step = RestoreProgress.Types.Step.Ended,
            Outcome = RestoreProgress.Types.Outcome.Succeeded,
            BackupOf = "data",
            RestoredTime = restored.Time,
            EndedAt = new() { Seconds = 300 },
        };
        _world.Commit(new StoreTransaction().Create(earlier));
        await RecoverAsync(BoundProject.Spec("db", "data"));

        var row = _world.View.All<VolumeRestore>().Single(each => each.IsRecovery);
        VolumeCatalog[] catalogs = [new(row, new BackupCatalog("data", [restored, mistaken]))];
        var plan = SourcePlans.Of(_world.View, catalogs, RestoreWish.OfRecovery(_world.View, _world.Now));

        Assert.Equal("good", plan.Sources[0].Snapshot!.Id);
        Assert.Contains("because a restore has replaced its content", Assert.Single(plan.Warnings).Text);
    }

    [Theory]
    [InlineData(0, 0, null)]
    [InlineData(150, 150, null)]
    [InlineData(250, 0, null)]
    [InlineData(0, 150, "--before 1970-01-01T00:02:29Z")]
    [InlineData(250, 150, "older data; choose a backup")]
    public async Task BackupOfARecovery_ThatTheStateDoesNotKnow_IsNotTakenUnasked(
        long stateSeries, long series, string? refusal)
    {
        var state = new BackupResult { Snapshot = new() { Time = new() { Seconds = 300 }, Series = stateSeries } };
        _world.Commit(new StoreTransaction().Create(new BackupRecord { Id = BackupNames.State, LastGood = state }));
        await RecoverAsync(BoundProject.Spec("db", "data"));
        var first = new BackupSnapshot { Id = "first", Owner = "db.1", Time = new() { Seconds = 100 } };
        var second = new BackupSnapshot(first) { Id = "second", Time = new() { Seconds = 200 }, Series = series };

        var row = _world.View.All<VolumeRestore>().Single(each => each.IsRecovery);
        VolumeCatalog[] catalogs = [new(row, new BackupCatalog("data", [first, second]))];
        var source = SourcePlans.Of(_world.View, catalogs, RestoreWish.OfRecovery(_world.View, _world.Now)).Sources[0];

        Assert.Equal(refusal is null ? "second" : null, source.Snapshot?.Id);
        Assert.Contains(refusal ?? "", source.Refusal?.Message ?? "");
    }

    private Task<LocalVolumeResponse> ReportAsync(string node, params string[] volumes)
    {
        var inventory = new VolumeInventory { Local = { volumes }, HasIdentities = true };
        foreach (var volume in volumes)
        {
            inventory.Identities[volume] = new CopyIdentity { Id = volume, Generation = 1, ClusterId = "cluster" };
        }

        return _world.Catalog.ReportAsync(node, inventory, TestContext.Current.CancellationToken);
    }

    private async Task RecoverAsync(params ServiceSpec[] specs)
    {
        await _world.DeployAsync(specs);
        foreach (var claims in _world.View.All<VolumeClaim>().GroupBy(claim => claim.NodeId))
        {
            await ReportAsync(claims.Key, [.. claims.Select(claim => claim.Volume).Where(LocalMounts.IsVolumeName)]);
        }

        var target = new BackupTarget { Id = BackupTarget.RowId, Settings = new BackupSettings { BindMounts = true } };
        _world.Commit(new StoreTransaction().Create(target).Create(new Manager { Id = "a" }));
        var state = new RecoveredState(_world.View, DateTimeOffset.UnixEpoch)
        {
            Access = new TargetAccess(),
            Password = "",
            NodeWait = NodeWait.ToDuration(),
        };
        await using var seeded = SeededStore.Create(state.Objects(), _world.View.Version);
        _world.Restore(seeded.Current);
        _world.Commit(new StoreTransaction().Update(new Cluster(_world.View.Cluster) { VolumeCensus = 0 }));
        await _world.SetNodeAsync("c", NodeStatus.Types.State.Ready);
    }

    private async Task StepAsync(TimeSpan waited)
    {
        for (var round = 0; ; round++)
        {
            Assert.True(round < 50, "the recovery does not settle");
            await _world.SettleAsync();
            var row = _world.View.Find<Recovery>(Recovery.RowId)!;
            var state = new RecoveryState(_world.View, row, waited, TimeSpan.Zero, DateTimeOffset.UnixEpoch);
            var writes = row.IsDone ? [] : RecoverySteps.Next(state);
            if (writes.Count == 0)
            {
                return;
            }

            writes.ForEach(_world.Commit);
        }
    }

    private async Task InstallAsync(string volume, BackupMode mode = BackupMode.Pause)
    {
        var restore = RestoreOf(volume).Clone();
        restore.Snapshot = new BackupSnapshot { Mode = mode, Time = new Timestamp() };
        restore.Stage = mode == BackupMode.Command ? Stage.Loading : Stage.Done;
        var transaction = new StoreTransaction().Update(restore);
        foreach (var claim in restore.ClaimsIn(_world.View))
        {
            transaction.Update(new VolumeClaim(claim) { NodeId = restore.TargetNodeId, TaskId = "" });
        }

        _world.Commit(transaction);
        await StepAsync(NodeWait);
    }
}
