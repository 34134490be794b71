using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

public sealed class DefaultRollbackTests
{
    private readonly ReleaseWorld _world = new() { Containers = new LastingContainers() };

    [Theory]
    [InlineData("own", "good55:2", Outcome.Succeeded, 100)]
    [InlineData("own", "crash0:2", Outcome.RolledBack, 20)]
    [InlineData("own", "missing:2", Outcome.RolledBack, 20)]
    [InlineData("none", "volume55:2", Outcome.Succeeded, 100)]
    [InlineData("none", "good55:2", Outcome.RolledBack, 30)]
    [InlineData("dependency", "good55:2", Outcome.Succeeded, 100)]
    [InlineData("dependency", "good400:2", Outcome.RolledBack, 320)]
    public async Task UnhealthyStart_GetsUntilTheDeadline_OnlyWithData(
        string data, string image, Outcome outcome, int maxSeconds)
    {
        await _world.DeployAsync(Files("good:1"));
        var release = await _world.DeployAsync(Files(image));
        var serving = outcome == Outcome.Succeeded ? image : "good:1";
        Assert.Equal((outcome, serving), (release.Outcome, _world.Images("web")));
        Assert.InRange(SecondsOf(release), 0, maxSeconds);

        ServiceSpec[] Files(string web) => data switch
        {
            "own" => [Routed(web).Checked().WithData()],
            "none" => [Routed(web).Checked()],
            _ => [Routed(web).Checked().After("api"), Spec("api", "good:1").After("db"), Database("good:1").WithData()],
        };
    }

    [Theory]
    [InlineData(true, "exec: \"curl\": executable file not found in $PATH")]
    [InlineData(true, "/bin/sh: 1: curl: not found")]
    [InlineData(true, "/bin/sh: line 1: curl: command not found")]
    [InlineData(false, "404 page not found")]
    public void HealthCheckWithoutItsProgram_IsNotWorthAWait(bool isBroken, string output)
    {
        var task = new SwarmTask { Status = new SwarmTaskStatus { HealthOutput = output } };

        var choices = SlowStarts.DescribeChoices(task, "deploy again", "stack rollback shop");

        Assert.Contains(isBroken ? "deploy a fix" : "let it finish", choices, StringComparison.Ordinal);
    }

    [Fact]
    public async Task NewHealthCheckThatFails_IsRolledBackDespiteData_IfNothingElseHasChanged()
    {
        await _world.DeployAsync(Routed("good400:1").WithData());
        await _world.PassAsync(400);

        await _world.StartAsync(Routed("good400:1").WithData().Checked());
        await _world.PassAsync(330);

        Assert.Null(_world.Service("web").Spec.Task.Container.Healthcheck);
    }

    [Fact]
    public async Task ServiceWhoseRouteHasMoved_IsRolledBackWithoutIt()
    {
        var first = Routed("good:1");
        first.Annotations.Labels["swarmorleans.route"] = "shop.internal:80 files.internal:80";
        await _world.DeployAsync(first);
        var files = Spec("files", "good:1");
        files.Annotations.Labels["swarmorleans.route"] = "files.internal:80";

        var release = await _world.DeployAsync(Routed("crash0:2"), files);

        Assert.Equal((Outcome.RolledBack, "good:1"), (release.Outcome, _world.Images("web")));
        Assert.Equal("shop.internal", Assert.Single(_world.Service("web").Spec.Routes).Name);
    }

    [Theory]
    [InlineData(1, 0)]
    [InlineData(1, 120)]
    [InlineData(2, 0)]
    public async Task UpgradeBeyondTheDeadline_IsPaused_AndTheNextUpResumesIt(int replicas, int wait)
    {
        await _world.DeployAsync(Routed("volume:1", (ulong)replicas).Checked());
        var spec = Routed("volume400:2", (ulong)replicas).Checked();
        var release = await _world.DeployAsync(spec);
        Assert.Equal(Outcome.Failed, release.Outcome);
        Assert.Matches("is paused; .*let it finish and deploy again, or .*stack rollback shop", release.Reason);

        await _world.PassAsync(wait);
        for (var replica = 1; replica <= replicas; replica++)
        {
            var retry = await _world.EndAsync(await _world.UpAsync(spec));
            Assert.Equal(replica == replicas ? Outcome.Succeeded : Outcome.Failed, retry.Outcome);
        }

        Assert.Equal(UpdateStatus.Types.UpdateState.Completed, _world.Service("web").UpdateStatus.State);
        Assert.Equal(replicas, _world.Containers!.StartsOf("web").Count(image => image == "volume400:2"));
    }

