using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Orchestration.Objects;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>The swarm tests each new task, and then the whole project (REL-18).</summary>
public sealed class PageTestTests : VisitedWorldTest
{
    public PageTestTests() => Visitors.Targets = [];

    [Theory]
    [InlineData(200, 500, 20)]
    [InlineData(200, 400, 20)]
    [InlineData(200, 403, 20)]
    [InlineData(302, 404, 20)]
    [InlineData(200, Visitors.Loops, 20)]
    [InlineData(200, Visitors.Hangs, 295)]
    [InlineData(200, 503, 295)]
    [InlineData(404, 500, 20)]
    [InlineData(401, Visitors.Loops, 20)]
    [InlineData(404, Visitors.Closes, 295)]
    public async Task WorseTask_GetsNoVisitor_AndIsRolledBack(int before, int after, int seconds)
    {
        Visitors.Targets = ["/"];
        Visitors.Answer = visit => visit.IsNew ? after : before;
        await World.DeployAsync(Routed("good:1", 2));
        var tasks = World.Serving("web").ConvertAll(task => task.Id);

        var release = await World.DeployAsync(Routed("good:2", 2));

        Assert.Equal(Outcome.RolledBack, release.Outcome);
        Assert.InRange(SecondsOf(release), seconds, seconds + 12);
        Assert.Matches(
            $"GET https://shop.internal/ gets .*, and got status {before} before .*swarmorleans.test-page",
            release.Reason);
        Assert.DoesNotContain(Visitors.Log, entry => entry.Visit.IsNew);
        Assert.Equivalent(tasks, World.Serving("web").ConvertAll(task => task.Id));
    }

    [Theory]
    [InlineData(200, 200, "^$")]
    [InlineData(200, 401, "^$")]
    [InlineData(200, 429, "^$")]
    [InlineData(404, 400, "^$")]
    [InlineData(403, 404, "^$")]
    [InlineData(200, Visitors.Maintenance, "the site is in maintenance")]
    public async Task TaskThatIsNoWorse_SucceedsFiveSecondsAfterItsSwitch(int before, int after, string warning)
    {
        Visitors.Answer = visit => visit.IsNew ? after : before;

        var release = await UpdateAsync();

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.InRange(SecondsOf(release), 5, 12);
        Assert.Matches(warning, release.Services[0].Warning);
    }

    [Fact]
    public async Task MonitorOfTheFile_DelaysTheVerdict()
    {
        var release = await UpdateAsync(spec => spec.Update = new() { Monitor = new Duration { Seconds = 60 } });
        Assert.InRange(SecondsOf(release), 60, 70);
    }

    [Fact]
    public async Task EveryReplica_IsTestedBeforeItsFirstVisitor()
    {
        var waiting = new HashSet<string>();
        await World.DeployAsync(Routed("good:1", 3));
        var started = await World.StartAsync(Routed("good:2", 3));
        while (World.History[^1].Outcome == Outcome.Running)
        {
            foreach (var task in World.View.All<SwarmTask>().Where(task => task.AwaitsTest))
            {
                waiting.Add(task.Id);
                Assert.NotEqual(ProxyBackend.Types.Role.Ordinary, ProxyItems.Of(World.View, task)?.Backend.Role);
            }

            await World.PassAsync(1);
        }

        Assert.Equal(Outcome.Succeeded, (await World.EndAsync(started)).Outcome);
        Assert.Equivalent(World.Serving("web").ConvertAll(task => task.Id), waiting);
    }

    [Theory]
    [InlineData(500, 20)]
    [InlineData(Visitors.Hangs, 300)]
    public async Task FirstRelease_ThatFails_KeepsServing_AndIsTestedAgain(int answer, int seconds)
    {
        Visitors.Targets = ["/"];
        Visitors.Answer = _ => answer;

        var release = await World.DeployAsync(Routed("good:1"));

        Assert.Equal(Outcome.Failed, release.Outcome);
        Assert.InRange(SecondsOf(release), seconds, seconds + 10);
        Assert.EndsWith("because it has no previous version; deploy a fix", release.Reason);
        Assert.NotEmpty(Visitors.Log);
        Assert.Equal(Outcome.Failed, (await World.DeployAsync(Routed("good:1"))).Outcome);
        Visitors.Answer = _ => 404;
        Assert.Equal(Outcome.Succeeded, (await World.DeployAsync(Routed("good:1"))).Outcome);
    }

    [Fact]
    public async Task FixOfAFailedFirstRelease_MustWork()
    {
        Visitors.Answer = visit => visit.Image == "good:3" ? 200 : 500;
        await World.DeployAsync(Routed("good:1"));
        Assert.Equal(Outcome.Failed, (await World.DeployAsync(Routed("good:2"))).Outcome);
        Assert.Equal(Outcome.Succeeded, (await World.DeployAsync(Routed("good:3"))).Outcome);
    }

