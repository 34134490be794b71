using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Services;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>Exits of workers during a release (LIF-7), and crashes after one (REL-17).</summary>
public sealed class WorkerReleaseTests() : VisitedWorldTest(new LastingContainers())
{
    [Theory]
    [InlineData("done3:2")]
    [InlineData("done20:2")]
    public async Task WorkerThatExitsWithZero_HasNotCrashed(string image)
    {
        await World.DeployAsync(Spec("worker", "good:1"));

        var release = await World.DeployAsync(Spec("worker", image));
        await World.PassAsync(320);

        Assert.Equal(Outcome.Succeeded, release.Outcome);
        Assert.Equal(Outcome.Succeeded, World.History[^1].Outcome);
        Assert.InRange(World.Containers!.StartsOf("worker").Count, 5, 200);
    }

    [Theory]
    [InlineData("done2:1", true)]
    [InlineData("done20:1", false)]
    public async Task WorkerThatKeepsExitingWithinSeconds_IsAProblem(string image, bool isProblem)
    {
        await World.DeployAsync(Spec("worker", image));
        await World.PassAsync(100);
        var problems = ServiceProblems.Of(World.View, World.Service("worker"), null, World.Time.GetUtcNow());
        Assert.Equal(isProblem, problems.Symptoms.Any(symptom => symptom.Kind == "quick-exits"));
    }

    [Fact]
    public async Task WorkerThatAnotherDependsOn_IsWarnedOf()
    {
        await World.DeployAsync(Spec("api", "good:1"), Routed("good:1").After("api"));
        var release = await World.DeployAsync(Spec("api", "done3:2"), Routed("good:1").After("api"));
        Assert.Contains("exited with 0 and is restarted", release.Services[0].Warning);
    }

    [Fact]
    public async Task ServicesThatShareAVolume_DoNotExcuseEachOthersCrashes()
    {
        await World.DeployAsync(Spec("app", "good:1").WithData(), Spec("worker", "good:1").WithData());
        await World.DeployAsync(Spec("app", "crash100:2").WithData(), Spec("worker", "crash100:2").WithData());
        await World.PassAsync(250);
        Assert.Equal(Outcome.Failed, World.History[^1].Outcome);
    }

    [Fact]
    public async Task CrashAfterItsOwnMonitor_CountsWhileTheReleaseRuns()
    {
        await World.DeployAsync(Routed("good:1"), Spec("worker", "good:1"));
        var web = Web("good:2", spec => spec.Update = new UpdateConfig { Monitor = new() { Seconds = 30 } });
        var release = await World.DeployAsync(web, Spec("worker", "crash20:2"));
        Assert.NotEqual(Outcome.Succeeded, release.Outcome);
        Assert.StartsWith("shop_worker: ", release.Reason);
    }

    [Theory]
    [InlineData("crash60:2", Outcome.Failed)]
    [InlineData("crash200:2", Outcome.Succeeded)]
    public async Task SecondCrashWithinFiveMinutes_FailsTheReleaseInTheHistory(string image, Outcome outcome)
    {
        await World.DeployAsync(Spec("worker", "good:1"));
        Assert.Equal(Outcome.Succeeded, (await World.DeployAsync(Spec("worker", image))).Outcome);

        await World.PassAsync(450);

        Assert.Equal(outcome, World.History[^1].Outcome);
        Assert.Equal(outcome == Outcome.Failed, World.HasFailedRelease());
        Assert.Equal(image, World.Service("worker").Spec.Task.Container.Image);
    }

    [Theory]
    [InlineData("crash20:2")]
    [InlineData("crash60:2")]
    [InlineData("crash140:2")]
    public async Task RepetitionOfAReleaseThatFailedLate_FailsWhileTheCrashesGoOn(string image)
    {
        await World.DeployAsync(Spec("worker", "good:1"));
        await World.DeployAsync(Spec("worker", image));
        await World.PassAsync(310);
        Assert.Equal(Outcome.Failed, World.History[^1].Outcome);

        Assert.Equal(Outcome.Failed, (await World.DeployAsync(Spec("worker", image))).Outcome);
        Assert.Equal(Outcome.Failed, (await World.DeployAsync(Spec("worker", image))).Outcome);

        var fix = await World.DeployAsync(Spec("worker", "good:3"));
        Assert.Equal(Outcome.Succeeded, fix.Outcome);
        Assert.InRange(SecondsOf(fix), 0, 30);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task ReleaseThatFailedLate_IsNoRollbackTarget_NorAreItsRepetitions(int deployments)
    {
        await World.DeployAsync(Spec("worker", "good:1"));
        for (var count = 0; count < deployments; count++)
        {
            await World.DeployAsync(Spec("worker", "crash60:2"));
            await World.PassAsync(150);
        }

        await World.DeployAsync(Spec("worker", "good:3"));
        Assert.Equal(1UL, (await World.RollBackAsync()).RollbackTo);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task CrashesWhileADependencyIsDown_FailNoRelease(bool isDeclared)
    {
        var worker = Spec("worker", "client3:1");
        await World.DeployAsync(isDeclared ? worker.After("db") : worker, Spec("db", "good:1"));
        await World.UpdateAsync("db", spec => spec.Task.Container.Image = "good40:1");

        await World.PassAsync(200);

        Assert.InRange(World.Containers!.StartsOf("worker").Count, 3, 100);
        Assert.Equal(Outcome.Succeeded, World.History[^1].Outcome);
    }
}
