using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Restores;
using static SwarmOrleans.Tests.Simulation.Continuous.DatabaseOperator;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Tests.Simulation.Losses;

/// <summary>What each form of a restore gives a project with a streamed database, uploads and a cache.</summary>
public sealed class RestorePlanTests
{
    [Theory]
    [InlineData("backup restore shop")]
    [InlineData("backup restore shop --only db")]
    [InlineData("backup restore --lost-node NODE")]
    [InlineData("volume restore db --from-backup latest --node w04")]
    public void LostDatabase_GetsItsLastCommit_AlsoBeforeItsNodeIsDown(string line) => Project.Run(async project =>
    {
        await project.Shop.BackUpAsync(Project.Uploads);
        var newest = project.World.Target.SnapshotsIn("volumes/uploads")[^1];
        var rows = await LastRowsAsync(project);
        var lost = project.Database.Server;
        project.Database.PowerOff(lost);

        var shown = await project.Commands.RunAsync(line.Replace("NODE", lost));

        Assert.Equal(rows, project.ItemsOf(Project.Db));
        Assert.StartsWith("gets every commit that has arrived", shown.Single(row => row.Volume == "db").Progress.Loss);
        Assert.All(shown.FindAll(row => row.Volume == "uploads"), row => Assert.Equal(newest.Id, row.Snapshot.Id));
    });

    [Fact]
    public void DatabaseWhoseVolumeIsMissing_GetsItsLastCommit() => Project.Run(async project =>
    {
        var rows = await LastRowsAsync(project);
        var place = (project.Database.Server, Project.Db);
        await project.Database.Operator.LoseAsync(place.Server);
        project.World.LocalVolumes.Content.Remove(place);
        project.World.LocalVolumes.Identities.Remove(place);
        await project.Shop.ReturnAsync(place.Server);
        await project.Shop.UntilAsync(
            "it is seen", () => project.View.LocalVolumes.Copy(place.Server, Project.Db)!.IsMissing);

        await project.Commands.RunAsync("volume restore db --from-backup latest");

        Assert.Equal(rows, project.ItemsOf(Project.Db));
    });

    [Fact]
    public void DatabaseThatHasStartedAgainEmpty_GetsTheLastCommitOfItsOldCopy() => Project.Run(async project =>
    {
        var rows = await LastRowsAsync(project);
        var server = project.Database.Server;
        var chainId = project.Database.Chain.Id;
        project.Database.IsAudited = false;
        project.World.LocalVolumes.Identities[(server, Project.Db)] = new() { Id = "new", ClusterId = "cluster" };
        await project.Shop.UntilAsync("it is seen", () => Copy().Identity.Id == "new");
        var accept = new StoreTransaction().Update(new VolumeCopy(Copy()) { Expected = Copy().Identity });
        await project.Shop.Get<ISwarmStore>().CommitAsync(accept, CancellationToken.None);
        project.Database.RollBack(project.Database.Postgres.Entries[0], commits: 1);
        await project.Database.UntilStreamingAsync(chainId);

        await project.Commands.RunAsync("backup restore shop --only db");

        Assert.Equal(rows, project.ItemsOf(Project.Db));

        VolumeCopy Copy() => project.View.LocalVolumes.Copy(server, Project.Db)!;
    });

    [Fact]
    public void LostNode_LeavesIntactVolumesAlone_AndTheProjectNamesOnly() => Project.Run(
        isTogether: false,
        story: async project =>
        {
            await LastRowsAsync(project);
            var uploads = project.ItemsOf(Project.Uploads);
            await project.Database.Operator.LoseAsync(project.Database.Server);

            var whole = await project.Commands.PlanAsync("backup restore shop");
            await project.Commands.RunAsync($"backup restore --lost-node {project.Database.Server}");

            Assert.Contains(whole[0].Plan.Warnings, warning => warning.EndsWith("add --only db"));
            Assert.Equal(uploads, project.ItemsOf(Project.Uploads));
        });

    [Fact]
    public void VolumeWithoutItsFormerIdentity_IsNotCalledIntact() => Project.Run(async project =>
    {
        await LastRowsAsync(project);
        var node = project.NodeOf(Project.Uploads);
        project.World.LocalVolumes.Identities.Remove((node, Project.Uploads));
        var copy = project.View.LocalVolumes.Copy(node, Project.Uploads)!;
        var anew = new StoreTransaction().Update(new VolumeCopy(copy) { Identity = null, Expected = null });
        await project.Shop.Get<ISwarmStore>().CommitAsync(anew, CancellationToken.None);

        var whole = await project.Commands.PlanAsync("backup restore shop");

        Assert.Contains(whole[0].Plan.Warnings, warning => warning.EndsWith("add --only uploads"));
    });

