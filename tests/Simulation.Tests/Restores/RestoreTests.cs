using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.Scenarios;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Restores;

/// <summary>Restores in virtual time. Each story begins with 1 in the backups and 2 in the volumes (BAK-11).</summary>
public sealed partial class RestoreTests
{
    [Fact]
    public void Restores_WithAFaultAtEachStep_KeepTheFormerContent_AndSayWhichIsInPlace() =>
        new Campaign("restores", seed => new RestoreFaults(seed).Run()).Run("0-47");

    [Fact]
    public void Sabotage_OfTheSwap_IsNoticed() => Assert.Contains(
        "has lost the former content",
        Assert.Throws<ViolationException>(() => new RestoreFaults(0, InjectedBug.OverwriteOnRestore).Run()).Message);

    [Fact]
    public void FailedLoad_PutsAllVolumesBack_AndLeavesNothing() => Run(async shop =>
    {
        shop.World.Backups.FailsLoads = true;
        var rows = await shop.EndOfAsync((await shop.BeginAsync())[0]);

        Assert.Equal("volume db: the restore command exited with status 3", rows[0].Error);
        Assert.Equal([2, 2, 2], shop.World.LocalVolumes.Content.Values);
        Assert.True(Shop.Volumes.All(shop.Runs));
        Assert.Empty(ProblemsOf(shop));
        await shop.BackUpAsync();
    });

    [Fact]
    public void SetAsideContent_OutlivesLaterRestores_UntilItIsDiscarded() => Run(async shop =>
    {
        var first = (await shop.RestoreAsync())[0];
        shop.Write(3);
        await shop.RestoreAsync(new StartRestoreRequest { Project = Shop.Name, Force = true, DiscardsFormer = true });
        Assert.DoesNotContain(3, shop.World.LocalVolumes.Content.Values);
        await RefusedAsync("no former content", () => shop.UndoAsync());
        shop.Write(4);
        var third = (await shop.RestoreAsync())[0];
        await RefusedAsync(
            "choose by ID", () => shop.Get<RestoreWrites>().DiscardAsync(Shop.Name, CancellationToken.None));
        await shop.Get<RestoreWrites>().DiscardAsync(third.Id[..8], CancellationToken.None);

        await shop.UndoAsync(first.Id[..8]);
        Assert.Equal([2, 2, 2], shop.Contents);
        await shop.UndoAsync();
        Assert.Equal([1, 1, 1], shop.Contents);
        Assert.Equal([1, 1, 1, 2, 2, 2], shop.World.LocalVolumes.Content.Values.Order());
        Assert.Equal(3, RestoreFacts.SetAsideIn(shop.View).Count());
    });

    [Theory]
    [InlineData("deploy", false, 3)]
    [InlineData("deploy", true, 3)]
    [InlineData("rollback", false, 2)]
    [InlineData("rollback", true, 2)]
    [InlineData("undo", false, 2)]
    public void BackupBeforeAMigration_LeavesItsDependantsStopped_UntilTheUserChooses(
        string way, bool isJob, int runs) =>
        Run(shop => shop.MigrationIsJob = isJob, async shop =>
        {
            await shop.DeployAsync(version: 2);
            var plan = (await shop.RestoreAsync())[0].Plan;
            await shop.World.PauseAsync(30);
            Assert.Equal((true, false, 2), (shop.Runs("db"), shop.Runs("files"), shop.Migrations));
            Assert.Contains("stack rollback shop 1", Assert.Single(plan.NextSteps));
            Assert.Contains("before the last run of this migration", Assert.Single(ProblemsOf(shop)));

            await (way switch
            {
                "deploy" => shop.DeployAsync(version: 2),
                "rollback" => shop.RollBackAsync(1),
                _ => shop.UndoAsync(),
            });
            Assert.True(shop.Runs("files"));
            Assert.Empty(ProblemsOf(shop));
            await shop.DeployAsync(way == "rollback" ? 1 : 2);
            Assert.Equal(runs, shop.Migrations);
        });

