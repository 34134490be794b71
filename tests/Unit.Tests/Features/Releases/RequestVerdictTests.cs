using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using FailureAction = SwarmOrleans.Contracts.UpdateConfig.Types.FailureAction;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>Releases whose containers run, and whose visitors may get errors (REL-14).</summary>
public sealed class RequestVerdictTests
{
    private readonly ReleaseWorld _world = new();
    private readonly Visitors _visitors;

    public RequestVerdictTests() => _visitors = new Visitors(_world);

    [Theory]
    [InlineData(500, 3, 20, "have failed")]
    [InlineData(Visitors.Closes, 3, 20, "have failed")]
    [InlineData(Visitors.Truncates, 3, 20, "have failed")]
    [InlineData(503, 3, 300, "have failed")]
    [InlineData(Visitors.Hangs, 3, 300, "have stayed unanswered")]
    [InlineData(Visitors.Hangs, 3600, 300, "have stayed unanswered")]
    public async Task BadVersion_IsRolledBack_AndIsNoRollbackTarget(int answer, int timeout, int seconds, string reason)
    {
        _visitors.TimeoutSeconds = timeout;
        _visitors.Answer = visit => visit.Image == "good:2" ? answer : 200;

        var release = await UpdateAsync();

        Assert.Equal(Outcome.RolledBack, release.Outcome);
        Assert.EndsWith($"requests to its new tasks {reason}", release.Reason);
        Assert.InRange(SecondsOf(release), seconds, seconds + 25);
        Assert.Equal("good:1", _world.Images("web"));
        Assert.Equal(Outcome.Succeeded, (await _world.DeployAsync(Routed("good:3"))).Outcome);
        Assert.Equal(1UL, (await _world.RollBackAsync()).RollbackTo);
    }

    [Theory]
    [InlineData(500, 15, false)]
    [InlineData(Visitors.Closes, 15, false)]
    [InlineData(503, 200, false)]
    [InlineData(Visitors.Hangs, 200, false)]
    [InlineData(500, 200, true)]
    public async Task VersionThatRecovers_Succeeds(int answer, int seconds, bool hasVolume)
    {
        _visitors.Answer = visit => visit.IsNew && visit.Age < seconds ? answer : 200;

        var release = await UpdateAsync(hasVolume ? AddVolume : null);

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.Empty(release.Services[0].UntestedReason + release.Services[0].Warning);
    }

    [Theory]
    [InlineData(500, Outcome.RolledBack)]
    [InlineData(200, Outcome.Succeeded)]
    public async Task VersionUnderANewHostName_IsJudged(int answer, Outcome outcome)
    {
        _visitors.Host = visit => visit.IsNew ? "new.internal" : "shop.internal";
        _visitors.Answer = visit => visit.IsNew ? answer : 200;
        Assert.Equal(outcome, (await UpdateAsync()).Outcome);
    }

    [Theory]
    [InlineData(502, Outcome.Failed)]
    [InlineData(200, Outcome.Succeeded)]
    public async Task RenamedService_IsJudged_AndSoIsAnAttemptedFix(int answer, Outcome outcome)
    {
        await _world.DeployAsync(Web("good:1", spec => spec.Annotations.Name = "shop_former"));
        _visitors.Answer = visit => visit.Image == "good:4" ? 200 : answer;

        Assert.Equal(outcome, (await _world.DeployAsync(Routed("good:2"))).Outcome);
        Assert.Equal(answer == 200, (await _world.DeployAsync(Routed("good:3"))).Outcome == Outcome.Succeeded);
        Assert.Equal(Outcome.Succeeded, (await _world.DeployAsync(Routed("good:4"))).Outcome);
    }

    [Fact]
    public async Task LastGoodTask_Stays_ThoughTheFirstErrorsAreReportedLate()
    {
        _visitors.Answer = visit => visit.IsNew ? 502 : 200;
        await _world.DeployAsync(Routed("good:1", 2));
        _visitors.IsProxyReachable = false;
        var started = await _world.StartAsync(Routed("good:2", 2));
        await _world.PassAsync(5);
        _visitors.IsProxyReachable = true;
        await _world.PassAsync(10);

        Assert.Single(_world.Serving("web"), task => task.Spec.Container.Image == "good:1");
        Assert.Equal(Outcome.RolledBack, (await _world.EndAsync(started)).Outcome);
    }

