using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Nodes;

namespace SwarmOrleans.Tests.Simulation.Restores;

/// <summary>What a remedy says is what its command then does.</summary>
public sealed partial class RestoreTests
{
    // With many backups, the last common run is not among the last ones, which the store knows anyway.
    [Theory]
    [InlineData(1, 0, 2)]
    [InlineData(1, 1, 1)]
    [InlineData(10, 0, 2)]
    [InlineData(10, 1, 1)]
    public void LostNodeRemedies_StateTheirTimes_NewestFirst(int backups, int choice, int content) => Run(async shop =>
    {
        await shop.AddServiceAsync("mail", "w02");
        shop.Write(1);
        await shop.BackUpAsync();
        shop.Write(2);
        for (var i = 0; i < backups; i++)
        {
            await shop.World.PauseAsync(5);
            await shop.BackUpAsync("files");
            await shop.BackUpAsync("mail");
        }

        var listed = BackupListing.Of(shop.View, shop.World.Time.GetUtcNow()).Backups.Single(b => b.Volume == "files");
        await shop.LoseAsync("w02");
        var remedy = NodeProblems.Of(shop.View, shop.View.Find<Node>("w02"), shop.World.Time.GetUtcNow())
            .Symptoms[0].Remedies.Where(remedy => remedy.Commands.Count > 0).ElementAt(choice);
        var named = Assert.Single(remedy.Commands).Split(" --backup ").Skip(1);
        var rows = await shop.RestoreAsync(new StartRestoreRequest { LostNodeId = "w02", Snapshots = { named } });

        var oldest = rows.Min(row => row.Snapshot.Time.ToDateTimeOffset());
        Assert.Equal($"what was written since {oldest:u}", remedy.DataLoss);
        Assert.Equal(choice == 1, listed.RecoveryPoint.Time.Equals(rows.Single(IsFiles).Snapshot.Time));
        Assert.All(rows, row => Assert.Contains($"{row.Volume} on {row.TargetNodeName}", remedy.Text));
        Assert.Equal(content, shop.Contents[1]);

        static bool IsFiles(VolumeRestore row) => row.Volume == "files";
    });

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void LostNode_ShowsNewerDataBesideTheCommonRun_WhichNewestTakes(bool newest, int content) =>
        Run(async shop =>
        {
            await shop.AddServiceAsync("mail", "w02");
            shop.Write(1);
            await shop.BackUpAsync();
            shop.Write(2);
            await shop.BackUpAsync("files");
            await shop.LoseAsync("w02");
            var request = new StartRestoreRequest { LostNodeId = "w02", Newest = newest };

            var shown = await shop.BeginAsync(new StartRestoreRequest(request) { DryRun = true });
            await shop.RestoreAsync(request);

            var files = shown.Single(row => row.Volume == "files");
            var last = shop.World.Target.SnapshotsIn("volumes/files")[2].Time;
            Assert.Equal(last, newest ? files.Snapshot.Time : files.Progress.NewestTime);
            Assert.Equal(newest, shown[0].Plan.Warnings.Any(warning => warning.Contains("from different runs")));
            Assert.Equal(content, shop.Contents[1]);
        });

    [Theory]
    [InlineData(false, 1)]
    [InlineData(true, 2)]
    public void LostNode_GetsNoContentThatARestoreHasReplaced_UnlessItIsNamed(bool isNamed, int content) =>
        Run(async shop =>
        {
            await shop.World.PauseAsync(5);
            await shop.BackUpAsync();
            var backups = shop.World.Target.SnapshotsIn("volumes/files");
            await shop.RestoreAsync(new RestoreFromBackupRequest(Latest("files")) { Snapshot = backups[0].Id });
            var unit = BackupUnits.Of(shop.View).Single(each => each.Volume == "files");
            var point = LossForecasts.RecoveryPointOf(shop.View, unit, shop.World.Time.GetUtcNow());
            Assert.Equal(backups[0].Time, point.Time);
            await shop.LoseAsync("w02");
            var remedy = NodeProblems.Of(shop.View, shop.View.Find<Node>("w02"), shop.World.Time.GetUtcNow())
                .Symptoms[0].Remedies.Single(remedy => remedy.Commands.Count > 0);
            var request = new StartRestoreRequest { LostNodeId = "w02" };
            request.Snapshots.AddRange(isNamed ? [backups[1].Id] : []);

            var rows = await shop.RestoreAsync(request);

            Assert.Equal([2, content, 2], shop.Contents);
            Assert.Contains(rows[0].Plan.Warnings, warning => warning.Contains("has replaced"));
            Assert.Equal($"what was written since {backups[0].Time.ToDateTimeOffset():u}", remedy.DataLoss);
        });

    [Fact]
    public void LostNode_GetsNoContentThatAnUndoHasReplaced() => Run(async shop =>
    {
        await shop.BackUpAsync();
        var first = shop.World.Target.SnapshotsIn("volumes/files")[0];
        await shop.World.PauseAsync(5);
        await shop.RestoreAsync(new RestoreFromBackupRequest(Latest("files")) { Snapshot = first.Id });
        await shop.BackUpAsync();
        await shop.UndoAsync("files");
        await shop.LoseAsync("w02");

        await shop.RestoreAsync(new StartRestoreRequest { LostNodeId = "w02" });

        Assert.Equal([2, 2, 2], shop.Contents);
    });

    [Fact]
    public void UndoRemedy_NamesEveryVolumeThatItSwaps() => Run(async shop =>
    {
        await shop.LoseAsync("w02");
        await shop.RestoreAsync();
        await shop.ReturnAsync("w02");
        await shop.UntilAsync("its copies are listed", () => ProblemsOf(shop).Count > 0);

        var remedies = RestoreProblems.Of(shop.View, shop.World.Time.GetUtcNow())[0].Remedies
            .Where(remedy => remedy.Text.StartsWith("use that copy", StringComparison.Ordinal))
            .ToList();
        var rows = await shop.UndoAsync(Assert.Single(remedies[1].Commands)["swarmctl backup undo ".Length..]);

        Assert.Contains("it swaps back files on w02, index on w02", remedies[0].Text);
        Assert.Contains("it swaps back db on w01, files on w02, index on w02", remedies[1].Text);
        Assert.Equal(Shop.Volumes, rows.Select(row => row.Volume).Order(StringComparer.Ordinal));
    });
}