    [Fact]
    public void Only_RestoresTheDatabase_AndKeepsTheUploads() => Project.Run(async project =>
    {
        var rows = await LastRowsAsync(project);
        var uploads = project.ItemsOf(Project.Uploads);
        var line = $"backup restore shop --before {project.Database.Now:O}";
        project.Database.Commit();

        var whole = await project.Commands.PlanAsync(line);
        await project.Commands.RunAsync($"{line} --only db");

        Assert.Contains(
            "this also takes back cache, uploads, which may be intact; to leave that as it is, add --only db",
            whole[0].Plan.Warnings);
        Assert.Equal(rows, project.ItemsOf(Project.Db));
        Assert.Equal(uploads, project.ItemsOf(Project.Uploads));
        Assert.True(project.IsServing);
    });

    [Theory]
    [InlineData("--only APP", "uploads")]
    [InlineData("--only uploads --only cache", "cache uploads")]
    public void Only_TakesServicesAndVolumes(string flags, string volumes) => Project.Run(async project =>
    {
        var shown = await project.Commands.PlanAsync($"backup restore shop {flags}");
        var refusal = await RefusalOfAsync(project.Commands.PlanAsync($"backup restore shop {flags} --only upload"));

        Assert.Equal(volumes.Split(' '), shown.Select(row => row.Volume).Order(StringComparer.Ordinal));
        Assert.Matches("^--only: \"upload\" must be .*: cache, db, uploads$", refusal);
    });

    [Fact]
    public void Migration_IsComparedWithTheDatabase_NotWithTheUploads() => Project.Run(async project =>
    {
        // The migration runs within the second of that time.
        await project.World.PauseAsync(1.01 - (project.Database.Now.Millisecond / 1000.0));
        var earlier = project.Database.Now;
        await project.ReleaseAsync();
        await project.World.PauseAsync(10);
        await project.Database.Operator.LoseAsync(project.Database.Server);

        await project.Commands.RunAsync($"backup restore --lost-node {project.Database.Server}");
        Assert.True(project.IsServing);
        await project.Commands.RunAsync("backup restore shop --only uploads");
        Assert.True(project.IsServing);
        Assert.Empty(RestoreProblems.Of(project.View, project.Database.Now));

        await project.Commands.RunAsync($"backup restore shop --before {earlier:O} --only db");
        await project.Commands.RunAsync("backup restore shop --only uploads");
        Assert.False(project.IsServing);
        Assert.Contains("before the last run", RestoreProblems.Of(project.View, project.Database.Now)[0].Cause);
    });

    [Fact]
    public void DiscardedHistory_IsSkippedOrNamed() => Project.Run(async project =>
    {
        var mistake = project.Database.Now;
        await project.World.PauseAsync(10);
        await project.Shop.BackUpAsync();
        var between = project.Database.Now;
        await project.World.PauseAsync(2);
        await project.Commands.RunAsync($"backup restore shop --before {mistake:O}");
        var backups = project.World.Target.SnapshotsIn("volumes/uploads");
        var restored = backups.FindLast(snapshot => snapshot.Time <= mistake.ToTimestamp());
        var now = project.Database.Now;

        var since = await project.Commands.PlanAsync($"backup restore shop --before {now:O} --only app");
        var back = await project.Commands.PlanAsync($"backup restore shop --before {between:O}");
        var latest = await project.Commands.PlanAsync("backup restore shop --only app");

        Assert.Equal(restored!.Id, since[0].Snapshot.Id);
        Assert.Equal(3, back[0].Plan.Warnings.Count(warning => warning.Contains("gets content that the restore of")));
        Assert.Contains(latest[0].Plan.Warnings, warning => warning.Contains(BackupNames.ShortId(restored)));
        Assert.Contains(project.Database.Point!.Notes, note => note.StartsWith("a restore has replaced what was"));
        var listed = ContentHistory.Marked(project.View, Project.Uploads, backups);
        Assert.Equal([false, true], listed.TakeLast(2).Select(snapshot => snapshot.IsReplaced));
    });

    [Fact]
    public void UndoRightAfterARestore_StatesItsLoss_AndFailsNoBackup() => Project.Run(async project =>
    {
        project.World.Wal.Replays.HoldsBases = true;
        await project.Commands.RunAsync($"backup restore shop --before {project.Database.Now:O} --only db");
        await project.Shop.UntilAsync("a base backup runs", () => project.Database.Bases!.IsRunning);

        var undo = await project.Commands.RunAsync("backup undo shop");
        project.World.Wal.Replays.HoldsBases = false;

        Assert.StartsWith("loses what was written since", undo[0].Progress.Loss);
        for (var second = 0; second < 30; second++)
        {
            await project.World.PauseAsync(1);
            Assert.Equal("", project.Database.Bases!.Error);
        }

        Assert.Equal(project.Database.Chain.Id, project.Database.Bases!.LastGood.Snapshot.Wal.ChainId);
    });