    [Fact]
    public async Task AddedHostThatFails_FailsNoRelease_WhileTheFirstOneWorks()
    {
        _visitors.Targets = ["/", .. Enumerable.Repeat("/?added", 20)];
        _visitors.Host = visit => visit is { IsNew: true, Target: "/?added" } ? "new.internal" : "shop.internal";
        _visitors.Answer = visit => _visitors.Host(visit) == "new.internal" ? 500 : 200;
        Assert.Equal(Outcome.Succeeded, (await UpdateAsync()).Outcome);
    }

    [Fact]
    public async Task VersionThatBreaksWhileItIsMonitored_IsRolledBack()
    {
        _visitors.Answer = visit => visit is { IsNew: true, Age: > 15 } ? 500 : 200;
        Assert.Equal(Outcome.RolledBack, (await UpdateAsync()).Outcome);
    }

    [Fact]
    public async Task TaskWithAVolume_KeepsRunning_AndFailsReleasesUntilItRecovers()
    {
        _visitors.Answer = visit => visit.IsNew ? 500 : 200;
        var release = await UpdateAsync(AddVolume);
        var task = Assert.Single(_world.Serving("web"));
        Assert.Equal(Outcome.Failed, release.Outcome);
        Assert.Contains("may be upgrading its data", release.Reason);
        Assert.Equal(Outcome.Failed, (await _world.DeployAsync(Web("good:2", AddVolume))).Outcome);

        _visitors.Answer = _ => 200;
        Assert.Equal(Outcome.Succeeded, (await _world.DeployAsync(Web("good:2", AddVolume))).Outcome);
        Assert.Equal(task.Id, Assert.Single(_world.Serving("web")).Id);
    }

    [Theory]
    [InlineData(FailureAction.Pause)]
    [InlineData(FailureAction.Continue)]
    public async Task OtherFailureAction_KeepsTheVersion_AndARepetitionFailsToo(FailureAction action)
    {
        _visitors.Answer = visit => visit.IsNew ? 500 : 200;
        Assert.Equal(Outcome.Failed, (await UpdateAsync(SetAction)).Outcome);
        Assert.Equal("good:2", _world.Images("web"));
        Assert.True(_world.View.Find<ServiceProgress>(_world.Service("web").Id)!.Revisions[^1].IsUnfinished);

        _visitors.Targets = [];
        Assert.Equal(Outcome.Failed, (await _world.DeployAsync(Web("good:2", SetAction))).Outcome);
        Assert.Equal(Outcome.Succeeded, (await _world.RollBackAsync()).Outcome);
        Assert.Equal("good:1", _world.Images("web"));

        void SetAction(ServiceSpec spec) =>
            spec.Update = new UpdateConfig { FailureAction = action, Monitor = new Duration { Seconds = 1 } };
    }

