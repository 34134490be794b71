using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Release 53ae77b left the templates of jobs unexpanded, so it rejected their anonymous volumes.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class JobUpgradeTests : LabTest
{
    // With a node's id in place of the slot, its host name is too long.
    private const string LongName = "dump-of-all-the-databases-for-the-archive";

    private const string Project = $$$"""
        services:
          {{{LongName}}}:
            image: with-volume
            command: touch /db/dump
            deploy: &job {mode: replicated-job, replicas: 2, labels: {swarmorleans.schedule: "* * * * *"}}
          report:
            image: tiny
            command: touch /scratch/report
            volumes: [/scratch]
            deploy: *job
        """;

    [Fact]
    public async Task ScheduledJobsThatWereRejected_RunAfterTheUpgrade_WithoutADeployment()
    {
        var old = Environment.GetEnvironmentVariable("OLD_SWARMD");
        Assert.SkipWhen(old is null, "needs OLD_SWARMD of that release");
        await StartAsync(new LabOptions { Hosts = 1, Swarmd = old! });
        var host = Hosts[0];
        await host.ShellAsync("printf 'FROM tiny\\nVOLUME /db\\n' | docker build -q -t with-volume -");
        await host.WriteAsync("shop/compose.yaml", Project);
        await host.ShellAsync("cd shop; swarmctl compose up --no-push-local --resolve-image never");
        await UntilLastRunsAsync(TaskState.Rejected, iteration: 2);

        host.Swarmd.Program = BuiltPrograms.Swarmd;
        await host.Swarmd.RestartAsync();

        await UntilLastRunsAsync(TaskState.Complete, iteration: 3);
    }

    private async Task UntilLastRunsAsync(TaskState state, ulong iteration)
    {
        foreach (var service in new[] { $"shop_{LongName}", "shop_report" })
        {
            await Wait.UntilAsync(
                $"both slots of {service} are {state}",
                async () => (await Swarm.TasksAsync(service))
                    .Where(task => task.Status.State == state && task.JobIteration.Index >= iteration)
                    .DistinctBy(task => task.Slot)
                    .Count() == 2,
                seconds: 240);
        }
    }
}
