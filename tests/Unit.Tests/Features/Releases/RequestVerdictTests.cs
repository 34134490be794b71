using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using FailureAction = SwarmOrleans.Contracts.UpdateConfig.Types.FailureAction;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>Whether the pages that worked before a release still work for its visitors (REL-14).</summary>
public sealed class RequestVerdictTests : VisitedWorldTest
{
    [Theory]
    [InlineData(500, 3, 20, "have failed")]
    [InlineData(400, 3, 20, "have failed")]
    [InlineData(Visitors.Closes, 3, 300, "have failed")]
    [InlineData(Visitors.Truncates, 3, 20, "have failed")]
    [InlineData(503, 3, 300, "have failed")]
    [InlineData(Visitors.Hangs, 3, 300, "have stayed unanswered")]
    [InlineData(Visitors.Hangs, 3600, 300, "have stayed unanswered")]
    public async Task BadVersion_IsRolledBack_AndIsNoRollbackTarget(int answer, int timeout, int seconds, string reason)
    {
        Visitors.AreTestsAnswered = false;
        Visitors.TimeoutSeconds = timeout;
        Visitors.Answer = visit => visit.Image == "good:2" ? answer : 200;

        var release = await UpdateAsync();

        Assert.Equal(Outcome.RolledBack, release.Outcome);
        Assert.EndsWith($"requests {reason}", release.Reason);
        Assert.InRange(SecondsOf(release), seconds, seconds + 25);
        Assert.Equal("good:1", World.Images("web"));
        Assert.Equal(Outcome.Succeeded, (await World.DeployAsync(Routed("good:3"))).Outcome);
        Assert.Equal(1UL, (await World.RollBackAsync()).RollbackTo);
    }

    [Theory]
    [InlineData(500, 15, false)]
    [InlineData(Visitors.Closes, 15, false)]
    [InlineData(503, 200, false)]
    [InlineData(Visitors.Hangs, 200, false)]
    [InlineData(502, 200, true)]
    public async Task VersionThatRecovers_Succeeds(int answer, int seconds, bool hasVolume)
    {
        Visitors.Answer = visit => visit.IsNew && visit.Age < seconds ? answer : 200;

        var release = await UpdateAsync(hasVolume ? AddVolume : null);

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.Empty(release.Services[0].Warning);
    }

    [Theory]
    [InlineData(503, Outcome.Succeeded)]
    [InlineData(502, Outcome.RolledBack)]
    [InlineData(Visitors.Closes, Outcome.RolledBack)]
    public async Task WithoutDataOrAnOldTask_OnlyStatus503GetsTheDeadline(int answer, Outcome outcome)
    {
        Visitors.Answer = visit => visit.IsNew && visit.Age < 200 ? answer : 200;

        var release = await UpdateAsync(spec => spec.Task.Project.ContainerName = "web");

        Assert.Equal(outcome, release.Outcome);
    }

    [Theory]
    [InlineData(500, Outcome.RolledBack)]
    [InlineData(200, Outcome.Succeeded)]
    public async Task VersionUnderANewHostName_IsJudged(int answer, Outcome outcome)
    {
        Visitors.Answer = visit => visit.IsNew ? answer : 200;
        await World.DeployAsync(Routed("good:1"));
        Visitors.Host = _ => "new.internal";
        var release = await World.DeployAsync(Web("good:2", Label("swarmorleans.route", "new.internal:80")));
        Assert.Equal(outcome, release.Outcome);
    }

    [Theory]
    [InlineData(502, Outcome.Failed)]
    [InlineData(200, Outcome.Succeeded)]
    public async Task RenamedService_IsJudged_AndSoIsAnAttemptedFix(int answer, Outcome outcome)
    {
        await World.DeployAsync(Web("good:1", spec => spec.Annotations.Name = "shop_former"));
        Visitors.Answer = visit => visit.Image is "good:1" or "good:4" ? 200 : answer;

        Assert.Equal(outcome, (await World.DeployAsync(Routed("good:2"))).Outcome);
        Assert.Equal(answer == 200, (await World.DeployAsync(Routed("good:3"))).Outcome == Outcome.Succeeded);
        Assert.Equal(Outcome.Succeeded, (await World.DeployAsync(Routed("good:4"))).Outcome);
    }