    [Fact]
    public void TimeInTheFuture_IsRefusedOnATerminal_AndWarnedOfInScripts() => Project.Run(async project =>
    {
        var future = project.Database.Now.AddHours(2);
        var request = new StartRestoreRequest { Project = Shop.Name, Before = future.ToTimestamp(), DryRun = true };

        var shown = await project.Shop.BeginAsync(request);
        request.RefusesFuture = true;

        Assert.StartsWith($"--before: {future:u} is in the future", shown[0].Plan.Warnings[0]);
        Assert.StartsWith("--before: ", await RefusalOfAsync(project.Shop.BeginAsync(request)));
    });

    [Fact]
    public void ReturnedMachine_OffersItsUploadsAlone_AndHasNoMoreRows() => Project.Run(async project =>
    {
        await project.World.PauseAsync(120);
        await LastRowsAsync(project);
        var lost = project.Database.Server;
        var uploads = project.ItemsOf(Project.Uploads);
        await project.Database.Operator.LoseAsync(lost);
        await project.Commands.RunAsync($"backup restore --lost-node {lost}");
        await project.Shop.ReturnAsync(lost);
        await project.World.PauseAsync(15);
        var rows = await LastRowsAsync(project);

        var database = ProblemOf(project, Project.Db);
        var remedies = ProblemOf(project, Project.Uploads).Remedies.ToList();
        await project.Commands.RunAsync(remedies[1].Commands[0]);

        Assert.StartsWith("copy the files that are missing", remedies[0].Text);
        Assert.Equal(Severity.Advice, database.Severity);
        Assert.Contains("with every commit that had arrived", database.Cause);
        Assert.Equal($"swarmctl volume rm db --node {lost}", database.Remedies.First().Commands[0]);
        Assert.Equal(uploads, project.ItemsOf(Project.Uploads));
        Assert.Equal(rows, project.ItemsOf(Project.Db));
        Assert.True(project.IsServing);
    });

    [Fact]
    public void UndoOfARestoreAcrossAnUpgrade_BringsItsVersionAlong() => Project.Run(async project =>
    {
        var line = $"backup restore shop --before {project.Database.Now.AddSeconds(-5):O} --only db";
        var old = Server().Spec.Clone();
        var request = new UpgradeDatabaseRequest { ServiceId = Server().Id, Image = UpgradeFaults.NewImage };
        await project.Shop.EndOfAsync((await project.Shop.OrderAsync(request))[0]);
        await project.Database.UntilStreamingAsync();
        Assert.Contains("swarmctl service stop db", await RefusalOfAsync(project.Commands.PlanAsync(line)));
        await project.Database.Operator.StopAsync();
        await project.Commands.RunAsync(line);

        // Before the old version is deployed, only the data goes back and forth.
        Assert.Null((await project.Commands.RunAsync("backup undo shop"))[0].Plan.Upgrade);
        await project.Commands.RunAsync("backup undo shop");
        Assert.Equal(old.Task.Container.Image, Server().Spec.Task.Container.Image);

        var undo = await project.Commands.RunAsync("backup undo shop");
        Assert.Contains(undo[0].Plan.Warnings, warning => warning.StartsWith("db returns to PostgreSQL 18"));
        Assert.Equal(UpgradeFaults.NewImage, Server().Spec.Task.Container.Image);

        Service Server() => project.View.FindByName<Service>(Project.Db)!;
    });

    [Fact]
    public void UndoAfterTheOldVersionWasDeployed_ReturnsToTheNewOne() => Project.Run(async project =>
    {
        var line = $"backup restore shop --before {project.Database.Now.AddSeconds(-5):O}";
        var old = Server().Spec.Clone();
        var request = new UpgradeDatabaseRequest { ServiceId = Server().Id, Image = UpgradeFaults.NewImage };
        await project.Shop.EndOfAsync((await project.Shop.OrderAsync(request))[0]);
        await project.Database.Operator.StopAsync();
        await project.Commands.RunAsync(line);
        await project.DeployAsync(old);
        await project.World.PauseAsync(30);
        Assert.Equal(old.Task.Container.Image, Server().Spec.Task.Container.Image);

        await project.Commands.RunAsync("backup undo shop");

        Assert.Equal(UpgradeFaults.NewImage, Server().Spec.Task.Container.Image);
        Assert.Equal("/new", Server().Spec.Task.Container.Mounts[0].Target);

        Service Server() => project.View.FindByName<Service>(Project.Db)!;
    });

    private static Symptom ProblemOf(Project project, string volume) =>
        RestoreProblems.Of(project.View, project.Database.Now).Single(symptom => symptom.Subject.Name == volume);

    // The clients stay away until the next command has ended.
    private static async Task<HashSet<Item>> LastRowsAsync(Project project)
    {
        project.Database.HasClients = false;
        await project.World.PauseAsync(2);
        return project.ItemsOf(Project.Db);
    }
}
