using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

public sealed class ReleaseFactTests
{
    private readonly ReleaseWorld _world = new() { Containers = new LastingContainers() };

    private List<string> Runs => _world.Containers!.StartsOf("migrate");

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Run_IsNoRollbackTarget_AndEndsNoFailure(bool hasDependency)
    {
        ServiceSpec[] dependencies = hasDependency ? [Spec("tunnel", "good:1")] : [];
        await _world.DeployAsync(Spec("web", "good:1"));
        await _world.DeployAsync(Spec("web", "good:2"));
        Assert.Equal(hasDependency, (await _world.RunToolAsync(dependencies)).Release is not null);
        await _world.PassAsync(10);
        await _world.RollBackAsync();
        Assert.Equal("good:1", _world.Images("web"));

        await _world.DeployAsync(Spec("web", "crash0:3"));
        await _world.RunToolAsync(dependencies);
        await _world.PassAsync(10);
        Assert.True(_world.HasFailedRelease());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Rollback_LeavesNoFailedMigration_ForALaterCommand(bool isFromEarlierVersion)
    {
        Assert.Equal(["shop_migrate"], (await _world.DeployAsync(Migrated("done:1", "good:1"))).Roles.Migrations);
        await _world.DeployAsync(Migrated("crash0:2", "good:2"));
        foreach (var release in _world.History.Where(_ => isFromEarlierVersion))
        {
            _world.Commit(new StoreTransaction().Update(new Release(release) { Roles = null }));
        }

        await _world.RollBackAsync();
        Assert.Null((await _world.UpAsync(Migrated("done:1", "good:1"))).Release);
        await _world.UpdateAsync("web", spec => spec.Task.Container.Image = "good:3");
        await _world.PassAsync(10);
        Assert.Equal("good:3", _world.Images("web"));
        Assert.Equal(["done:1", "crash0:2"], Runs);

        await _world.StopAsync("web");
        await _world.PassAsync(2);
        await _world.StartAllAsync();
        await _world.PassAsync(10);
        Assert.Equal("good:3", _world.Images("web"));
        Assert.Equal(["done:1", "crash0:2", "done:1"], Runs);
    }

    [Theory]
    [InlineData("done:2")]
    [InlineData("crash0:2")]
    public async Task MigrationThatWasRolledBack_RunsWhenItIsDeployedAgain(string image)
    {
        await _world.DeployAsync(Migrated("done:1", "good:1"));
        await _world.DeployAsync(Migrated(image, "good:2"));
        await _world.RollBackAsync();
        await _world.DeployAsync(Migrated(image, "good:2"));
        Assert.Equal(["done:1", image, image], Runs);
    }

    [Fact]
    public async Task Rollback_EndsTheRetriesOfAMigration()
    {
        await _world.DeployAsync(Migrated("done:1", "good:1"));
        var retrying = Migrated("crash3:2", "good:2");
        retrying[0].Task.Restart.Condition = RestartPolicy.Types.RestartCondition.OnFailure;
        await _world.DeployAsync(retrying);
        await _world.PassAsync(1);
        var before = Runs;
        await _world.RollBackAsync();
        await _world.PassAsync(100);
        Assert.Equal(before, Runs);
        Assert.Contains(_world.View.All<SwarmTask>(), task => task.Status.State == TaskState.Failed);
    }

    [Fact]
    public async Task StartOfAFailedMigration_IsJudgedByItsNewRun()
    {
        await _world.DeployAsync(Migrated("done:1", "good:1"));
        await _world.DeployAsync(Migrated("crash3:2", "good:2"));
        await _world.StartAllAsync();
        var watch = new ServiceWatch(_world.Time, WaitGoal.Healthy, isUnchanged: true, TimeSpan.Zero);
        var migration = _world.View.Assess(_world.Service("migrate"), _world.Time.GetUtcNow());
        Assert.Equal(SwarmOrleans.Cli.Progress.Outcome.None, watch.Observe(migration, []).Outcome);
        await _world.PassAsync(2);
        Assert.False(_world.Service("web").DependencyWait.Failed);
        await _world.PassAsync(10);
        Assert.True(_world.Service("web").DependencyWait.Failed);
    }

    [Fact]
    public async Task RunAfterARollback_LeavesItsDependenciesAsTheyAre_UntilTheNextDeployment()
    {
        await _world.DeployAsync(Spec("api", "good:1"));
        await _world.DeployAsync(Spec("api", "good:2"));
        await _world.RollBackAsync();

        var run = await _world.RunToolAsync(Spec("api", "good:2"));
        await _world.PassAsync(20);
        Assert.Equal("good:1", _world.Images("api"));
        Assert.Contains(run.Changes, change => change.Reason.Contains("was rolled back", StringComparison.Ordinal));

        await _world.DeployAsync(Spec("api", "good:3"));
        await _world.EndAsync(await _world.RunToolAsync(Spec("api", "good:4")));
        Assert.Equal("good:4", _world.Images("api"));
    }

    [Fact]
    public async Task RunBeforeTheFirstUp_IsNoRollbackTarget()
    {
        await _world.EndAsync(await _world.RunToolAsync(Spec("db", "good:1")));
        await _world.DeployAsync(Spec("db", "good:1"), Routed("good:1"));
        var error = await Assert.ThrowsAsync<UseCaseException>(() => _world.StartRollbackAsync());
        Assert.Equal("stack shop has no earlier release that succeeded", error.Message);
    }

    [Fact]
    public async Task RollbackToAFailedRelease_LeavesItsMigrationToTheNextUp()
    {
        await _world.DeployAsync(Migrated("done:1", "good:1"));
        await _world.DeployAsync(Migrated("crash0:2", "good:2"));
        await _world.RollBackAsync();
        var warning = Assert.Single(await WarningsAsync(() => _world.StartRollbackAsync(2)));
        Assert.StartsWith("shop_migrate never completed in release 2", warning, StringComparison.Ordinal);
        Assert.Equal(2, Runs.Count);
        Assert.Equal(Outcome.Failed, (await _world.DeployAsync(Migrated("crash0:2", "good:2"))).Outcome);
        Assert.Equal(3, Runs.Count);
    }

    [Fact]
    public async Task WorkerThatOnceExitedWithZero_IsNamed_AndTheNextUpReplacesIt()
    {
        var worker = Migrated("done30:1", "")[0];
        await _world.DeployAsync(worker);
        await _world.PassAsync(30);
        await _world.DeployAsync(Migrated("good:2", "")[0]);
        var warning = Assert.Single(await WarningsAsync(() => _world.StartRollbackAsync()));
        Assert.Contains("swarmctl service restart shop_migrate", warning, StringComparison.Ordinal);
        await _world.EndAsync(await _world.UpAsync(worker));
        Assert.Equal("done30:1", _world.Images("migrate"));
    }

    [Fact]
    public async Task MigrationWhoseSecretIsGone_DoesNotRefuseTheRollback()
    {
        await _world.RunToolAsync();
        var first = Migrated("done:1", "good:1");
        var file = new FileTarget { Name = "password", Uid = "0", Gid = "0" };
        first[0].Task.Container.Secrets.Add(new SecretReference { SecretName = "shop_password", File = file });
        await _world.DeployAsync(first);
        await _world.DeployAsync(Routed("good:2"));
        _world.Commit(new StoreTransaction().Remove(_world.View.All<Secret>().Single()));
        var started = await _world.StartRollbackAsync();
        Assert.EndsWith("secret not found: shop_password", started.Changes[0].Note, StringComparison.Ordinal);
        Assert.Equal((Outcome.Succeeded, "good:1"), ((await _world.EndAsync(started)).Outcome, _world.Images("web")));
    }

    [Fact]
    public async Task AddedMigration_IsRemovedWhenItHasFinished()
    {
        await _world.DeployAsync(Routed("good:1"));
        await _world.StartAsync(Migrated("done60:2", "good:2"));
        await _world.PassAsync(5);
        await _world.RollBackAsync();
        Assert.Equal("done60:2", _world.Images("migrate"));
        await _world.PassAsync(60);
        Assert.Null(_world.Service("migrate"));
    }

    [Fact]
    public async Task RemovedMigration_ComesBackWithoutARun()
    {
        await _world.DeployAsync(Migrated("done:1", "good:1"));
        await _world.DeployAsync(Routed("good:2"));
        await _world.RollBackAsync();
        Assert.Null((await _world.UpAsync(Migrated("done:1", "good:1"))).Release);
        Assert.Equal(Outcome.Succeeded, (await _world.DeployAsync(Migrated("done:1", "good:3"))).Outcome);
        Assert.Equal(["done:1"], Runs);
    }

    [Fact]
    public async Task LateCompletion_OutlastsTheTaskHistory()
    {
        for (var version = 1; version <= 8; version++)
        {
            await _world.DeployAsync(Migrated($"done20:{version}", "")[0]);
            await _world.PassAsync(20);
        }

        await _world.RollBackAsync(1);
        await _world.PassAsync(10);
        Assert.Equal(8, Runs.Count);
    }

    [Fact]
    public async Task ServerThatBecameAMigration_IsRolledBack()
    {
        await _world.DeployAsync(Migrated("good:1", "")[0]);
        await _world.DeployAsync(Migrated("done:2", "good:2"));
        await _world.RollBackAsync();
        Assert.Equal("good:1", _world.Images("migrate"));
    }

    [Fact]
    public async Task RollbackThatChangesNothing_EndsTheFailure()
    {
        await _world.DeployAsync(Spec("web", "good:1"));
        await _world.DeployAsync(Spec("web", "crash0:2"));
        await _world.UpdateAsync("web", spec => spec.Task.Container.Image = "good:1");
        await _world.PassAsync(20);
        Assert.True(_world.HasFailedRelease());
        await _world.RollBackAsync();
        Assert.False(_world.HasFailedRelease());
    }

    [Fact]
    public async Task Plan_NamesAnUpgradeThatItInterrupts()
    {
        await _world.DeployAsync(Spec("db", "good:1").WithData());
        Assert.Empty(await WarningsAsync(() => _world.StartAsync(Spec("db", "good:2").WithData())));
        Assert.Empty(await WarningsAsync(() => _world.StartAsync(Spec("db", "good60:3").Checked().WithData())));
        Assert.Equal(
            ["this interrupts shop_db, which is not ready yet and may be upgrading its data"],
            await WarningsAsync(() => _world.StartRollbackAsync()));
    }

    [Fact]
    public async Task LateUpgrade_IsNamedByARetry_AndByTheRollback()
    {
        await _world.DeployAsync(Routed("good:1").WithData());
        var slow = Routed("good650:2").Checked().WithData();
        await _world.DeployAsync(slow);
        Assert.Contains("may be upgrading its data", (await _world.DeployAsync(slow)).Reason, StringComparison.Ordinal);
        await _world.PassAsync(60);
        Assert.Equal(
            ["shop_web serves although its release has failed, and may have upgraded its data"],
            await WarningsAsync(() => _world.StartRollbackAsync()));
    }

    [Fact]
    public async Task UpdateBehindAFailedMigration_IsNotStartedByAnotherVersionOfIt()
    {
        await _world.DeployAsync(Migrated("done:1", "good:1"));
        await _world.DeployAsync(Migrated("crash0:2", "good:2"));
        var reverted = Request(Migrated("done:1", "good:1")[0]);
        reverted.Prune = false;

        await Assert.ThrowsAsync<UseCaseException>(() => _world.RunToolAsync(Migrated("done:3", "good:3")[0]));
        var refusal = await Assert.ThrowsAsync<UseCaseException>(
            () => _world.Deployments.ReleaseAsync(reverted, TestContext.Current.CancellationToken));

        Assert.StartsWith("the update of shop_web waits", refusal.Message, StringComparison.Ordinal);
        await _world.PassAsync(10);
        Assert.Equal("good:1", _world.Images("web"));
        Assert.Equal(Outcome.Succeeded, (await _world.DeployAsync(Migrated("done:1", "good:1"))).Outcome);
    }

    [Fact]
    public async Task Plan_NamesARunningMigrationThatItInterrupts()
    {
        await _world.DeployAsync(Files("good:1", "done:1"));
        Assert.Empty(await WarningsAsync(() => _world.StartAsync(Files("good:2", "done99:2"))));
        Assert.Equal(
            ["this interrupts the running migration shop_migrate, which may leave its work half done"],
            await WarningsAsync(() => _world.StartAsync(Files("good:2", "done99:3"))));
        Assert.Equal(
            ["this stops a task of shop_db, and so may interrupt the running migration shop_migrate"],
            await WarningsAsync(() => _world.StartRollbackAsync()));
        Assert.Equal("done99:3", _world.Images("migrate"));

        static ServiceSpec[] Files(string db, string migration)
        {
            var specs = Migrated(migration, "good:1");
            return [Spec("db", db), specs[0].After("db"), specs[1]];
        }
    }

    private async Task<List<string>> WarningsAsync(Func<Task<DeployedStack>> change)
    {
        var before = _world.View;
        var deployed = await change();
        await _world.PassAsync(14);
        var target = before.ReleasesOf(Stack).SingleOrDefault(r => r.Number == deployed.Release!.RollbackTo);
        return DataWarnings.Of(before, Stack, deployed.Changes, target);
    }
}
