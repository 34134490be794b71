using SwarmOrleans.Contracts;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>A release goes back as a whole (REL-19), also with its backends (REL-20) and soon after (REL-17).</summary>
public sealed class WholeRollbackTests() : VisitedWorldTest(new LastingContainers())
{
    [Fact]
    public async Task FailingSite_TakesTheOtherChanges_AndNamesThoseThatStay()
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await World.DeployAsync(Files("good:1"));

        var release = await World.DeployAsync([.. Files("good:2"), Spec("added", "good:2")]);

        Assert.Equal(Outcome.RolledBack, release.Outcome);
        Assert.StartsWith("shop_web: GET", release.Reason);
        Assert.DoesNotContain("shop_worker", release.Reason);
        Assert.Equal("good:1 good:1 good:2 good:2", Images("web", "worker", "files", "pinned"));
        Assert.Equal("it is new in this release", StaysBecause(release, "added"));
        Assert.StartsWith("it has a writable volume", StaysBecause(release, "files"));
        Assert.Equal("its failure_action is pause", StaysBecause(release, "pinned"));

        static ServiceSpec[] Files(string image)
        {
            var pinned = Spec("pinned", image);
            pinned.Update = new UpdateConfig { Parallelism = 1 };
            return [Routed(image), Spec("worker", image), Spec("files", image).WithData(), pinned];
        }
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task BackendThatBreaksItsFrontEnd_GoesBack(bool isSeen)
    {
        World.Probes.Backends.UnionWith(isSeen ? ["api"] : []);
        Visitors.Answer = _ => World.Images("api") == "good:2" ? 500 : 200;
        await World.DeployAsync(Routed("good:1").After("api"), Spec("api", "good:1"));

        var release = await World.DeployAsync(Routed("good:1").After("api"), Spec("api", "good:2"));

        Assert.Equal(Outcome.RolledBack, release.Outcome);
        Assert.InRange(SecondsOf(release), 20, 45);
        Assert.Equal("good:1", World.Images("api"));
        var next = await World.DeployAsync(Routed("good:1").After("api"), Spec("api", "good:3"));
        Assert.Equal(Outcome.Succeeded, next.Outcome);
    }

    [Fact]
    public async Task AfterAMigration_ABackendGoesBack_IfItsFrontEndIsDown()
    {
        World.Probes.Backends.Add("api");
        Visitors.Answer = _ => World.Images("api") == "good:2" ? 500 : 200;
        await World.DeployAsync(Files("1"));

        var release = await World.DeployAsync(Files("2"));

        Assert.Equal(Outcome.RolledBack, release.Outcome);
        Assert.Equal("good:1 good:2", Images("api", "worker"));

        static ServiceSpec[] Files(string tag) =>
        [
            Migrated($"done:{tag}", "good:1")[0],
            Spec("api", $"good:{tag}").After("migrate", ServiceDependency.Types.Condition.Completed),
            Spec("worker", $"good:{tag}"),
            Routed("good:1").After("api"),
        ];
    }

    [Fact]
    public async Task BrokenFix_ThatOvertakesABrokenBackend_ReturnsToTheLastGoodOne()
    {
        Visitors.Answer = _ => World.Images("api") == "good:1" ? 200 : 500;
        await World.DeployAsync(Routed("good:1").After("api"), Spec("api", "good:1"));
        await World.StartAsync(Routed("good:1").After("api"), Spec("api", "good:2"));
        await World.PassAsync(18);

        var release = await World.DeployAsync(Routed("good:1").After("api"), Spec("api", "good:3"));

        Assert.Equal((Outcome.RolledBack, "good:1"), (release.Outcome, World.Images("api")));
    }

    [Fact]
    public async Task RollbackThatDoesNotMendTheSite_LeavesTheReleaseFailed()
    {
        await World.DeployAsync(Routed("good:1"), Spec("api", "good:1"));
        var started = await World.StartAsync(Routed("good:1"), Spec("api", "good:2"));
        Visitors.Answer = _ => 500;

        var release = await World.EndAsync(started);

        Assert.Equal((Outcome.Failed, "good:1"), (release.Outcome, World.Images("api")));
        Assert.EndsWith("it still fails after the rollback", release.Reason);
    }