    [Theory]
    [InlineData("a.internal:80 a.internal/api:80", null, "https://a.internal/ https://a.internal/api")]
    [InlineData("a.internal:80 a.internal/api:80", "/api/v?a=1", "https://a.internal/ https://a.internal/api/v?a=1")]
    [InlineData("*.a.internal:80,plain-http", null, "http://swarmorleans-test.a.internal/")]
    [InlineData("*.a.internal:80,plain-http", "demo.a.internal/home", "http://demo.a.internal/home")]
    public async Task Label_ChoosesThePage_AndAHealthUrlDoesNot(string routes, string? page, string urls)
    {
        var spec = Web("good:1", Label("swarmorleans.route", routes));
        spec.Annotations.Labels["swarmorleans.ready"] = "80/health";
        if (page is not null)
        {
            spec.Annotations.Labels[RequestVerdicts.PageLabel] = page;
        }

        await World.DeployAsync(spec);

        Assert.Equal(urls, string.Join(' ', World.Probes.Log.Select(entry => entry.Url).Distinct().Order()));
    }

    [Theory]
    [InlineData("", "must be one or more of /PATH")]
    [InlineData("status", "must be one or more of /PATH")]
    [InlineData("https://shop.internal/", "must be one or more of /PATH")]
    [InlineData("/caf\u00e9", "must be one or more of /PATH")]
    [InlineData("other.internal/", "no route of the service leads to other.internal/")]
    public async Task BadLabel_IsRefused(string page, string message)
    {
        var spec = Web("good:1", Label(RequestVerdicts.PageLabel, page));
        Assert.Contains(message, (await Assert.ThrowsAsync<UseCaseException>(() => World.StartAsync(spec))).Message);
    }

    [Fact]
    public async Task SingleErrorOfTheOldVersion_DoesNotExcuseTheNewOne()
    {
        await World.DeployAsync(Routed("good:1"));
        var requests = 0;
        Visitors.Answer = visit => visit.IsNew || ++requests == 1 ? 500 : 200;
        Assert.Equal(Outcome.RolledBack, (await World.DeployAsync(Routed("good:2"))).Outcome);
    }

    [Fact]
    public async Task OutageThatTheReleaseEnds_DoesNotExcuseTheNewVersion()
    {
        Visitors.Answer = visit => visit.IsNew || World.Serving("db").Count == 0 ? 500 : 200;
        await World.DeployAsync(Routed("good:1").After("db"), Spec("db", "good"));
        await World.StopAsync("db");
        await World.PassAsync(5);

        var release = await World.EndAsync(await World.UpAsync(Routed("good:2").After("db"), Spec("db", "good")));

        Assert.Equal(Outcome.RolledBack, release.Outcome);
    }

    [Fact]
    public async Task PageThatReplacesABrokenOne_MustWork()
    {
        Visitors.Answer = visit => visit.IsNew ? 400 : 200;
        await UpdateAsync(AddVolume);

        var release = await World.DeployAsync(Web("good:2", Label(RequestVerdicts.PageLabel, "/products")).WithData());

        Assert.Contains("GET https://shop.internal/products gets status 400 (the label", release.Reason);
    }

    [Fact]
    public async Task RenamedHost_IsComparedWithTheOldOne()
    {
        Visitors.Answer = visit => visit.IsNew ? 400 : 200;
        await World.DeployAsync(Routed("good:1"));
        var release = await World.DeployAsync(Web("good:2", Label("swarmorleans.route", "new.internal:80")));
        Assert.Contains("GET https://new.internal/ gets status 400, and got status 200", release.Reason);
    }

    [Fact]
    public async Task BadRelease_FailsInMaintenanceToo()
    {
        Visitors.Answer = visit => visit.IsNew ? 500 : 200;
        await World.DeployAsync(Routed("good:1"));
        await new MaintenanceSwitch(World.Store, World.Time)
            .SetAsync(new() { Stack = Stack, IsOn = true }, TestContext.Current.CancellationToken);
        Assert.Equal(Outcome.RolledBack, (await World.DeployAsync(Routed("good:2"))).Outcome);
    }

    [Fact]
    public async Task MigrationThatBreaksAnUnchangedSite_FailsTheRelease()
    {
        await World.DeployAsync(Migrated("done:1", "good:1"));
        var started = await World.StartAsync(Migrated("done:2", "good:1"));
        Visitors.Answer = _ => 500;

        var release = await World.EndAsync(started);

        Assert.Equal(Outcome.Failed, release.Outcome);
        Assert.Equal("nothing undoes a migration or job", release.Services[0].StaysBecause);
    }

    [Fact]
    public async Task SiteThatNoProxyCanTest_KeepsItsOldVersion()
    {
        await World.DeployAsync(Routed("good:1"));
        World.Probes.Answer = _ => null;

        var release = await World.DeployAsync(Routed("good:2"));

        Assert.Equal(Outcome.RolledBack, release.Outcome);
        Assert.Contains("no ingress proxy can request https://shop.internal/", release.Reason);
    }

    [Fact]
    public async Task RollbackByHand_MayLoseTheHomePage()
    {
        Visitors.Answer = visit => visit.IsNew ? 200 : 404;
        await UpdateAsync();
        Assert.Equal(Outcome.Succeeded, (await World.RollBackAsync()).Outcome);
    }

    [Fact]
    public async Task Tests_EndFiveMinutesAfterTheSuccess()
    {
        await UpdateAsync();
        await World.PassAsync(310);
        World.Probes.Log.Clear();
        await World.PassAsync(120);
        Assert.Empty(World.Probes.Log);
    }
}
