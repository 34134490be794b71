using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>The old task that stays until the verdict, and the visitors that are diverted to it (REL-16).</summary>
public sealed class StandbyTests : VisitedWorldTest
{
    private const int RequestsPerSecond = 21;

    // The home page passes the swarm's test, so only visitors find the errors.
    public StandbyTests()
    {
        Visitors.Targets = [.. Enumerable.Repeat(Visitors.Targets, 7).SelectMany(each => each)];
        Visitors.AreTestsAnswered = false;
    }

    private List<SwarmTask> Standbys =>
        [.. World.View.All<SwarmTask>().Where(task => task is { IsStandby: true, DesiredState: TaskState.Running })];

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task GoodRelease_KeepsOneOldTaskWithoutTraffic_UntilItsVerdict(ulong replicas)
    {
        await World.DeployAsync(Routed("good:1", replicas));
        var started = await World.StartAsync(Routed("good:2", replicas));
        await World.PassAsync((3 * (int)replicas) + 3);

        Assert.Equal("good:1", Assert.Single(Standbys).Spec.Container.Image);
        Assert.Equal((int)replicas, World.Serving("web").Count);
        Assert.All(Visitors.Log.TakeLast(RequestsPerSecond), entry => Assert.True(entry.Visit.IsNew));
        Assert.Equal(Outcome.Succeeded, (await World.EndAsync(started)).Outcome);
        await World.PassAsync(2);
        Assert.Empty(Standbys);
    }

    [Theory]
    [InlineData(500, 1, 2)]
    [InlineData(500, 3, 2)]
    [InlineData(Visitors.Closes, 1, 2)]
    [InlineData(Visitors.Hangs, 1, 7)]
    [InlineData(Visitors.Hangs, 3, 7)]
    public async Task BadRelease_CostsSecondsOfErrors_AndThenSingleRequests(int answer, ulong replicas, int seconds)
    {
        Visitors.TimeoutSeconds = 30;
        Visitors.Answer = visit => visit.IsNew ? answer : 200;
        await World.DeployAsync(Routed("good:1", replicas));
        var before = World.Serving("web").ConvertAll(task => task.Id);

        var release = await World.DeployAsync(Routed("good:2", replicas));

        var errors = Visitors.Log.Where(entry => entry.Answer != 200).CountBy(entry => entry.Time);
        Assert.InRange(errors.Count(second => second.Value > 1), 0, seconds);
        Assert.Equal(Outcome.RolledBack, release.Outcome);
        Assert.Contains(World.Serving("web"), task => before.Contains(task.Id));
        Assert.Empty(Standbys);
    }

    [Fact]
    public async Task SlowStart_IsNoticedByTheSingleRequests_AndGetsItsVisitorsBack()
    {
        Visitors.Answer = visit => visit is { IsNew: true, Age: < 100 } ? 503 : 200;

        var release = await UpdateAsync();

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.InRange(SecondsOf(release), 100, 125);
        Assert.InRange(Visitors.Log.Count(entry => entry.Answer != 200), 10, 100);
        Assert.True(Visitors.Log[^1].Visit.IsNew);
    }

    [Fact]
    public async Task Standby_EndsAtItsOwnVerdict_WhileTheReleaseGoesOn()
    {
        await World.DeployAsync(Routed("good:1"), Spec("worker", "good"));
        await World.StartAsync(Routed("good:2"), Spec("worker", "deaf"));
        await World.PassAsync(15);
        Assert.Equal(Outcome.Running, World.History[^1].Outcome);
        Assert.Empty(Standbys);
        Assert.Equal("good:2", World.Images("web"));
    }

    [Fact]
    public async Task Label_TurnsItOff()
    {
        var off = Label(RequestVerdicts.StandbyLabel, "false");
        await World.DeployAsync(Web("good:1", off));
        await World.StartAsync(Web("good:2", off));
        await World.PassAsync(6);
        Assert.Empty(Standbys);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ServiceWithDataOrItsOwnOrder_KeepsNone(bool hasData)
    {
        await World.DeployAsync(Web("good:1", Change));
        await World.StartAsync(Web("good:2", Change));
        await World.PassAsync(15);
        Assert.Empty(Standbys);

        void Change(ServiceSpec spec)
        {
            if (hasData)
            {
                spec.WithData();
                return;
            }

            spec.Update = new UpdateConfig { Order = UpdateConfig.Types.UpdateOrder.StartFirst };
        }
    }

    [Fact]
    public async Task Standby_GivesWay_ToATaskThatNeedsItsRoom()
    {
        await World.DeployAsync(Reserving(Routed("good:1")));
        var started = await World.StartAsync(Reserving(Routed("good:2")));
        await World.PassAsync(5);
        Assert.Single(Standbys);

        await World.UpdateAsync("web", spec => spec.Replicated.Replicas = 2);

        Assert.Equal(Outcome.Succeeded, (await World.EndAsync(started)).Outcome);
        Assert.Equal("good:2 good:2", World.Images("web"));

        static ServiceSpec Reserving(ServiceSpec spec)
        {
            spec.Task.Resources = new ResourceRequirements { Reservations = new Resources { MemoryBytes = 400 << 20 } };
            return spec;
        }
    }

    [Fact]
    public async Task Standby_Stops_WithItsService()
    {
        await World.DeployAsync(Routed("good:1"));
        await World.StartAsync(Routed("good:2"));
        await World.PassAsync(5);
        Assert.Single(Standbys);

        await World.StopAsync("web");
        await World.PassAsync(2);

        Assert.Empty(Standbys);
    }

    [Fact]
    public async Task SeriesOfBadVersions_KeepsTheGoodTask_AndItsVisitors()
    {
        Visitors.Answer = visit => visit.IsNew ? 503 : 200;
        await World.DeployAsync(Routed("good:1"));
        var good = Assert.Single(World.Serving("web")).Id;
        for (var version = 2; version < 6; version++)
        {
            await World.StartAsync(Routed($"good:{version}"));
            await World.PassAsync(30);
            Assert.Equal(good, Assert.Single(Standbys).Id);
        }

        Assert.InRange(Visitors.Log.Count(entry => entry.Answer != 200), 1, 150);
    }

    [Fact]
    public async Task VersionThatCrashesLater_IsRolledBackToTheStandby()
    {
        await World.DeployAsync(Routed("good:1"));
        var good = Assert.Single(World.Serving("web")).Id;
        Assert.Equal(Outcome.RolledBack, (await World.DeployAsync(Routed("crash3:2"))).Outcome);
        Assert.Equal(good, Assert.Single(World.Serving("web")).Id);
    }
}