    [Fact]
    public async Task RestartOfAnotherService_PausesTheWatchForAMinute()
    {
        await World.DeployAsync(Routed("good:1"), Spec("worker", "good:1"));
        await World.UpdateAsync("worker", spec => spec.Task.ForceUpdate++);
        Visitors.Answer = _ => 500;
        await World.PassAsync(60);
        Assert.Equal(Outcome.Succeeded, World.History[^1].Outcome);
        await World.PassAsync(60);
        Assert.Equal(Outcome.Failed, World.History[^1].Outcome);
    }

    [Fact]
    public async Task BackendWithAVolume_Gets20Seconds_AndStays()
    {
        World.Probes.Backends.Add("api");
        Visitors.Answer = _ => World.Images("api") == "good:1" ? 200 : 500;
        await World.DeployAsync(Files("good:1"));

        var release = await World.DeployAsync(Files("good:2"));

        Assert.Equal(Outcome.Failed, release.Outcome);
        Assert.InRange(SecondsOf(release), 20, 40);
        Assert.Contains("no changed service may go back; deploy a fix, or run", release.Reason);
        Assert.Equal(Outcome.Failed, (await World.DeployAsync(Files("good:3"))).Outcome);
        Assert.Equal(Outcome.Succeeded, (await World.RollBackAsync()).Outcome);

        static ServiceSpec[] Files(string image) => [Routed("good:1").After("api"), Spec("api", image).WithData()];
    }

    [Theory]
    [InlineData(true, false, 1)]
    [InlineData(true, true, 0)]
    [InlineData(false, false, 0)]
    public async Task Backend_StartsFirst_IfItAnswersRequests_AndSharesNothing(bool isSeen, bool hasData, int fewest)
    {
        World.Probes.Backends.UnionWith(isSeen ? ["api"] : []);
        await World.DeployAsync(Files("good:1"));
        await World.StartAsync(Files("good:2"));
        var serving = new List<int>();
        while (World.History[^1].Outcome == Outcome.Running)
        {
            await World.PassAsync(1);
            serving.Add(World.Serving("api").Count);
        }

        Assert.Equal(fewest, serving.Min());
        Assert.Equal(isSeen, World.Serving("api")[0].Readiness is { IsOfBackend: true, AnyPort: false });

        ServiceSpec[] Files(string image) =>
            [Routed("good:1").After("api"), hasData ? Spec("api", image).WithData() : Spec("api", image)];
    }

    [Fact]
    public async Task AfterAMigration_NoOldWorkerStartsAgain()
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await World.DeployAsync([.. Migrated("done:1", "good:1"), Spec("worker", "good:1")]);

        var release = await World.DeployAsync([.. Migrated("done:2", "good:2"), Spec("worker", "good:2")]);

