using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Tests.Unit.Silo.OffsiteBackups;

public sealed class RestoreStepTests
{
    [Fact]
    public void BindMount_IsDownloadedAfterTheVolumesOfItsNode()
    {
        var world = new ClaimWorld();
        List<VolumeRestore> planned =
        [
            new() { Id = "bind", Volume = "/srv/files", Bind = new BindSource(), TargetNodeId = "a" },
            new() { Id = "volume", Volume = "data", TargetNodeId = "a" },
        ];
        var rows = planned.ConvertAll(row => RestoreRows.Prepare(world.View, row, row.Id, []));
        RestoreGroups.Of(world.View, new(rows, new RestorePlan(), []), DateTimeOffset.UnixEpoch);
        world.Commit(new StoreTransaction().Create(rows[0]).Create(rows[1]));
        Assert.Null(RestoreCommands.DueFor(world.View, rows[0]));

        var downloaded = RestoreCommands.Answered(world.View.Find<VolumeRestore>("volume")!, new RestoreReply());
        world.Commit(new StoreTransaction().Update(downloaded));
        Assert.NotNull(RestoreCommands.DueFor(world.View, rows[0]));
    }

    [Theory]
    [InlineData("mariadb", "-- Dump completed")]
    [InlineData("command", "")]
    public async Task Preset_WarnsOfItsNewConfiguration_AndChecksTheDumpAtItsDownload(string mode, string closingLine)
    {
        var world = new ClaimWorld();
        await world.DeployAsync(BoundProject.Spec("db", "data", mode));
        var row = RestoreRows.Of(world.View, BackupUnits.Of(world.View)[^1], "a", new RandomIdSource(new Random(2)));

        RestoreRows.SetSnapshot(world.View, row, new BackupSnapshot { Mode = BackupMode.Command });
        var plan = RestoreGroups.Of(world.View, new([row], new RestorePlan(), []), world.Now);

        Assert.Equal(closingLine, RestoreCommands.DueFor(world.View, row)!.Backup.ClosingLine);
        Assert.Equal(closingLine.Length > 0, plan.Warnings.Any(each => each.Kind == RestoreWarningKind.DumpLoad));
    }

    [Theory]
    [InlineData(Step.Downloading)]
    [InlineData(Step.Loading)]
    public async Task PinnedProjectWithoutData_LeavesALostNode_AlthoughTheRestoreFails(Step failing)
    {
        var world = new ClaimWorld();
        var site = BoundProject.Spec("site", "");
        site.Annotations.Labels["com.docker.stack.namespace"] = "site";
        site.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
        await world.DeployAsync(BoundProject.Spec("db", "data", "command"), BoundProject.Spec("web", ""), site);
        await world.SetNodeAsync("a", NodeStatus.Types.State.Down);
        var request = new StartRestoreRequest { LostNodeId = "a", NodeId = "b", SeparatesProjects = true };
        var parts = new ProjectRestores(world.View, request, new RandomIdSource(new Random(2))).Split();
        var restore = parts[0].Prepare([]);
        var row = Assert.Single(restore.Rows);
        RestoreRows.SetSnapshot(world.View, row, new BackupSnapshot { Mode = BackupMode.Command });
        RestoreGroups.Of(world.View, restore, world.Now);
        world.Commit(new StoreTransaction().Create(row));

        while (NextWrite(world, world.View.Find<VolumeRestore>(row.Id)!, failing) is { } write)
        {
            world.Commit(write);
            await world.SettleAsync();
        }

        Assert.Matches("^broken; site .* is now node.id==b$", world.View.Find<VolumeRestore>(row.Id)!.Error);
        Assert.Equal("b", world.NodesOf("site"));
        Assert.Equal(["node.id==a"], world.Service("web").Spec.Task.Placement.Constraints);
    }

    [Fact]
    public async Task Only_OfALostProject_TakesItsReadOnlyFilesAlong()
    {
        var world = new ClaimWorld();
        BoundProject.Record(world);
        var target = new BackupTarget { Id = BackupTarget.RowId, Settings = new BackupSettings { BindMounts = true } };
        world.Commit(new StoreTransaction().Create(target));
        var web = BoundProject.Spec("web", "/shop/nginx.conf");
        web.Task.Container.Mounts[0].Readonly = true;
        await world.DeployAsync(BoundProject.Spec("db", "/shop/pgdata"), BoundProject.Spec("app", "/shop/files"), web);
        await world.SetNodeAsync("a", NodeStatus.Types.State.Down);
        var request = new StartRestoreRequest { Project = "shop", Only = { "db" } };

        var parts = new ProjectRestores(world.View, request, new RandomIdSource(new Random(2))).Split();

        var restore = parts[0].Prepare([]);
        var volumes = restore.Rows.Select(row => row.Volume);
        Assert.Equal(["/shop/nginx.conf", "/shop/pgdata"], volumes.Order(StringComparer.Ordinal));
        Assert.DoesNotContain(restore.Warnings, warning => warning.Text.Contains("has no backup"));
    }