    [Fact]
    public async Task FailingTasks_HoldTheRollout_AlsoAfterScaling()
    {
        _visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await _world.DeployAsync(Routed("good:1", 7));
        var started = await _world.StartAsync(Routed("good:2", 7));
        await _world.PassAsync(18);
        Assert.InRange(_world.Serving("web").Count(task => task.Spec.Container.Image == "good:1"), 5, 6);

        await _world.UpdateAsync("web", spec => spec.Replicated.Replicas = 8);
        Assert.Equal(Outcome.RolledBack, (await _world.EndAsync(started)).Outcome);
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
        _visitors.Targets = [good, .. Enumerable.Repeat(bad, 50)];
        _visitors.Answer = visit => (visit.Target == good, visit.IsNew) switch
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
    public async Task FilesAndAHealthUrl_DoNotSaveADeadSite(string failing, string working)
    {
        _visitors.Targets = $"{failing} {working}".Split(' ');
        _visitors.Answer = visit => visit.IsNew && IsAmong(failing, visit) ? 500 : 200;
        Assert.Equal(Outcome.RolledBack, (await UpdateAsync()).Outcome);
    }

    [Fact]
    public async Task FileThatIsFetchedLate_DoesNotEndTheWaitForATaskWithAVolume()
    {
        _visitors.Targets = ["/", "/up.txt"];
        _visitors.Answer = visit => visit is { IsNew: true, Target: "/" } ? 500 : 200;
        await _world.DeployAsync(Web("good:1", AddVolume));
        _visitors.Targets = ["/"];
        var started = await _world.StartAsync(Web("good:2", AddVolume));
        await _world.PassAsync(120);
        _visitors.Targets = ["/up.txt"];
        Assert.Equal(Outcome.Failed, (await _world.EndAsync(started)).Outcome);
    }

    [Theory]
    [InlineData("/logo.png", "/ /site.css")]
    [InlineData("/export", "/ /site.css")]
    [InlineData("/", "/cart /about")]
    public async Task OneBadPathBesideWorkingPages_IsOnlyAWarning(string failing, string working)
    {
        _visitors.Targets = $"{failing} {working}".Split(' ');
        _visitors.Answer = visit => visit.IsNew && IsAmong(failing, visit) ? 500 : 200;

        var release = await UpdateAsync();

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.NotEmpty(release.Services[0].Warning);
    }

    [Fact]
    public async Task Scanner_DoesNotHideABadVersion()
    {
        _visitors.Targets = ["/", .. Enumerable.Repeat("/wp-#.php", 300)];
        _visitors.Answer = visit => visit switch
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
        _visitors.TimeoutSeconds = timeout;
        _visitors.Answer = visit => visit.IsNew ? after : before;
        Assert.Equal(expected, (await UpdateAsync()).Outcome);
    }

    [Fact]
    public async Task SiteThatWasAlreadyFailing_GetsItsRelease_WithAWarning()
    {
        await _world.DeployAsync(Routed("good:1"));
        _visitors.Answer = _ => 500;
        _visitors.Targets = ["/", "/cart"];
        await _world.PassAsync(10);
        var started = await _world.StartAsync(Routed("good:2"));
        await _world.PassAsync(5);
        _visitors.Targets = ["/item/#"];

        var release = await _world.EndAsync(started);

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.Equal("the version before it was failing too", release.Services[0].UntestedReason);
        Assert.Contains("requests have failed", release.Services[0].Warning);
    }

    [Theory]
    [InlineData(true, 0UL)]
    [InlineData(false, 0UL)]
    [InlineData(true, 1UL)]
    public async Task DependencyThatGoesDown_FailsNoRelease(bool isDeclared, ulong replicas)
    {
        _visitors.Answer = _ => _world.Serving("db").Count > 0 ? 200 : 500;
        await _world.DeployAsync(Web("good:1", Declare), Spec("db", "good"));
        var started = await _world.StartAsync(Web("good:2", Declare), Spec("db", "good"));
        await _world.PassAsync(6);
        await _world.UpdateAsync("db", spec =>
        {
            spec.Replicated.Replicas = replicas;
            spec.Task.Container.Image = "deaf";
        });

        var release = await _world.EndAsync(started);

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.Equal("shop_db is down", release.Services[0].UntestedReason);

        void Declare(ServiceSpec spec) =>
            spec.DependsOn.AddRange(isDeclared ? [new ServiceDependency { Service = "shop_db" }] : []);
    }

    [Fact]
    public async Task ServiceThatWasDownAllAlong_ExcusesNothing()
    {
        _visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await _world.DeployAsync(Routed("good:1"), Spec("tool", "good", 0));
        Assert.Equal(Outcome.RolledBack, (await _world.DeployAsync(Routed("good:2"), Spec("tool", "good", 0))).Outcome);
    }

    [Fact]
    public async Task OutageAfterOnlyTheNewTasksHaveFailed_ExcusesNothing()
    {
        _visitors.Answer = visit => visit.IsNew || _world.Serving("db").Count == 0 ? 503 : 200;
        await _world.DeployAsync(Routed("good:1", 4), Spec("db", "good"));
        var started = await _world.StartAsync(Routed("good:2", 4), Spec("db", "good"));
        await _world.PassAsync(30);
        await _world.UpdateAsync("db", spec => spec.Replicated.Replicas = 0);
        Assert.Equal(Outcome.RolledBack, (await _world.EndAsync(started)).Outcome);
    }

    [Theory]
    [InlineData(500, true, Outcome.RolledBack)]
    [InlineData(200, true, Outcome.Succeeded)]
    [InlineData(200, false, Outcome.Succeeded)]
    public async Task OutageOfBothVersions_ExcusesOnlyWhileItLasts(int status, bool isInSwarm, Outcome expected)
    {
        await _world.DeployAsync(Routed("good:1", 2), Spec("db", "good"));
        var started = await _world.StartAsync(Routed("good:2", 2), Spec("db", "good"));
        await _world.PassAsync(1);
        _visitors.Answer = _ => 500;
        if (isInSwarm)
        {
            // The managers notice it late, as they do a dead machine.
            await _world.PassAsync(35);
            await _world.UpdateAsync("db", spec => spec.Task.Container.Image = "deaf");
            await _world.PassAsync(60);
            await _world.UpdateAsync("db", spec => spec.Task.Container.Image = "good:2");
            await _world.PassAsync(10);
            _visitors.Answer = visit => visit.IsNew ? status : 200;
        }

        Assert.Equal(expected, (await _world.EndAsync(started)).Outcome);
    }

    [Fact]
    public async Task TooFewRequests_LeaveItUntested_AndTheNextIsComparedWithTheOneBefore()
    {
        await _world.DeployAsync(Routed("good:1"));
        _visitors.Targets = [];
        var release = await _world.DeployAsync(Routed("good:2"));
        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.Contains("0 of the 10 requests", release.Services[0].UntestedReason);
        Assert.InRange(SecondsOf(release), 30, 36);

        var started = await _world.StartAsync(Routed("good:3"));
        await _world.PassAsync(10);
        _visitors.Targets = ["/"];
        _visitors.Answer = visit => visit.Image == "good:3" ? 500 : 200;
        Assert.Equal(Outcome.RolledBack, (await _world.EndAsync(started)).Outcome);
    }

    [Theory]
    [InlineData(9, Outcome.Succeeded)]
    [InlineData(10, Outcome.RolledBack)]
    public async Task TenRequests_AreEnough(int count, Outcome expected)
    {
        await _world.DeployAsync(Routed("good:1"));
        _visitors.Targets = [];
        var started = await _world.StartAsync(Routed("good:2"));
        await _world.PassAsync(10);
        _visitors.Answer = _ => 500;
        _visitors.Targets = ["/"];
        await _world.PassAsync(count);
        _visitors.Targets = [];
        Assert.Equal(expected, (await _world.EndAsync(started)).Outcome);
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(15, false)]
    public async Task LostProxy_DoesNotLetABadVersionPass(int seconds, bool keepsVisitors)
    {
        _visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await _world.DeployAsync(Routed("good:1"));
        var started = await _world.StartAsync(Routed("good:2"));
        await _world.PassAsync(seconds);
        _visitors.IsProxyReachable = false;
        await _world.PassAsync(40);
        _visitors.LoseProxy();
        _visitors.IsProxyReachable = true;
        _visitors.Targets = keepsVisitors ? ["/"] : [];
        Assert.Equal(Outcome.RolledBack, (await _world.EndAsync(started)).Outcome);
    }

    [Fact]
    public async Task SeriesOfBadVersions_IsComparedWithTheLastGoodOne()
    {
        _visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await _world.DeployAsync(Routed("good:1"));
        for (var version = 2; version < 8; version++)
        {
            await _world.StartAsync(Routed($"good:{version}"));
            await _world.PassAsync(10);
        }

        Assert.Equal(Outcome.RolledBack, (await _world.DeployAsync(Routed("good:8"))).Outcome);
        Assert.Equal("good:1", _world.Images("web"));
    }

    [Fact]
    public async Task RollbackToAVersionThatNoLongerWorks_Fails()
    {
        await UpdateAsync();
        _visitors.Answer = visit => visit.IsNew ? 200 : 500;
        Assert.Equal(Outcome.Failed, (await _world.RollBackAsync()).Outcome);
        Assert.Equal(Outcome.Succeeded, (await _world.RollBackAsync()).Outcome);
        Assert.Equal("good:2", _world.Images("web"));
    }

    [Fact]
    public async Task FirstReleaseThatFails_AndPagesThatAreGone_AreWarnedOf()
    {
        _visitors.Answer = _ => 500;
        Assert.Contains("requests have failed", (await _world.DeployAsync(Routed("good:0"))).Services[0].Warning);

        _visitors.Answer = visit => visit.IsNew ? 404 : 200;
        Assert.Contains("got a 4xx status", (await UpdateAsync()).Services[0].Warning);
    }

    [Fact]
    public async Task AttemptedFixOfAFailedRelease_IsComparedWithTheLastGoodOne()
    {
        _visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await UpdateAsync(AddVolume);
        Assert.Equal(Outcome.Failed, (await _world.DeployAsync(Web("good:3", AddVolume))).Outcome);
    }

    [Fact]
    public async Task HealthUrlThatWorks_DoesNotSaveASiteWhosePagesFail()
    {
        _visitors.Targets = ["/", "/a", "/b", "/c", "/d", "/up"];
        _visitors.Answer = visit => visit is { IsNew: true, Target: not "/up" } ? 500 : 200;
        Assert.Equal(Outcome.RolledBack, (await UpdateAsync()).Outcome);
    }

    [Theory]
    [InlineData(502, "^check shop_web: .*fail")]
    [InlineData(200, "^$")]
    public async Task BackendThatBreaksTheSite_IsWarnedOf(int status, string warning)
    {
        _visitors.Answer = _ => _world.Images("api") == "good:2" ? status : 200;
        await _world.DeployAsync(Routed("good:1"), Spec("api", "good:1"));
        var release = await _world.DeployAsync(Routed("good:1"), Spec("api", "good:2"));
        Assert.Matches(warning, Assert.Single(release.Services).Warning);
    }

    [Theory]
    [InlineData("good:1", "swarmorleans.route", "shop.internal:80,sticky", 404, "got a 4xx status")]
    [InlineData("good:2", "swarmorleans.update-canary", "50%", 500, "requests have failed")]
    public async Task RouteOrManualCanary_IsWarnedOf(string image, string label, string value, int status, string text)
    {
        await _world.DeployAsync(Routed("good:1"));
        _visitors.Answer = visit => visit.Image == image ? status : 200;

        // A slow report makes the first errors seem older than the release.
        await _world.PassAsync(3);
        var release = await _world.DeployAsync(Web(image, spec => spec.Annotations.Labels[label] = value));
        Assert.Contains(text, release.Services[0].Warning);
    }

    [Fact]
    public async Task Label_TurnsItOff()
    {
        _visitors.Answer = visit => visit.IsNew ? 500 : 200;
        var release = await UpdateAsync(spec => spec.Annotations.Labels[RequestVerdicts.Label] = "false");
        Assert.Equal(Outcome.Succeeded, release.Outcome);

        var error = await Assert.ThrowsAsync<UseCaseException>(
            () => UpdateAsync(spec => spec.Annotations.Labels[RequestVerdicts.Label] = "never"));
        Assert.Contains("swarmorleans.judge-requests: must be true or false", error.Message);
    }

    [Fact]
    public async Task OlderManager_LeavesTheWarningToTheClient()
    {
        Assert.True((await _world.DeployAsync(Routed("good:0"))).JudgesRequests);
        var node = _world.View.Find<Node>("a")!.Clone();
        node.Description.Capabilities.Remove(NodeCapabilities.RequestVerdicts.Name);
        _world.Commit(new StoreTransaction().Update(node));

        Assert.False((await UpdateAsync()).JudgesRequests);
        Assert.Null(_world.Service("web").RequestVerdict);
    }

    [Fact]
    public async Task DeployedRevert_EndsTheProblem()
    {
        _visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await UpdateAsync();
        Assert.Single(ReleaseProblems.Of(_world.View, Stack, _world.Time.GetUtcNow()).Symptoms);

        Assert.Null((await _world.StartAsync(Routed("good:1"))).Release);
        Assert.Empty(ReleaseProblems.Of(_world.View, Stack, _world.Time.GetUtcNow()).Symptoms);
    }

    private static bool IsAmong(string targets, Visit visit) => targets.Split(' ').Contains(visit.Target);

    private static long SecondsOf(Release release) => (release.EndedAt - release.StartedAt).Seconds;

    private static void AddVolume(ServiceSpec spec) =>
        spec.Task.Container.Mounts.Add(new Mount { Type = Mount.Types.Type.Volume, Source = "data", Target = "/data" });

    private static ServiceSpec Web(string image, Action<ServiceSpec>? change)
    {
        var spec = Routed(image);
        change?.Invoke(spec);
        return spec;
    }

    private async Task<Release> UpdateAsync(Action<ServiceSpec>? change = null)
    {
        await _world.DeployAsync(Web("good:1", change));
        return await _world.DeployAsync(Web("good:2", change));
    }
}