        Assert.Equal("good:1 good:2", Images("web", "worker"));
        Assert.Equal(["good:1", "good:2"], World.Containers!.StartsOf("web"));
        Assert.StartsWith("shop_migrate has run", StaysBecause(release, "worker"));
    }

    [Fact]
    public async Task VersionThatCrashes_IsNotReplacedByOneThatFailsTheTest()
    {
        await World.DeployAsync(Migrated("done:1", "good:1"));
        var started = await World.StartAsync(Migrated("done:2", "crash4:2"));
        Visitors.Answer = visit => visit.IsNew ? 200 : 500;

        var release = await World.EndAsync(started);

        Assert.Equal(Outcome.Failed, release.Outcome);
        Assert.Equal("crash4:2", World.Service("web").Spec.Task.Container.Image);
        Assert.StartsWith("the version before it no longer works: GET", StaysBecause(release, "web"));
    }

    [Theory]
    [InlineData(200, "good:1")]
    [InlineData(500, "good:2")]
    public async Task SiteThatWorks_GoesBackOnlyToAVersionThatPassesTheTest(int oldStatus, string image)
    {
        Visitors.Host = _ => "admin.internal";
        await World.DeployAsync(Routed("good:1"), Admin("good:1"));
        var started = await World.StartAsync(Routed("good9:2"), Admin("good:2"));
        await World.PassAsync(8);
        Visitors.Answer = visit => visit.Image switch { "good:1" => oldStatus, "good:2" => 200, _ => 500 };

        var release = await World.EndAsync(started);
        await World.PassAsync(5);

        Assert.Equal(image, World.Images("admin"));
        Assert.Equal(oldStatus == 200, StaysBecause(release, "admin").Length == 0);
        Assert.All(Visitors.Log, entry => Assert.Equal(200, entry.Answer));

        static ServiceSpec Admin(string image)
        {
            var spec = Spec("admin", image);
            spec.Annotations.Labels["swarmorleans.route"] = "admin.internal:80";
            return spec;
        }
    }

    [Fact]
    public async Task RouteThatBreaksTheHomePage_GoesBack()
    {
        await World.DeployAsync(Routed("good:1"));
        var started = await World.StartAsync(Web("good:1", Label("swarmorleans.route", "shop.internal:80,sticky")));
        Visitors.Answer = _ => World.Service("web").Spec.Routes[0].Sticky ? 404 : 200;

        Assert.Equal(Outcome.RolledBack, (await World.EndAsync(started)).Outcome);
        Assert.False(World.Service("web").Spec.Routes[0].Sticky);
    }

    [Theory]
    [InlineData(15, false, Outcome.RolledBack, "good:1")]
    [InlineData(34, false, Outcome.RolledBack, "good:1")]
    [InlineData(15, true, Outcome.Failed, "good:2")]
    [InlineData(100, false, Outcome.Failed, "good:2")]
    [InlineData(400, false, Outcome.Succeeded, "good:2")]
    public async Task PagesThatDieAfterTheSuccess_FailTheRelease(int age, bool hasData, Outcome outcome, string image)
    {
        Visitors.Targets = [];
        Visitors.Answer = visit => visit.IsNew && visit.Age > age ? 500 : 200;
        await World.DeployAsync(Files("good:1"));
        Assert.Equal(Outcome.Succeeded, (await World.DeployAsync(Files("good:2"))).Outcome);

        await World.PassAsync(450);

        Assert.Equal(outcome, World.History[^1].Outcome);
        Assert.Equal($"{image} {image}", Images("web", "worker"));
        Assert.Equal(outcome != Outcome.Succeeded, World.HasFailedRelease());

        ServiceSpec[] Files(string image) =>
            [Routed(image), Spec("worker", image), hasData ? Spec("db", "good:1").WithData() : Spec("db", "good:1")];
    }

    [Fact]
    public async Task RollbackAfterTheSuccess_KeepsAChangeMadeByHand()
    {
        await World.DeployAsync(Routed("good:1"), Spec("worker", "good:1").After("web"));
        await World.DeployAsync(Routed("crash14:2"), Spec("worker", "good:2").After("web"));
        await World.UpdateAsync("worker", spec => spec.Task.Container.Image = "good:3");

        await World.PassAsync(120);

        Assert.Equal("good:1 good:3", Images("web", "worker"));
        Assert.StartsWith("another command has changed it", StaysBecause(World.History[^1], "worker"));
    }

    [Fact]
    public async Task SecondCrashWithin30Seconds_RollsBack()
    {
        await World.DeployAsync(Routed("good:1"));
        Assert.Equal(Outcome.Succeeded, (await World.DeployAsync(Routed("crash14:2"))).Outcome);

        await World.PassAsync(60);

        Assert.Equal(Outcome.RolledBack, World.History[^1].Outcome);
        Assert.Equal("good:1", World.Images("web"));
    }

    [Fact]
    public async Task DatabaseThatIsStoppedAfterTheSuccess_FailsNoRelease()
    {
        Visitors.Answer = _ => World.Serving("db").Count > 0 ? 200 : 500;
        await World.DeployAsync(Routed("good:1"), Spec("db", "good:1").WithData());
        await World.StopAsync("db");
        await World.PassAsync(200);
        Assert.Equal(Outcome.Succeeded, World.History[^1].Outcome);
    }

    private static string StaysBecause(Release release, string service) =>
        release.Services.Single(entry => entry.Name == $"{Stack}_{service}").StaysBecause;

    private string Images(params string[] services) => string.Join(' ', services.Select(World.Images));
}
