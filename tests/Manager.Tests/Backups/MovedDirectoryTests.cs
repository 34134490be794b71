using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.Silo.OffsiteBackups;

/// <summary>A service binds /shop/a/data now. It was backed up at second 20, and its earlier path at 10.</summary>
public sealed class MovedDirectoryTests
{
    private const string Present = "/shop/a/data";

    [Fact]
    public async Task Undo_IsRefused_OnceOneOfItsDirectoriesIsBoundFromACopy()
    {
        var world = new ClaimWorld();
        var ids = new RandomIdSource(new Random(2));
        BoundProject.Record(world);
        await world.DeployAsync(BoundProject.Spec("app", "/shop/old /shop/b/data"));
        var rows = BindUnits.Of(world.View).ConvertAll(unit => RestoreRows.Of(world.View, unit, "a", ids));
        RestoreGroups.Of(world.View, new(rows, new RestorePlan(), []), world.Now);
        foreach (var row in rows)
        {
            var ended = RestoreCommands.Answered(row, new() { Content = RestoreContent.Restored, AsidePath = "/a" });
            ended.Stage = VolumeRestore.Types.Stage.Done;
            ended.Progress.Step = RestoreProgress.Types.Step.Ended;
            world.Commit(new StoreTransaction().Create(ended));
        }

        await world.UpdateAsync("app", BindPresentPath);

        var refusal = Assert.Throws<UseCaseException>(() => RestoreUndos.Of(world.View, new() { Name = "shop" }, ids));
        Assert.Contains("now bind another path than /shop/old", refusal.Message);
    }

    [Theory]
    [InlineData("/old/a/data", "copy", 15, "", true)]
    [InlineData("/old/a/data", "copy", 30, "id10", true)]
    [InlineData("/old/renamed", "same", 15, "", true)]
    [InlineData("/old/a/data", "same", 30, "", false)]
    [InlineData("/old/b/data", "other", 15, "", false)]
    [InlineData("/old/renamed", "other", 15, "", false)]
    public async Task EarlierPath_GivesItsBackup_OnlyToTheSameDirectory(
        string earlier, string lineage, int before, string id, bool isTaken)
    {
        var world = new ClaimWorld();
        BoundProject.Record(world);
        await world.DeployAsync(BoundProject.Spec("app", $"{earlier} /shop/b/data"));
        await world.UpdateAsync("app", BindPresentPath);
        var row = RestoreRows.OfBind(world.View, new() { Volume = Present }, new RandomIdSource(new Random(2)));
        var wanted = new StartRestoreRequest { Before = new() { Seconds = before }, Snapshots = { id } };
        var warnings = new List<RestoreWarning>();

        var former = MovedDirectories.FormerPathsOf(world.View, row).ConvertAll(path => BackupOf(path, lineage, 10));
        var chosen = MovedDirectories.Choose(world.View, BackupOf(Present, "same", 20), former, wanted, warnings);

        Assert.Equal(isTaken ? earlier : Present, chosen.Choice.Volume);
        Assert.Equal(isTaken || before < 20, warnings.Any(warning => warning.Text.Contains(earlier)));

        RestoreCandidates BackupOf(string path, string of, int time) => new(
            row,
            new SnapshotChoice(path, ["app.1"], ""),
            [new BackupSnapshot { Id = $"id{time}", Owner = "app.1", Lineage = of, Time = new() { Seconds = time } }]);
    }

    private static void BindPresentPath(ServiceSpec spec)
    {
        ClaimWorld.Leave(spec, spec.Task.Container.Mounts[0].Source);
        spec.Task.Container.Mounts[0].Source = Present;
    }
}