    [Fact]
    public void ServiceThatAwaitsAMigration_KeepsTheFormerContent_AndOutlastsOtherRestores() => Run(async shop =>
    {
        await shop.DeployAsync(version: 2);
        await shop.RestoreAsync(new StartRestoreRequest { Project = Shop.Name, Force = true, DiscardsFormer = true });
        Assert.Equal(3, RestoreFacts.SetAsideIn(shop.View).Count());

        await shop.RestoreAsync(Latest("files"));
        Assert.False(shop.Runs("files"));
        Assert.Single(ProblemsOf(shop));
    });

    [Fact]
    public void ServiceOfAnotherProject_CannotMakeOneOfOursAMigration() => Run(async shop =>
    {
        var completed = ServiceDependency.Types.Condition.Completed;
        await new Guarding.VolumeOperator(shop.World, new Random(1)).CreateAsync(new ServiceSpec
        {
            Annotations = new Annotations { Name = "other" },
            Replicated = new ReplicatedService { Replicas = 1 },
            Task = new TaskSpec { Container = new ContainerSpec { Image = "good:1" } },
            DependsOn = { new ServiceDependency { Service = "app", Condition = completed, Optional = true } },
        });
        await shop.RestoreAsync();

        Assert.True(Shop.Volumes.All(shop.Runs));
    });

    [Fact]
    public void LockedVolume_StopsItsUserWithoutWaitingForARescan() => Run(async shop =>
    {
        await shop.BeginAsync();
        var task = shop.World.Agents["w01"].Machine.Running.Single();
        await shop.UntilAsync("it is locked", () => shop.View.LocalVolumes.ActiveOperations.Count > 0);

        Assert.DoesNotContain(task, shop.World.Agents["w01"].Machine.Running);
    });

    [Fact]
    public void RestoreAfterARollback_StartsEverything() => Run(async shop =>
    {
        await shop.DeployAsync(version: 2);
        await shop.RollBackAsync(1);
        await shop.RestoreAsync();

        Assert.Equal((true, 2), (shop.Runs("files"), shop.Migrations));
    });

    [Theory]
    [InlineData("db", 3)]
    [InlineData("files", 2)]
    public void RestoreOfOneVolume_UndoesOnlyTheMigrationsOfThatData(string volume, int runs) => Run(async shop =>
    {
        await shop.DeployAsync(version: 2);
        await shop.RestoreAsync(Latest(volume));
        Assert.Equal((true, 2), (shop.Runs("files"), shop.Migrations));

        await shop.DeployAsync(version: 2);
        Assert.Equal(runs, shop.Migrations);
    });

    [Theory]
    [InlineData("w01", false)]
    [InlineData("w02", false)]
    [InlineData("w01", true)]
    [InlineData("w02", true)]
    public void LostNode_IsRestoredWithItsPins_WhichARollbackKeeps(string node, bool isRemoved) => Run(async shop =>
    {
        await shop.LoseAsync(node);
        if (isRemoved)
        {
            await new Guarding.VolumeOperator(shop.World, new Random(1)).RemoveNodeAsync(node);
            await shop.World.PauseAsync(10);
        }

        await shop.RestoreAsync(new StartRestoreRequest { LostNodeId = node });
        Assert.Equal(node == "w01" ? [1, 2, 2] : [2, 1, 1], shop.Contents);
        Assert.True(Shop.Volumes.All(shop.Runs));
        await shop.RollBackAsync(1);
        await RefusedAsync("is not READY", () => shop.UndoAsync());
        Assert.Equal(1, shop.Migrations);
    });

    [Fact]
    public void VolumesOfADeadNode_AreRestoredOneByOne() => Run(s => s.IsPinned = false, async shop =>
    {
        var lost = shop.NodeOf("files");
        var target = shop.World.Agents.Keys.First(node => node != lost);
        await shop.LoseAsync(lost);
        var first = await shop.RestoreAsync(new RestoreFromBackupRequest(Latest("files")) { NodeId = target });
        Assert.Contains("also needs volume index", Assert.Single(first[0].Plan.NextSteps));
        await shop.RestoreAsync(new RestoreFromBackupRequest(Latest("index")) { NodeId = target });
        Assert.True(shop.Runs("files"));

        await shop.ReturnAsync(lost);
        Assert.Equal(2, ProblemsOf(shop).Count(cause => cause.Contains("with what was written later")));
    });