    [Fact]
    public async Task TaskWithAVolume_KeepsRunning_AndFailsReleasesUntilItRecovers()
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        var release = await UpdateAsync(AddVolume);
        var task = Assert.Single(World.Serving("web"));
        Assert.Equal(Outcome.Failed, release.Outcome);
        Assert.Contains("may be upgrading its data", release.Reason);
        Assert.Equal(Outcome.Failed, (await World.DeployAsync(Web("good:2", AddVolume))).Outcome);

        Visitors.Answer = _ => 200;
        Assert.Equal(Outcome.Succeeded, (await World.DeployAsync(Web("good:2", AddVolume))).Outcome);
        Assert.Equal(task.Id, Assert.Single(World.Serving("web")).Id);
    }

    [Theory]
    [InlineData(FailureAction.Pause)]
    [InlineData(FailureAction.Continue)]
    public async Task OtherFailureAction_KeepsTheVersion_AndARepetitionFailsToo(FailureAction action)
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        Assert.Equal(Outcome.Failed, (await UpdateAsync(SetAction)).Outcome);
        Assert.Equal("good:2", World.Images("web"));
        Assert.True(World.View.Find<ServiceProgress>(World.Service("web").Id)!.Revisions[^1].IsUnfinished);

        Visitors.Targets = [];
        Assert.Equal(Outcome.Failed, (await World.DeployAsync(Web("good:2", SetAction))).Outcome);
        Assert.Equal(Outcome.Succeeded, (await World.RollBackAsync()).Outcome);
        Assert.Equal("good:1", World.Images("web"));

        void SetAction(ServiceSpec spec) =>
            spec.Update = new UpdateConfig { FailureAction = action, Monitor = new Duration { Seconds = 1 } };
    }

    [Fact]
    public async Task FailingTasks_HoldTheRollout_AlsoAfterScaling()
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await World.DeployAsync(Routed("good:1", 7));
        var started = await World.StartAsync(Routed("good:2", 7));
        await World.PassAsync(18);
        Assert.Equal(7, World.Serving("web").Count(task => task.Spec.Container.Image == "good:1"));

        await World.UpdateAsync("web", spec => spec.Replicated.Replicas = 8);
        Assert.Equal(Outcome.RolledBack, (await World.EndAsync(started)).Outcome);
    }

    [Theory]
    [InlineData("/export", "/", 200)]
    [InlineData("/export?run=#", "/", 200)]
    [InlineData("/item/13", "/item/14", 200)]
    [InlineData("/?page=x", "/", 200)]
    [InlineData("/wp-#.php", "/", 404)]
    [InlineData("/.env", "/", 404)]
    public async Task OneBadUrlOrAScanner_IsOnlyAWarning(string bad, string good, int before)
    {
        Visitors.AreTestsAnswered = false;
        Visitors.Targets = [good, .. Enumerable.Repeat(bad, 50)];
        Visitors.Answer = visit => (visit.Target == good, visit.IsNew) switch
        {
            (true, _) => 200,
            (_, true) => 500,
            _ => before,
        };

        var release = await UpdateAsync();

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.Contains("requests have failed", release.Services[0].Warning);
        Assert.Equal($"warning: shop_web: {release.Services[0].Warning}", ReleaseRemarks.Of(release));
    }

    [Theory]
    [InlineData("/", "/uploads/up.txt")]
    [InlineData("/cart /about", "/site.CSS?v=# /logo.png /app.js")]
    [InlineData("/", "/health /favicon.ico")]
    [InlineData("/api/orders", "/api/v1/health /actuator/info")]
    public async Task FilesAndAHealthUrl_DoNotSaveADeadSite(string failing, string working)
    {
        Visitors.Targets = $"{failing} {working}".Split(' ');
        Visitors.Answer = visit => visit.IsNew && IsAmong(failing, visit) ? 500 : 200;
        Assert.Equal(Outcome.RolledBack, (await UpdateAsync()).Outcome);
    }

    [Fact]
    public async Task FileThatIsFetchedLate_DoesNotEndTheWaitForATaskWithAVolume()
    {
        Visitors.Targets = ["/", "/up.txt"];
        Visitors.Answer = visit => visit is { IsNew: true, Target: "/" } ? 500 : 200;
        await World.DeployAsync(Web("good:1", AddVolume));
        Visitors.Targets = ["/"];
        var started = await World.StartAsync(Web("good:2", AddVolume));
        await World.PassAsync(120);
        Visitors.Targets = ["/up.txt"];
        Assert.Equal(Outcome.Failed, (await World.EndAsync(started)).Outcome);
    }

    [Theory]

    [InlineData("/export", "/ /site.css")]
    [InlineData("/about", "/ /cart")]
    public async Task OneBadPathBesideWorkingPages_IsOnlyAWarning(string failing, string working)
    {
        Visitors.Targets = $"{failing} {working}".Split(' ');
        Visitors.Answer = visit => visit.IsNew && IsAmong(failing, visit) ? 500 : 200;

        var release = await UpdateAsync();

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.NotEmpty(release.Services[0].Warning);
    }

    [Theory]
    [InlineData("/api/orders/ord_#", 500, Outcome.RolledBack)]
    [InlineData("/ /posts/a-# /posts/b-#", 500, Outcome.RolledBack)]
    [InlineData("/ /a-# /b-# /users/u#/orders", 502, Outcome.RolledBack)]
    [InlineData("/ /posts/a-# /posts/b-#", 200, Outcome.Succeeded)]
    public async Task PathsThatNeverRecur_AreJudgedByTheirSiblings(string targets, int answer, Outcome outcome)
    {
        Visitors.Targets = [.. Enumerable.Repeat(targets.Split(' '), 8).SelectMany(each => each)];
        Visitors.Answer = visit => visit switch
        {
            { IsNew: false } or { Target: "/" } => 200,
            { Age: < 10 } => 500,
            _ => answer,
        };

        var release = await UpdateAsync();

        Assert.Equal(outcome, release.Outcome);
        Assert.Empty(release.Services[0].Warning);
        Assert.InRange(Visitors.Log.Count(entry => entry.Answer != 200), 1, Visitors.Log.Count / 15);
    }

    [Theory]
    [InlineData(2, "^$")]
    [InlineData(1000, "requests for static files got a 4xx status")]
    public async Task StaticFilesThatStayMissing_AreWarnedOf(int seconds, string warning)
    {
        Visitors.Targets = ["/", "/site.css"];
        Visitors.Answer = visit => visit is { IsNew: true, Target: not "/" } && visit.Age < seconds ? 404 : 200;
        Assert.Matches(warning, (await UpdateAsync()).Services[0].Warning);
    }

    [Theory]
    [InlineData(200, Outcome.Succeeded, "^$")]
    [InlineData(500, Outcome.RolledBack, "^$")]
    public async Task SiteBehindALogin_GoesByItsLoginPage(int status, Outcome outcome, string warning)
    {
        Visitors.Targets = ["/", "/dashboard", "/login"];
        Visitors.Answer = visit => visit switch
        {
            { Target: not "/login" } => 302,
            { IsNew: true } => status,
            _ => 200,
        };

        var release = await UpdateAsync();

        Assert.Equal(outcome, release.Outcome);
        Assert.Matches(warning, release.Services[0].Warning);
    }

    [Fact]
    public async Task Scanner_DoesNotHideABadVersion()
    {
        Visitors.Targets = ["/", .. Enumerable.Repeat("/wp-#.php", 300)];
        Visitors.Answer = visit => visit switch
        {
            { Target: not "/" } => 404,
            { IsNew: true } => 500,
            _ => 200,
        };
        Assert.Equal(Outcome.RolledBack, (await UpdateAsync()).Outcome);
    }

    [Theory]
    [InlineData(Visitors.Hangs, Visitors.Hangs, 3, Outcome.Succeeded)]
    [InlineData(Visitors.AnswersLate, Visitors.AnswersLate, 3, Outcome.Succeeded)]
    [InlineData(Visitors.AnswersLate, Visitors.Hangs, 3, Outcome.Succeeded)]
    [InlineData(Visitors.AnswersLate, Visitors.Hangs, 20, Outcome.RolledBack)]
    [InlineData(Visitors.AnswersLate, 500, 3, Outcome.RolledBack)]
    public async Task LongPolls_MayWaitAsLongAsBefore(int before, int after, int timeout, Outcome expected)
    {
        Visitors.AreTestsAnswered = false;
        Visitors.TimeoutSeconds = timeout;
        Visitors.Answer = visit => visit.IsNew ? after : before;
        await World.DeployAsync(Routed("good:1"));
        await World.PassAsync(30);
        await World.DeployAsync(Routed("good:2"));
        await World.PassAsync(60);
        Assert.Equal(expected, World.History[^1].Outcome);
    }

    [Fact]
    public async Task SiteThatWasAlreadyFailing_GetsItsRelease_WithAWarning()
    {
        await World.DeployAsync(Routed("good:1"));
        await World.PassAsync(300);
        Visitors.Answer = _ => 500;
        Visitors.Targets = ["/", "/cart"];
        await World.PassAsync(10);
        var started = await World.StartAsync(Routed("good:2"));
        await World.PassAsync(5);
        Visitors.Targets = ["/item/#"];

        var release = await World.EndAsync(started);

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.Contains("was failing before the release too", release.Services[0].Warning);
        Assert.Contains("requests have failed", release.Services[0].Warning);
    }

    [Theory]
    [InlineData(true, 0UL)]
    [InlineData(false, 0UL)]
    [InlineData(true, 1UL)]
    public async Task DependencyThatStaysDown_FailsTheRelease_AtItsDeadline(bool isDeclared, ulong replicas)
    {
        Visitors.Answer = _ => World.Serving("db").Count > 0 ? 200 : 500;
        await World.DeployAsync(Files("good:1"));
        var started = await World.StartAsync(Files("good:2"));
        await World.PassAsync(6);
        await World.UpdateAsync("db", spec =>
        {
            spec.Replicated.Replicas = replicas;
            spec.Task.Container.Image = "deaf";
        });

        var release = await World.EndAsync(started);

        Assert.NotEqual(Outcome.Succeeded, release.Outcome);
        Assert.Contains("shop_db is down or starting", release.Reason);
        Assert.InRange(SecondsOf(release), 300, 340);

        ServiceSpec[] Files(string image) => isDeclared
            ? [Routed(image).After("db"), Spec("db", "good")]
            : [Routed(image), Spec("db", "good").WithData()];
    }

    [Fact]
    public async Task StoppedWorker_ExcusesNothing()
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await World.DeployAsync(Routed("good:1"), Spec("worker", "good"));
        await World.StopAsync("worker");
        var release = await World.DeployAsync(Routed("good:2"), Spec("worker", "good"));
        Assert.Equal(Outcome.RolledBack, release.Outcome);
        Assert.InRange(SecondsOf(release), 20, 35);
    }

    [Fact]
    public async Task WorkerThatChangesToo_DelaysNoVerdict()
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await World.DeployAsync(Routed("good:1"), Spec("worker", "good:1"));
        var release = await World.DeployAsync(Routed("good:2"), Spec("worker", "good:2"));
        Assert.Equal(Outcome.RolledBack, release.Outcome);
        Assert.InRange(SecondsOf(release), 20, 40);
    }

    [Fact]
    public async Task MigrationThatBreaksBothVersions_FailsTheRelease()
    {
        await World.DeployAsync(Migrated("done:1", "good:1"));
        var started = await World.StartAsync(Migrated("done:2", "good:2"));
        await World.PassAsync(2);
        Visitors.Answer = _ => 500;

        var release = await World.EndAsync(started);

        Assert.NotEqual(Outcome.Succeeded, release.Outcome);
        Assert.Contains("the version before it fails too", release.Reason);
    }

    [Theory]
    [InlineData("good:1")]
    [InlineData("good:2")]
    public async Task FrontThatAnswers502_WhileItsBackendMigrates_FailsNoRelease(string front)
    {
        await World.DeployAsync(Routed("good:1"), Spec("api", "good:1").WithData());
        var started = await World.StartAsync(Routed(front), Spec("api", "good:2").WithData());
        Visitors.Answer = _ => 502;
        await World.PassAsync(200);
        Visitors.Answer = _ => 200;
        Assert.Equal(Outcome.Succeeded, (await World.EndAsync(started)).Outcome);
    }

    [Theory]
    [InlineData("good:1")]
    [InlineData("good:2")]
    public async Task MaintenanceOfTheApplication_NeitherFailsNorHoldsARelease_AndDivertsNobody(string image)
    {
        await World.DeployAsync(Routed("good:1"), Spec("api", "good:1"));
        Visitors.Answer = visit => visit.Image == image ? Visitors.Maintenance : 200;

        var release = await World.DeployAsync(Routed(image), Spec("api", "good:2"));

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.InRange(SecondsOf(release), 5, 40);
        Assert.Contains("the site is in maintenance", ReleaseRemarks.Of(release));
        Assert.All(Visitors.Log.TakeLast(9), entry => Assert.Equal(Visitors.Maintenance, entry.Answer));
    }

    [Fact]
    public async Task RouteThatLosesItsPages_IsWarnedOf_WithTheProxysOwn404s()
    {
        await World.DeployAsync(Routed("good:1"));
        var started = await World.StartAsync(Web("good:1", Label("swarmorleans.route", "shop.internal/shop:80")));

        var release = await World.EndAsync(started);

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.Contains("from the proxy, which has no route for them", release.Services[0].Warning);
    }

    [Fact]
    public async Task ServiceThatWasDownAllAlong_ExcusesNothing()
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await World.DeployAsync(Routed("good:1"), Spec("tool", "good", 0));
        Assert.Equal(Outcome.RolledBack, (await World.DeployAsync(Routed("good:2"), Spec("tool", "good", 0))).Outcome);
    }

    [Fact]
    public async Task OutageAfterOnlyTheNewTasksHaveFailed_ExcusesNothing()
    {
        Visitors.Answer = visit => visit.IsNew || World.Serving("db").Count == 0 ? 503 : 200;
        await World.DeployAsync(Routed("good:1", 4), Spec("db", "good"));
        var started = await World.StartAsync(Routed("good:2", 4), Spec("db", "good"));
        await World.PassAsync(30);
        await World.UpdateAsync("db", spec => spec.Replicated.Replicas = 0);
        Assert.Equal(Outcome.RolledBack, (await World.EndAsync(started)).Outcome);
    }

    [Theory]
    [InlineData(500, true, Outcome.RolledBack)]
    [InlineData(200, true, Outcome.Succeeded)]
    [InlineData(200, false, Outcome.RolledBack)]
    public async Task OutageOfBothVersions_IsWaitedFor_IfADependencyIsDown(int status, bool isInSwarm, Outcome expected)
    {
        await World.DeployAsync(Routed("good:1", 2).After("db"), Spec("db", "good"));
        var started = await World.StartAsync(Routed("good:2", 2).After("db"), Spec("db", "good"));
        await World.PassAsync(1);
        Visitors.Answer = _ => 500;
        if (isInSwarm)
        {
            await World.PassAsync(15);
            await World.UpdateAsync("db", spec => spec.Task.Container.Image = "deaf");
            await World.PassAsync(60);
            await World.UpdateAsync("db", spec => spec.Task.Container.Image = "good:2");
            await World.PassAsync(10);
            Visitors.Answer = visit => visit.IsNew ? status : 200;
        }

        Assert.Equal(expected, (await World.EndAsync(started)).Outcome);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(15, false)]
    public async Task LostProxy_DoesNotLetABadVersionPass(int seconds, bool keepsVisitors)
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await World.DeployAsync(Routed("good:1"));
        var started = await World.StartAsync(Routed("good:2"));
        await World.PassAsync(seconds);
        Visitors.IsProxyReachable = false;
        await World.PassAsync(40);
        Visitors.LoseProxy();
        Visitors.IsProxyReachable = true;
        Visitors.Targets = keepsVisitors ? ["/"] : [];
        Assert.Equal(Outcome.RolledBack, (await World.EndAsync(started)).Outcome);
    }

    [Fact]
    public async Task SeriesOfBadVersions_IsComparedWithTheLastGoodOne()
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await World.DeployAsync(Routed("good:1"));
        for (var version = 2; version < 8; version++)
        {
            await World.StartAsync(Routed($"good:{version}"));
            await World.PassAsync(10);
        }

        Assert.Equal(Outcome.RolledBack, (await World.DeployAsync(Routed("good:8"))).Outcome);
        Assert.Equal("good:1", World.Images("web"));
    }

    [Fact]
    public async Task RollbackToAVersionThatNoLongerWorks_Fails()
    {
        await UpdateAsync();
        Visitors.Answer = visit => visit.IsNew ? 200 : 500;
        Assert.Equal(Outcome.Failed, (await World.RollBackAsync()).Outcome);
        Assert.Equal(Outcome.Succeeded, (await World.RollBackAsync()).Outcome);
        Assert.Equal("good:2", World.Images("web"));
    }

    [Fact]
    public async Task AttemptedFixOfAFailedRelease_IsComparedWithTheLastGoodOne()
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await UpdateAsync(AddVolume);
        Assert.Equal(Outcome.Failed, (await World.DeployAsync(Web("good:3", AddVolume))).Outcome);
    }

    [Fact]
    public async Task HealthUrlThatWorks_DoesNotSaveASiteWhosePagesFail()
    {
        Visitors.Targets = ["/", "/a", "/b", "/c", "/d", "/up"];
        Visitors.Answer = visit => visit is { IsNew: true, Target: not "/up" } ? 500 : 200;
        Assert.Equal(Outcome.RolledBack, (await UpdateAsync()).Outcome);
    }

    [Fact]
    public async Task ManualCanaryThatFails_FailsTheRelease()
    {
        await World.DeployAsync(Routed("good:1"));
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        var release = await World.DeployAsync(Web("good:2", Label("swarmorleans.update-canary", "50%")));
        Assert.Equal(Outcome.Failed, release.Outcome);
        Assert.Contains("its canary waits for you", release.Reason);
    }

    [Fact]
    public async Task GoodReleaseThatABadOneOvertakes_IsWhatTheRollbackReturnsTo()
    {
        Visitors.Answer = visit => visit.Image == "good:3" ? 500 : 200;
        await World.DeployAsync(Routed("good:1"));
        await World.StartAsync(Routed("good:2"));
        await World.PassAsync(20);

        Assert.Equal(Outcome.RolledBack, (await World.DeployAsync(Routed("good:3"))).Outcome);
        Assert.Equal("good:2", World.Images("web"));
    }

    [Fact]
    public async Task Label_TurnsItOff()
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        var release = await UpdateAsync(spec => spec.Annotations.Labels[RequestVerdicts.Label] = "false");
        Assert.Equal(Outcome.Succeeded, release.Outcome);

        var error = await Assert.ThrowsAsync<UseCaseException>(
            () => UpdateAsync(spec => spec.Annotations.Labels[RequestVerdicts.Label] = "never"));
        Assert.Contains("swarmorleans.judge-requests: must be true or false", error.Message);
    }

    [Fact]
    public async Task DeployedRevert_EndsTheProblem()
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await UpdateAsync();
        Assert.Single(ReleaseProblems.Of(World.View, Stack, World.Time.GetUtcNow()).Symptoms);

        Assert.Null((await World.StartAsync(Routed("good:1"))).Release);
        Assert.Empty(ReleaseProblems.Of(World.View, Stack, World.Time.GetUtcNow()).Symptoms);
    }

    [Theory]
    [InlineData("/", 404, Outcome.RolledBack)]
    [InlineData("/cart", 404, Outcome.Succeeded)]
    [InlineData("/cart", 403, Outcome.Succeeded)]
    [InlineData("/cart", 400, Outcome.RolledBack)]
    [InlineData("/", 401, Outcome.Succeeded)]
    [InlineData("/", 429, Outcome.Succeeded)]
    public async Task RefusalsOfVisitors_CountAsTheyDoForTheTest(string target, int status, Outcome outcome)
    {
        Visitors.AreTestsAnswered = false;
        Visitors.Targets = [target];
        Visitors.Answer = visit => visit.IsNew ? status : 200;
        Assert.Equal(outcome, (await UpdateAsync()).Outcome);
    }

    [Fact]
    public async Task BusyPageThatMostlyFails_BesideTwoThatWork_DelaysTheVerdictBy20Seconds()
    {
        var turn = 0;
        Visitors.Targets = ["/", "/about", .. Enumerable.Repeat("/items/#", 20)];
        Visitors.Answer = visit => visit is { IsNew: true, Target: ['/', 'i', ..] } && ++turn % 5 > 0 ? 500 : 200;

        var release = await UpdateAsync();

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.InRange(SecondsOf(release), 20, 30);
        Assert.Contains("requests have failed", release.Services[0].Warning);
    }

    private static bool IsAmong(string targets, Visit visit) => targets.Split(' ').Contains(visit.Target);
}
