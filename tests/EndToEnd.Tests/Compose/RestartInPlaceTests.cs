using System.Globalization;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Restarts without a manager, and after a reboot. h0 is the manager, and h1 runs the project.</summary>
public sealed class RestartInPlaceTests : LabTest
{
    private const string Project = """
        x-server: &server
          image: tiny
          deploy: {placement: {constraints: [node.hostname==h1]}, update_config: {monitor: 1s}}
        services:
          db:
            <<: *server
            restart: always
            container_name: db
            ports: ["8080:80"]
            volumes: ["data:/data"]
            secrets: [password]
          once: {<<: *server, container_name: once, secrets: [password]}
          failing: {<<: *server, container_name: failing, restart: on-failure}
        volumes:
          data:
        secrets:
          password: {file: password}
        """;

    private Host Manager => Hosts[0];

    private Host Worker => Hosts[1];

    [Fact]
    public async Task Container_RestartsWithoutAManager_ButNotAfterAReboot()
    {
        await StartAsync(new LabOptions { Hosts = 2 });
        await Manager.WriteAsync("shop/compose.yaml", Project);
        await Manager.WriteAsync("shop/password", "hidden");
        await UpAsync();
        var containers = (await Worker.Engine.ContainersAsync()).Order(StringComparer.Ordinal).ToList();

        await Manager.Swarmd.Process.KillAsync();
        await Worker.ShellAsync("kill -KILL $(docker inspect -f '{{.State.Pid}}' db)");
        var delay = await UntilRestartedAsync(DateTimeOffset.MinValue);
        TestContext.Current.TestOutputHelper?.WriteLine($"restarted {delay.TotalSeconds:0.0} s after the crash");
        await UntilServesAsync();

        // Both other servers exit with 0 on the engine's SIGTERM, and their policies leave them down.
        var started = await TimeOfAsync("StartedAt");
        await Worker.Engine.RestartAsync();
        await UntilRestartedAsync(started);

        // After a crash, it is the next engine that stops the container.
        started = await TimeOfAsync("StartedAt");
        await Worker.Engine.Process.KillAsync();
        await Worker.Engine.StartAsync();
        await UntilRestartedAsync(started);
        await UntilServesAsync();
        await Manager.Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Hosts);
        await Manager.UntilPrintsAsync("swarmctl service ps shop_once", "STOPPED.*restart of its engine");
        await Manager.UntilPrintsAsync("swarmctl service ps shop_failing", "STOPPED");
        await UpAsync();
        Assert.Equal(containers, (await Worker.Engine.ContainersAsync()).Order(StringComparer.Ordinal));

        await Manager.Swarmd.Process.KillAsync();
        await Worker.PowerOffAsync();
        await Worker.PowerOnAsync();
        await Wait.UntilAsync("db waits", () => Worker.Swarmd.Process.Log.Contains("waiting to check its volumes"));
        Assert.Empty(await Worker.Engine.ContainersAsync());
        await Manager.Swarmd.StartAsync();
        await UntilServesAsync();
        Assert.Contains((await Worker.Engine.ContainersAsync("shop_db")).Single(), containers);
        Assert.Equal("hidden", await Worker.Engine.DockerAsync("exec", "db", "cat", "/run/secrets/password"));
        await Worker.UntilPrintsAsync("docker start once && docker exec once cat /run/secrets/password", "hidden");
    }

    private Task<string> UpAsync() => Manager.ShellAsync("cd shop; swarmctl compose up --resolve-image never");

    private Task UntilServesAsync() => Wait.UntilAsync("db answers", async () =>
    {
        var body = await Client.GetAsync("http://h1:8080/cgi-bin/who");
        return body.StartsWith("shop-db-1 ", StringComparison.Ordinal);
    });

    // Returns the time from the exit to the start.
    private async Task<TimeSpan> UntilRestartedAsync(DateTimeOffset after)
    {
        await Wait.UntilAsync("db is started again", async () =>
        {
            var finished = await TimeOfAsync("FinishedAt");
            return finished > after && await TimeOfAsync("StartedAt") > finished;
        });
        return await TimeOfAsync("StartedAt") - await TimeOfAsync("FinishedAt");
    }

    private async Task<DateTimeOffset> TimeOfAsync(string field) => DateTimeOffset.Parse(
        await Worker.Engine.InspectAsync("db", $"{{{{.State.{field}}}}}"), CultureInfo.InvariantCulture);
}