    [Theory]
    [InlineData("good55:2", "good55:2")]
    [InlineData("good400:2", "good:1")]
    public async Task Canary_GetsUntilTheDeadlineToo(string image, string kept)
    {
        await _world.DeployAsync(Database("good:1").WithData(), Routed("good:1"));
        var web = Routed(image).Checked().After("db");
        web.Update = new UpdateConfig { Canary = new CanaryPolicy { Percent = 10 } };
        var request = Request(Database("good:1").WithData(), web);
        request.UpdateDefaults["shop_web"].FailureAction = true;
        var started = await _world.Deployments.ReleaseAsync(request, TestContext.Current.CancellationToken);
        Assert.Equal(image == kept, (await _world.EndAsync(started)).Outcome == Outcome.Succeeded);
        Assert.Equal(kept, _world.Service("web").Spec.Task.Container.Image);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task DisposableTask_MayStartSlowly_OnlyInAnUpdateOnData(bool hasData)
    {
        var world = new ReleaseWorld();
        for (var version = 1; version <= 2; version++)
        {
            var web = Routed($"good:{version}");
            web.Task.Project = null;
            await world.DeployAsync(hasData ? web.WithData() : web);
            Assert.Equal(hasData && version == 2, world.Serving("web").Single().MayStartSlowly);
        }
    }

    [Fact]
    public async Task LaterCrash_DoesNotGoBackBeyondAnUpgradeThatWasLate()
    {
        await _world.DeployAsync(Routed("good:1").WithData());
        await _world.DeployAsync(Routed("good310:2").WithData());
        await _world.PassAsync(20);
        await _world.StartAsync(Routed("crash0:3").WithData());
        await _world.PassAsync(20);
        Assert.Equal("good310:2", _world.Service("web").Spec.Task.Container.Image);
    }

    [Theory]
    [InlineData("good55:2")]
    [InlineData("client:2")]
    public async Task ExplicitRollback_ActsAtOnce(string image)
    {
        await _world.DeployAsync(Database("good:1"), Routed("good:1").WithData());
        var web = Routed(image).Checked().WithData().After("db");
        web.Update = new UpdateConfig { FailureAction = UpdateConfig.Types.FailureAction.Rollback };
        Assert.Equal(Outcome.RolledBack, (await _world.DeployAsync(Database("good12:2"), web)).Outcome);
    }

    [Theory]
    [InlineData("client", "good12", "route dependency")]
    [InlineData("client", "good150", "route dependency")]
    [InlineData("client", "good40", "route")]
    [InlineData("client", "good12", "route check")]
    [InlineData("client", "good100", "dependency")]
    [InlineData("client3", "good40", "dependency")]
    [InlineData("patient", "good40", "route dependency")]
    public async Task NewPassword_IsReleasedAndRolledBack_WhileTheStoreRestarts(string app, string store, string has)
    {
        await _world.DeployAsync(Files(1)[0]);
        await _world.PassAsync(150);
        await _world.DeployAsync(Files(1));
        Assert.Equal((Outcome.Succeeded, ""), Verdict(await _world.DeployAsync(Files(2))));
        Assert.Equal($"{app}:2", _world.Images("web"));
        Assert.Equal((Outcome.Succeeded, ""), Verdict(await _world.RollBackAsync()));
        Assert.Equal($"{app}:1", _world.Images("web"));

        ServiceSpec[] Files(int password)
        {
            var keys = has.Split(' ');
            var db = Database($"{store}:{password}");
            var web = keys.Contains("route") ? Routed($"{app}:{password}").Checked() : Spec("web", $"{app}:{password}");
            return [keys.Contains("check") ? db.Checked() : db, keys.Contains("dependency") ? web.After("db") : web];
        }
    }

    [Theory]
    [InlineData("crash0:2", "good:1", false, 15)]
    [InlineData("crash0:2", "good12:2", true, 60)]
    [InlineData("crash0:2", "good12:2", false, 320)]
    [InlineData("crash3:2", "good12:2", false, 340)]
    public async Task CrashLoop_IsStillRolledBack(string image, string store, bool hasCheck, int maxSeconds)
    {
        await _world.DeployAsync(Database("good:1"), Routed("good:1").After("db"));
        var db = hasCheck ? Database(store).Checked() : Database(store);
        var release = await _world.DeployAsync(db, Routed(image).After("db"));
        Assert.Equal((Outcome.RolledBack, "shop_web: a new task has failed with exit status 1"), Verdict(release));
        Assert.InRange(SecondsOf(release), 0, maxSeconds);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task WaitingDependant_NeverGetsTheSpecOfTheFailedRelease(bool isNew)
    {
        await _world.DeployAsync(isNew ? [Routed("good:1")] : [Routed("good:1"), Worker("good:1")]);
        var release = await _world.DeployAsync(Routed("crash0:2"), Worker("good:2"));
        Assert.Equal(isNew ? Outcome.Failed : Outcome.RolledBack, release.Outcome);
        await _world.StopAsync("worker");
        await _world.PassAsync(3);
        await _world.StartAllAsync();
        await _world.UpdateAsync("web", spec => spec.Replicated.Replicas = 2);
        await _world.PassAsync(20);
        Assert.Equal(isNew ? "" : "good:1", _world.Images("worker"));

        await _world.EndAsync(await _world.UpAsync(Routed("good:3"), Worker("good:2")));
        Assert.Equal("good:2", _world.Images("worker"));

        static ServiceSpec Worker(string image) =>
            Spec("worker", image).After("web", ServiceDependency.Types.Condition.Healthy);
    }

    [Fact]
    public async Task TwoServicesThatCrash_DoNotExcuseEachOther()
    {
        await _world.DeployAsync(Spec("worker", "good:1"), Routed("good:1"));
        var release = await _world.DeployAsync(Spec("worker", "crash0:2"), Routed("crash0:2"));
        Assert.Equal([Outcome.RolledBack, Outcome.RolledBack], release.Services.Select(entry => entry.Outcome));
        Assert.InRange(SecondsOf(release), 0, 20);
    }

    [Fact]
    public async Task ExcusedCrashLoop_ThatMovesToAnotherNode_IsStillExcused()
    {
        var second = new Node(_world.View.Find<Node>("a")) { Id = "b", Meta = null };
        second.Description.Hostname = "b";
        _world.Commit(new StoreTransaction().Create(second));
        await _world.DeployAsync(Database("good:1"), Routed("good:1").After("db"));
        var release = await _world.DeployAsync(Database("good120:2"), Routed("client:2").After("db"));
        Assert.Equal((Outcome.Succeeded, ""), Verdict(release));
        Assert.True(_world.View.Tasks.OfService(_world.Service("web").Id).Count > 2);
    }

    [Theory]
    [InlineData("good280:2", Outcome.Succeeded)]
    [InlineData("good310:2", Outcome.Failed)]
    public async Task Deadline_BeginsWhenTheOldTaskHasStopped(string image, Outcome outcome)
    {
        var old = Routed("good:1").WithData();
        old.Task.Container.StopGracePeriod = new Duration { Seconds = 320 };
        await _world.DeployAsync(old);
        Assert.Equal(outcome, (await _world.DeployAsync(Routed(image).WithData())).Outcome);
    }

    [Fact]
    public async Task StopBeforeTheFirstTask_SupersedesTheRelease()
    {
        await _world.DeployAsync(Routed("good:1"));
        var started = await _world.StartAsync(Routed("good:2"));
        await _world.StopAsync("web");
        var release = await _world.EndAsync(started);
        Assert.Equal((Outcome.Superseded, "shop_web: another command has stopped it"), Verdict(release));
    }

    private static ServiceSpec Database(string image) => Spec("db", image);

    private static long SecondsOf(Release release) => (release.EndedAt - release.StartedAt).Seconds;

    private static (Outcome, string) Verdict(Release release) => (release.Outcome, release.Reason);
}
