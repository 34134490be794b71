using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

public sealed class SecondServerTests : LabTest
{
    private const string Up = "up --no-push-local --resolve-image never";

    private const string Project = """
        services:
          db:
            image: postgres
            command: COMMAND
            configs: [{source: boot, target: "/${COMPOSE_PROJECT_NAME}.sh"}]
            restart: always
            volumes: ["data:/var/lib/postgresql/data"]
            healthcheck: {test: pg_isready, interval: 1s, retries: 120}
            deploy: {update_config: {order: start-first, monitor: 1s}}
          sidecar:
            image: postgres
            command: sleep 1000
            stop_signal: SIGKILL
            volumes: ["data:/var/lib/postgresql/data"]
            depends_on: [db]
            deploy: {replicas: 2, update_config: {monitor: 1s}}
        volumes: {data: {name: shop-data}}
        configs: {boot: {content: exec /bin/start-postgres}}
        """;

    [Fact]
    public Task Preview_NeverOpensProductionsDatabase() => RunAsync("/bin/start-postgres");

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public Task Preview_NeverOpensIt_BehindAnUnknownScript() => RunAsync("sh -c '. /bin/start-postgres'");

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public Task Preview_NeverOpensIt_WithAScriptOfItsOwn() => RunAsync("sh /${COMPOSE_PROJECT_NAME}.sh");

    private async Task RunAsync(string command)
    {
        await StartAsync(new LabOptions { Hosts = 1, Images = [LabImage.Postgres] });
        await Hosts[0].WriteAsync("shop/compose.yaml", Project.Replace("COMMAND", command, StringComparison.Ordinal));
        await ComposeAsync(Up);
        await ComposeAsync("exec -T db psql -c 'create table orders as select generate_series(1, 100)'");

        await ComposeAsync($"-p preview {Up} --no-wait db");
        await Wait.UntilAsync("status names the volume", async () =>
        {
            var status = await Hosts[0].ShellAsync("swarmctl status || true");
            return status.Contains("volume shop-data has the database of service shop_db", StringComparison.Ordinal);
        });
        await ComposeAsync("stop db");
        await ComposeAsync("start --wait db");
        Assert.Contains("falls back to stop-first", await ComposeAsync($"{Up} --force-recreate db"));

        Assert.Empty(await Hosts[0].Engine.ContainersAsync("preview_db"));
        var rows = await ComposeAsync("run --deployed -T db psql -h db -Atc 'select count(*) from orders'");
        Assert.Contains("100", rows);
    }

    private Task<string> ComposeAsync(string line) =>
        Hosts[0].ShellAsync($"cd shop; swarmctl compose {line} < /dev/null 2>&1");
}