    [Fact]
    public void Latest_IsRefusedAfterAnEmptyStart_UntilABackupHasBeenChosen() => Run(async shop =>
    {
        var before = shop.World.Time.GetUtcNow().ToTimestamp();
        shop.World.LocalVolumes.Identities[("w02", "files")] = new CopyIdentity { Id = "new", ClusterId = "cluster" };
        await shop.UntilAsync("it is seen", () => shop.View.LocalVolumes.Copy("w02", "files")!.Identity.Id == "new");
        var copy = shop.View.LocalVolumes.Copy("w02", "files")!;
        var accept = new StoreTransaction().Update(new VolumeCopy(copy) { Expected = copy.Identity });
        await shop.Get<ISwarmStore>().CommitAsync(accept, CancellationToken.None);
        await shop.BackUpAsync();

        await RefusedAsync("started again empty", () => shop.RestoreAsync(Latest("files")));
        await RefusedAsync("--before", () => shop.RestoreAsync());
        await shop.RestoreAsync(new StartRestoreRequest { Project = Shop.Name, Force = true, Before = before });
        await shop.RestoreAsync(Latest("files"));
        Assert.Equal([1, 1, 1], shop.Contents);
    });

    [Fact]
    public void Project_IsTakenFromOneRun_UnlessABackupIsNamed() => Run(async shop =>
    {
        await shop.BackUpAsync("db");
        Assert.Collection(
            (await shop.RestoreAsync())[0].Plan.Warnings,
            warning => Assert.Contains("volume db has a newer backup", warning),
            warning => Assert.EndsWith("add --only db", warning),
            warning => Assert.Contains("of volume db has only a dump", warning));
        Assert.Equal([1, 1, 1], shop.Contents);

        var newer = shop.View.Find<BackupRecord>("volumes/db/db.1")!.LastGood.Snapshot.Id;
        await shop.RestoreAsync(new StartRestoreRequest { Project = Shop.Name, Force = true, Snapshots = { newer } });
        Assert.Equal([2, 1, 1], shop.Contents);
    });

    [Fact]
    public void BackupUnderAnotherName_TouchesNothingElse() => Run(async shop =>
    {
        var running = shop.World.Agents["w02"].Machine.Running.ToList();
        await shop.RestoreAsync(new RestoreFromBackupRequest(Latest("copy")) { BackupOf = "files", NodeId = "w02" });

        Assert.Equal(1, shop.World.LocalVolumes.Content[("w02", "copy")]);
        Assert.Equal([2, 2, 2], shop.Contents);
        Assert.Equal(running, shop.World.Agents["w02"].Machine.Running);
    });

    [Fact]
    public void ServiceThatExitsSoonAfterItsStart_FailsTheRestore_AndKeepsTheFormerContent() => Run(async shop =>
    {
        var request = new StartRestoreRequest { Project = Shop.Name, Force = true, DiscardsFormer = true };
        var row = (await shop.BeginAsync(request))[0];
        await shop.UntilAsync("the application has started", () => shop.Contents is [1, 1, 1] && shop.Runs("files"));
        await shop.World.PauseAsync(2);

        var machine = shop.World.Agents["w02"].Machine;
        machine.End(machine.UsersOf("files").Single().Task.Id, exitCode: 1);

        Assert.Contains("app.1 is not running", (await shop.EndOfAsync(row))[0].Plan.StartError);
        Assert.Equal(3, RestoreFacts.SetAsideIn(shop.View).Count());
    });

    [Fact]
    public void StoppedProject_LoadsItsDump_AndStaysStopped() => Run(async shop =>
    {
        foreach (var service in shop.View.All<Service>())
        {
            await new ServiceCommandWrites(shop.Get<ISwarmStore>()).StoreAsync(
                ServiceCommand.Types.Action.Stop,
                new ServiceCommandRequest { ServiceId = service.Id },
                CancellationToken.None);
        }

        await shop.RestoreAsync();
        Assert.Equal([1, 1, 1], shop.Contents);
        Assert.All(shop.View.All<Service>(), service => Assert.True(service.IsStopped()));
    });