    [Theory]
    [InlineData("old", false)]
    [InlineData("new", true)]
    public async Task BoundDatabase_IsLost_OnceAnotherHasTakenItsDirectory(string streamed, bool isLost)
    {
        var world = new ClaimWorld();
        BoundProject.Record(world);
        await world.DeployAsync(BoundProject.Spec("db", "/shop/pgdata"));
        var request = new RestoreFromBackupRequest { Volume = "/shop/pgdata", Snapshot = "latest" };
        var row = RestoreRows.OfBind(world.View, request, new RandomIdSource(new Random(2)));
        var id = $"{BackupNames.RepositoryOf(row.Volume)}/db.1";
        world.Commit(new StoreTransaction().Create(Record(id, "old")).Create(Record($"wal/{id}", streamed)));

        Assert.Equal(isLost, RestoreWish.Of(request, world.Now).WantsLastCommit(world.View, row));

        static BackupRecord Record(string id, string lineage) =>
            new() { Id = id, LastGood = new BackupResult { Snapshot = new BackupSnapshot { Lineage = lineage } } };
    }

    [Theory]
    [InlineData(100, false)]
    [InlineData(200, true)]
    [InlineData(400, false)]
    public async Task LostVolume_WarnsOfABackupOfWhatItsLastRestoreReplaced(long backupTime, bool warns)
    {
        var world = new ClaimWorld();
        await world.DeployAsync(BoundProject.Spec("db", "data"));
        await world.SetNodeAsync("a", NodeStatus.Types.State.Down);
        var request = new StartRestoreRequest { LostNodeId = "a" };
        var parts = new ProjectRestores(world.View, request, new RandomIdSource(new Random(2))).Split();
        var row = Assert.Single(parts[0].Prepare([]).Rows);
        var earlier = new VolumeRestore(row) { Id = "earlier", Stage = VolumeRestore.Types.Stage.Done };
        earlier.Snapshot = new BackupSnapshot { Id = "0123abcd" };
        earlier.Progress.RestoredTime = new() { Seconds = 100 };
        earlier.Progress.EndedAt = new() { Seconds = 300 };
        earlier.Progress.Outcome = RestoreProgress.Types.Outcome.Succeeded;
        world.Commit(new StoreTransaction().Create(earlier));

        var backup = new BackupSnapshot { Id = "named", Owner = "db.1", Time = new() { Seconds = backupTime } };
        request.Snapshots.Add(backup.Id);
        VolumeCatalog[] catalogs = [new(row, new BackupCatalog(row.Volume, [backup]))];
        var plan = SourcePlans.Of(world.View, catalogs, RestoreWish.Of(request, DateTimeOffset.UnixEpoch));

        var warnings = string.Join('\n', plan.Warnings);
        Assert.Equal(warns, warnings.Contains("choose the backup 0123abcd", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(RestoreContent.Former, false)]
    [InlineData(RestoreContent.Restored, true)]
    public async Task ReaderOfABindMount_IsRestartedOnlyIfItsSourceWasMissing(RestoreContent content, bool restarts)
    {
        var world = new ClaimWorld();
        await world.DeployAsync(ClaimWorld.Spec("web", "/srv/conf:ro"));
        var task = world.Tasks("web")[0];
        var bind = new BindSource { IsReadOnly = true };
        var planned = new VolumeRestore { Id = "r", Volume = "/srv/conf", Bind = bind, TargetNodeId = task.NodeId };
        var row = RestoreRows.Prepare(world.View, planned, "operation", [task.ServiceId]);
        RestoreGroups.Of(world.View, new([row], new RestorePlan(), []), DateTimeOffset.UnixEpoch);
        world.Commit(new StoreTransaction().Create(RestoreCommands.Answered(row, new() { Content = content })));

        while (RestoreSteps.Next(world.View, row, TimeSpan.Zero, DateTimeOffset.MaxValue.AddYears(-1)) is { } write)
        {
            world.Commit(write);
            await world.SettleAsync();
        }

        Assert.Equal(Step.Finishing, world.View.Find<VolumeRestore>(row.Id)!.Progress.Step);
        Assert.Equal(restarts, Assert.Single(world.Tasks("web")).Id != task.Id);
    }

    private static StoreTransaction? NextWrite(ClaimWorld world, VolumeRestore row, Step failing)
    {
        if (row.Progress.Step == failing)
        {
            return RestoreSteps.Failed(world.View, row, "broken", world.Now);
        }

        return row.Progress.IsStepDone
            ? RestoreSteps.Next(world.View, row, TimeSpan.Zero, world.Now)
            : new StoreTransaction().Update(RestoreCommands.Answered(row, new() { Content = RestoreContent.Former }));
    }
}
