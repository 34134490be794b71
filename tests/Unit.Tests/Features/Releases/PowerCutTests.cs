using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using static SwarmOrleans.Tests.Unit.Releases.ReleaseWorld;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>A migration job that a power cut has ended waits for its database (REL-21).</summary>
public sealed class PowerCutTests() : VisitedWorldTest(new LastingContainers())
{
    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task NextAttempt_WaitsForTheDatabase_AlsoIfItsEndIsReportedLater(int secondsLater)
    {
        await World.DeployAsync(Files("done:1"));
        var started = await World.StartAsync(Files("done8:2"));
        await World.PassAsync(4);

        var attempt = Assert.Single(World.Serving("migrate")).Clone();
        attempt.Status.State = TaskState.Failed;
        World.Commit(new StoreTransaction().Update(attempt));
        await World.PassAsync(secondsLater);
        await World.StopAsync("db");
        await World.PassAsync(20);

        Assert.Equal(["done:1", "done8:2"], World.Containers!.StartsOf("migrate"));
        await World.StartAllAsync();
        Assert.Equal(Outcome.Succeeded, (await World.EndAsync(started)).Outcome);
        Assert.Equal(["done:1", "done8:2", "done8:2"], World.Containers.StartsOf("migrate"));
    }

    private static ServiceSpec[] Files(string migration)
    {
        var job = Spec("migrate", migration).After("db");
        job.ReplicatedJob = new ReplicatedJob { MaxConcurrent = 1, TotalCompletions = 1 };
        job.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.OnFailure };
        return [job, Spec("db", "good:1").WithData()];
    }
}