    [Fact]
    public void Cancellation_PutsBackWhatItCan_AndAnUndoTheRest() => Run(async shop =>
    {
        var row = (await shop.BeginAsync())[0];
        while (shop.Contents[0] != SimBackupAgents.HalfLoaded)
        {
            await shop.World.PauseAsync(0.01);
        }

        await shop.LoseAsync("w01");
        await shop.UntilAsync("the files are back", () => shop.Contents is [_, 2, 2]);
        Assert.Contains("cannot be put back yet", Assert.Single(ProblemsOf(shop)));
        await shop.Get<VolumeOperations>().CancelAsync(
            new LocalVolumeRequest { Volume = "db" }, CancellationToken.None);
        Assert.Equal(RestoreContent.Unknown, (await shop.EndOfAsync(row))[0].Progress.Content);

        await shop.ReturnAsync("w01");
        await shop.UntilAsync("w01 has answered", () => shop.View.Find<VolumeRestore>(row.Id)!.Progress.IsStepDone);
        await shop.UndoAsync();
        Assert.Equal([2, 2, 2], shop.Contents);
        Assert.Empty(ProblemsOf(shop));
    });

    [Fact]
    public void RestoreThatCannotSucceed_IsRefusedBeforeAnythingIsStored() => Run(async shop =>
    {
        await RefusedAsync("--force", () => shop.BeginAsync(new() { Project = Shop.Name }));
        await RefusedAsync("not deployed", () => shop.BeginAsync(new() { Project = "other" }));
        await RefusedAsync("is not DOWN", () => shop.BeginAsync(new() { LostNodeId = "w01" }));
        await RefusedAsync("before that time", () => shop.BeginAsync(new() { Project = Shop.Name, Before = new() }));
        await RefusedAsync("--backup", () => shop.BeginAsync(new() { Project = Shop.Name, Snapshots = { "-" } }));
        shop.World.LocalVolumes.FreeBytes = 3L << 29;
        await RefusedAsync("not enough space", () => shop.BeginAsync());
        var paused = shop.View.Find<Node>("w02")!.Clone();
        paused.Spec.Availability = NodeSpec.Types.Availability.Pause;
        await shop.Get<ISwarmStore>().CommitAsync(new StoreTransaction().Update(paused), CancellationToken.None);
        await RefusedAsync("activate it first", () => shop.BeginAsync());

        Assert.Empty(shop.View.All<VolumeRestore>());
    });

    [Fact]
    public void Undo_WithoutOneFormerContent_IsRefused_UnlessItMayBePartial() => Run(async shop =>
    {
        var database = (await shop.RestoreAsync()).Single(row => row.Volume == "db");
        shop.World.LocalVolumes.Content.Remove(("w01", database.Progress.AsideName));
        await shop.UntilAsync("it is missed", () => RestoreFacts.SetAsideIn(shop.View).Count() == 2);

        await RefusedAsync("as a whole: nothing of volume db", () => shop.UndoAsync());
        Assert.Equal([1, 1, 1], shop.Contents);
        await shop.UndoAsync(allowsPartial: true);
        Assert.Equal([1, 2, 2], shop.Contents);
    });

    [Fact]
    public void Undo_AlsoEmptiesWhatWasEmpty() => Run(async shop =>
    {
        shop.World.LocalVolumes.Content[("w02", "index")] = 0;
        await shop.RestoreAsync();

        await shop.UndoAsync();
        Assert.Equal([2, 2, 0], shop.Contents);
        await shop.UndoAsync();
        Assert.Equal([1, 1, 1], shop.Contents);
    });

    [Fact]
    public void Undo_ThatWouldLeaveANewVolumeBehind_IsRefused() => Run(async shop =>
    {
        await shop.LoseAsync("w02");
        await shop.RestoreAsync(new StartRestoreRequest { LostNodeId = "w02" });
        var app = shop.View.FindByName<Service>("app")!.Clone();
        app.Spec.Task.Container.Mounts.Add(new Mount { Type = Mount.Types.Type.Volume, Source = "new", Target = "/n" });
        var services = new Services(shop.Get<ISwarmStore>(), shop.World.Ids, shop.Get<TimeProvider>());
        await services.UpdateAsync(app.Id, app.Meta.Version, app.Spec, default, default);
        await shop.UntilAsync("it has the volume", () => shop.View.LocalVolumes.ClaimsOf("new").Count > 0);
        await shop.ReturnAsync("w02");

        await RefusedAsync("app would have to follow, but its new stays", () => shop.UndoAsync());
    });

