using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// The volume guard on a real engine. The service logs its starts and stops in its volume, and is slow to stop.
/// </summary>
public sealed class VolumeGuardTests(SharedLab shared) : SharedLabTest(shared)
{
    private const string Log = "/var/lib/docker/volumes/guard_data/_data/log";

    [Fact]
    public async Task Service_WaitsForCompose_ForItsFormerName_AndForItsData()
    {
        await StartAsync();
        var engine = Hosts[2].Engine;
        await engine.DockerAsync(
            "run", "--detach", "--init", "--name", "guard-db-1", "--network", "none", "--volume", "guard_data:/data",
            "--label", "com.docker.compose.project=guard", "tiny", "sleep", "999");
        await WriteProjectAsync("db");
        await ComposeAsync("up --detach");
        await Client.UntilPrintsAsync("swarmctl service explain guard_db", "container guard-db-1 has it in use");
        await engine.DockerAsync("rm", "--force", "guard-db-1");
        await Swarm.UntilRunningAsync("guard_db");

        await WriteProjectAsync("pg");
        Assert.Contains("--remove-orphans", await Client.ShellFailsAsync("cd guard; swarmctl compose up"));
        await ComposeAsync("up --remove-orphans");
        Assert.Equal(
            ["start", "stop", "start"],
            await File.ReadAllLinesAsync(Hosts[2].PathOf(Log), TestContext.Current.CancellationToken));

        await CtlAsync("service scale guard_pg=0");
        await Wait.UntilAsync(
            "the volume is deleted", async () => await engine.DockerAsync("volume", "rm", "guard_data") != "");
        await CtlAsync("service scale guard_pg=1 --detach");
        await Client.UntilPrintsAsync("swarmctl service explain guard_pg", "volume guard_data on h2 is missing");
        Assert.Equal("", await engine.DockerAsync("volume", "ls", "--quiet", "--filter", "name=guard_data"));

        await CtlAsync("volume release guard_data");
        await Swarm.UntilRunningAsync("guard_pg");
    }

    private Task<string> ComposeAsync(string line) => Client.ShellAsync($"cd guard; swarmctl compose {line}");

    private Task WriteProjectAsync(string service) => Client.WriteAsync("guard/compose.yaml", $$"""
        services:
          {{service}}:
            image: tiny
            restart: always
            command:
              - sh
              - -c
              - echo start >> /data/log; trap 'sleep 3; echo stop >> /data/log; exit' TERM; sleep 999 & wait
            volumes: ["data:/data"]
            deploy:
              placement: {constraints: [node.hostname==h2]}
              update_config: {monitor: 1s}
        volumes:
          data:
        """);
}
