using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Checkers;

namespace SwarmOrleans.Tests.Simulation.Scenarios;

/// <summary>The leader crashes within milliseconds of each due time. Each one still starts exactly one run (CRO-1).</summary>
internal sealed class ScheduledJob : ManagerFaultScenario
{
    private const int Minutes = 5;

    private readonly Dictionary<ulong, DateTimeOffset> _started = [];

    public override void Look(ClusterState state, SwarmTask? old, SwarmTask? now)
    {
        if (old is null && now is not null)
        {
            _started.TryAdd(now.JobIteration.Index, World.Time.GetUtcNow());
            Assert.DoesNotContain(state.OfService(now.ServiceId), t => t.JobIteration.Equals(now.JobIteration) && t.Status.State == TaskState.Complete);
        }
    }

    protected override async Task RunAsync()
    {
        await World.StartAsync();
        var spec = Job("job", "working:1");
        spec.Schedule = new JobSchedule { Cron = "* * * * *" };
        await ApplyAsync(spec);
        await World.PauseAsync(20);
        var first = Named("job").ScheduleStatus.NextDue.ToDateTimeOffset();
        for (var minute = 0; minute < Minutes; minute++)
        {
            await World.PauseAsync((first.AddMinutes(minute) - World.Time.GetUtcNow()).TotalSeconds - 0.02);
            await FaultsAsync();
        }

        Assert.Equal(Enumerable.Range(0, Minutes), _started.Values.Select(at => (int)Math.Floor((at - first).TotalMinutes)));
        Assert.Equal(Enumerable.Repeat(ScheduledRun.Types.State.Succeeded, Minutes), Named("job").ScheduleStatus.Runs.Select(r => r.State));
    }
}
