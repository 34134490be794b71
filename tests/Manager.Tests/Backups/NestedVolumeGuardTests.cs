using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.Silo.OffsiteBackups;

/// <summary>Service db mounts the volume data at /m0, and its image declares /m0/rows.</summary>
public sealed class NestedVolumeGuardTests
{
    private const string Nested = "/m0/rows";

    private readonly ClaimWorld _world = new();

    private BackupUnit Data => BackupUnits.Of(_world.View).Single(unit => unit.Volume == "data");

    [Theory]
    [InlineData(Nested, "volume restore data --backup-of inner --from-backup latest --node a --force")]
    [InlineData("/m0", "volume restore NEW_VOLUME --backup-of inner --from-backup latest --node a")]
    public async Task IncompleteBackup_IsRefused_OnceTheVolumeHasWhatItLacks(string target, string command)
    {
        var backup = await BackUpAsync(isCompose: true);
        Assert.Contains("volume restore inner --backup-of inner", Assert.Single(Plan(backup).Warnings));

        await _world.UpdateAsync("db", spec =>
        {
            spec.Task.Container.Mounts.RemoveAt(1);
            spec.Task.Container.Mounts[0].Target = target;
        });
        Report();

        Assert.Contains(command, Assert.Throws<UseCaseException>(() => Plan(backup)).Message);
    }

    [Fact]
    public async Task OutsideCompose_ARestoreIsRefused_UntilAVolumeIsMountedThere()
    {
        var backup = await BackUpAsync(isCompose: false);
        Assert.Contains($"loses its data in {Nested}", Assert.Throws<UseCaseException>(() => Plan(backup)).Message);

        var mount = new Mount { Type = Mount.Types.Type.Volume, Source = "rows", Target = Nested };
        await _world.UpdateAsync("db", spec => spec.Task.Container.Mounts.Add(mount));
        Report();

        Assert.Contains("had no backups", Assert.Single(Plan(backup).Warnings));
    }

    [Theory]
    [InlineData(VolumeOperation.Types.Type.Backup, "a")]
    [InlineData(VolumeOperation.Types.Type.Move, "b")]
    public async Task OutsideCompose_NoOperationStopsTheTask(VolumeOperation.Types.Type type, string node)
    {
        await BackUpAsync(isCompose: false);
        var request = new LocalVolumeRequest { Volume = "data", NodeId = node };

        var refusal = await Assert.ThrowsAsync<UseCaseException>(
            () => _world.Operations.CheckAsync(type, request, TestContext.Current.CancellationToken));

        Assert.Contains($"loses its data in {Nested}", refusal.Message);
    }

    [Fact]
    public async Task UnmarkedBackupWithoutData_IsNamedAsEmpty()
    {
        var backup = await BackUpAsync(isCompose: true);
        backup.NestedVolumes.Clear();

        Assert.Contains("will have no data", Assert.Single(Plan(backup).Warnings));
    }

    [Fact]
    public async Task BackupThatHasShrunk_NamesTheLargerOne()
    {
        var backup = await BackUpAsync(isCompose: true);
        backup.NestedVolumes.Clear();
        backup.Id = "0123456789";
        var drop = new SizeDrop { Before = new BackupSnapshot { Id = "5e4f08de77" } };
        var record = new BackupRecord { Id = "data/shop_db.1", LastGood = new() { Snapshot = backup, Drop = drop } };
        _world.Commit(new StoreTransaction().Create(record));

        Assert.EndsWith("choose the backup 5e4f08de", Plan(backup).Warnings[0]);
    }

    [Fact]
    public async Task TaskOnADeadNode_HoldsUpNoRestore()
    {
        var backup = await BackUpAsync(isCompose: false);

        await _world.SetNodeAsync("a", NodeStatus.Types.State.Down);

        Assert.Contains($"it lacks {Nested}", Assert.Single(Plan(backup, "b").Warnings));
    }

    private async Task<BackupSnapshot> BackUpAsync(bool isCompose)
    {
        var spec = BoundProject.Spec("db", isCompose ? "data inner" : "data");
        foreach (var mount in spec.Task.Container.Mounts.Skip(1))
        {
            mount.Target = Nested;
            mount.VolumeOptions = new() { Labels = { [AnonymousVolumes.Label] = AnonymousVolumes.FromImage } };
        }

        await _world.DeployAsync(spec);
        Report(Nested);
        return BackupCommands.For(_world.View, [Data], new BackupSettings(), _world.Now).Items[0].Snapshot;
    }

    private void Report(params string[] nested)
    {
        var task = _world.Tasks("db")[0].Clone();
        task.Status.Container = new ContainerStatus { ContainerId = task.Id };
        task.Status.NestedVolumes.AddRange(nested);
        _world.Commit(new StoreTransaction().Update(task));
    }

    private RestorePlan Plan(BackupSnapshot backup, string node = "a")
    {
        var row = RestoreRows.Of(_world.View, Data, node, new RandomIdSource(new Random(2)));
        var plan = new RestorePlan();
        RestoreRows.SetSnapshot(_world.View, row, backup);
        RestoreGroups.Of(_world.View, new([row], plan, []), _world.Now);
        return plan;
    }
}