    [Fact]
    public void LostNode_RestoresAProject_BesideOneThatFails_AndOneThatIsRefused() => Run(async shop =>
    {
        await shop.AddProjectAsync("blog");
        var before = shop.World.Time.GetUtcNow().ToTimestamp();
        await shop.World.PauseAsync(2);
        await shop.AddProjectAsync("archive");
        await shop.LoseAsync("w01");
        shop.World.Backups.FailsLoads = true;

        var request = new StartRestoreRequest { LostNodeId = "w01", Before = before, SeparatesProjects = true };
        var list = await shop.Get<RestorePlanner>().StartAsync(request, CancellationToken.None);

        Assert.StartsWith("project archive is not restored: volume archive has no", Assert.Single(list.Refusals));
        Assert.Contains("status 3", (await shop.EndOfAsync(list.Volumes.Single(r => r.Volume == "db")))[0].Error);
        Assert.Empty((await shop.EndOfAsync(list.Volumes.Single(r => r.Volume == "blog")))[0].Error);
        Assert.Equal((true, 1), (shop.Runs("blog"), shop.World.LocalVolumes.Content[(shop.NodeOf("blog"), "blog")]));

        shop.World.Backups.FailsLoads = false;
        Assert.Equal("db", Assert.Single(await shop.RestoreAsync(request)).Volume);
    });

    [Fact]
    public void OneOffTask_OfTheProject_WaitsUntilTheDumpIsLoaded() => Run(async shop =>
    {
        await shop.BeginAsync();
        while (shop.Contents[0] != SimBackupAgents.HalfLoaded)
        {
            await shop.World.PauseAsync(0.01);
        }

        Assert.Null(RunHolds.ReasonFor(shop.View, new Annotations { Name = "other" }));
        var tool = new Annotations { Name = "tool", Labels = { ["com.docker.stack.namespace"] = Shop.Name } };
        await RunHolds.WaitAsync(
            shop.Get<ISwarmStore>(), tool, _ => Task.CompletedTask, shop.World.Time, CancellationToken.None);
        Assert.Equal(1, shop.Contents[0]);
    });

    [Fact]
    public void ManualStep_IsNamedBeforehand_AndTheRestoreIsNoSuccessWithoutIt() => Run(async shop =>
    {
        await RefusedAsync("restore-step: must be a text", () => shop.AddProjectAsync("pg", "\e[2J"));
        await shop.AddProjectAsync("pg", "choose a primary");

        var planned = await shop.BeginAsync(new() { Project = "pg", DryRun = true });
        Assert.EndsWith("choose a primary", Assert.Single(planned[0].Plan.Warnings));
        var rows = await shop.EndOfAsync((await shop.BeginAsync(new() { Project = "pg", Force = true }))[0]);
        Assert.Equal("service pg needs its manual step", rows[0].Plan.StartError);
    });

    private static RestoreFromBackupRequest Latest(string volume) =>
        new() { Volume = volume, Snapshot = "latest", Force = true };

    private static List<string> ProblemsOf(Shop shop) =>
        RestoreProblems.Of(shop.View, shop.World.Time.GetUtcNow()).ConvertAll(symptom => symptom.Cause);

    private static async Task RefusedAsync(string text, Func<Task> call)
    {
        try
        {
            await call();
            Assert.Fail($"not refused: {text}");
        }
        catch (UseCaseException e)
        {
            Assert.Contains(text, e.Message);
        }
    }

    private static void Run(Func<Shop, Task> story) => Run(_ => { }, story);

    private static void Run(Action<Shop> configure, Func<Shop, Task> story)
    {
        var scheduler = new SimScheduler(1);
        var shop = new Shop(new SimWorld(scheduler, 1, managers: 1, agents: 3));
        configure(shop);
        scheduler.Run(TellAsync, TimeSpan.FromHours(2));

        async Task TellAsync()
        {
            await shop.OpenAsync();
            await shop.BackUpAsync();
            shop.Write(2);
            await story(shop);
        }
    }
}
