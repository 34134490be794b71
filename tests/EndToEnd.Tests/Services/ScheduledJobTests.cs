using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class ScheduledJobTests : LabTest
{
    [Fact]
    public async Task Jobs_RunOnTheirSchedule_AfterARestartOfTheManager()
    {
        await StartAsync(new LabOptions { Hosts = 1 });
        var host = Hosts[0];
        await Swarm.DockerAsync(
            "service", "create", "-d", "--no-resolve-image", "--name", "tick", "--mode", "replicated-job",
            "--label", "swarmorleans.schedule=* * * * *", "tiny", "echo", "ticked");
        await host.ShellAsync(
            "swarmctl service create --name broken --schedule '* * * * *' --schedule-time-zone Asia/Kathmandu " +
            "tiny false");

        await host.Swarmd.RestartAsync();

        await host.UntilPrintsAsync("swarmctl service inspect tick", "Run .*SUCCEEDED", seconds: 150);
        await host.UntilPrintsAsync("swarmctl service inspect broken", "Run .*FAILED");
        await host.UntilPrintsAsync("swarmctl service logs tick", "ticked");
    }
}
