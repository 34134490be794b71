using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The life of a project that is only on the user's machine.</summary>
public sealed class ComposeUpTests(SharedLab shared) : SharedLabTest(shared)
{
    // Every host has the image of PostgreSQL already.
    private const string Up = "up --no-push-local";

    private const string Project = """
        services:
          web:
            build: web
            restart: always
            ports: ["8080:80"]
            deploy: {update_config: {monitor: 1s}}
            depends_on: {migrate: {condition: service_completed_successfully}}
          migrate:
            image: postgres
            restart: "no"
            command: psql -h db -v ON_ERROR_STOP=1 -f /migration.sql
            volumes: ["./migration.sql:/migration.sql:ro"]
            depends_on: {db: {condition: service_healthy}}
          db:
            image: postgres
            restart: always
            volumes: ["data:/var/lib/postgresql/data"]
            healthcheck: {test: pg_isready -h 127.0.0.1, interval: 1s, start_period: 2m}
        volumes:
          data:
        """;

    [Fact]
    public async Task Project_IsBuiltMigratedAndUpdated_AndKeepsItsRowsUntilDownV()
    {
        await StartAsync();
        await Client.WriteAsync("visits/compose.yaml", Project);
        await Client.WriteAsync("visits/web/Dockerfile", "FROM tiny\nCOPY version /www/version\n");
        await WriteVersionAsync("1", "create table visits as select 'Ada' as name;");
        await ComposeAsync(Up);
        foreach (var host in Hosts)
        {
            await UntilServesAsync($"http://{host}:8080/version", "1");
        }

        Assert.Contains("SELECT 1", await ComposeAsync("logs migrate"));
        Assert.Contains("Nothing has changed.", await ComposeAsync(Up));

        var before = await TaskIdsAsync("visits_web");
        await WriteVersionAsync("2", "select from missing;");
        var failure = await Client.ShellFailsAsync($"cd visits; swarmctl compose {Up} --build");
        Assert.Contains("\"missing\" does not exist", failure);
        Assert.Equal(before, await TaskIdsAsync("visits_web"));
        Assert.Equal("1", await Client.GetAsync("http://h0:8080/version"));

        await WriteVersionAsync("2", "table visits;");
        await ComposeAsync(Up);
        await UntilServesAsync("http://h0:8080/version", "2");

        await ComposeAsync("down");
        await ComposeAsync(Up);
        Assert.Contains("Ada", await ComposeAsync("exec -T db psql -c 'table visits'"));

        await ComposeAsync("down -v");
        foreach (var host in Hosts)
        {
            Assert.Equal("", await host.Engine.DockerAsync("volume", "ls", "-q", "--filter", "name=visits_"));
        }
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task PlainUp_DoesNotReplaceAnotherMachinesBuildWithAnOlderOne()
    {
        await StartAsync();
        var directory = $"{Lab.Directory}/leftover";
        await Client.WriteAsync($"{directory}/compose.yaml", "services: {web: {build: ., init: true}}");
        await Client.WriteAsync($"{directory}/Dockerfile", "FROM tiny\nCOPY version /\n");
        await Client.ShellAsync($"cd {directory}; echo old > version; swarmctl compose build");
        await Hosts[0].ShellAsync($"cd {directory}; echo new > version; swarmctl compose up -d");

        var output = await Client.ShellAsync(
            $"cd {directory}; swarmctl compose up -d; swarmctl compose exec -T web cat /version </dev/null");

        Assert.EndsWith("\nnew\n", output);
    }

    private Task<string> ComposeAsync(string line) => Client.ShellAsync($"cd visits; swarmctl compose {line}");

    private async Task WriteVersionAsync(string version, string migration)
    {
        await Client.WriteAsync("visits/web/version", version);
        await Client.WriteAsync("visits/migration.sql", migration);
    }
}
