using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// A deployer's CI job releases a Node.js application with PostgreSQL and a migration, with all defaults and under
/// steady load. The test's output is the transcript that docs/guides/releases.md shows.
/// </summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class ReleaseGuideTests : LabTest
{
    private const string Project = """
        services:
          web:
            build: .
            restart: unless-stopped
            depends_on: {migrate: {condition: service_completed_successfully}}
            deploy:
              labels: {swarmorleans.route: "shop.test:3000,plain-http"}
          migrate:
            image: postgres:15
            environment: {PGUSER: postgres, PGPASSWORD: "${DB_PASSWORD}"}
            command: [psql, -h, db, -v, ON_ERROR_STOP=1, -f, /schema.sql]
            configs: [schema.sql]
            depends_on: {db: {condition: service_healthy}}
          db:
            image: postgres:15
            environment: {POSTGRES_PASSWORD: "${DB_PASSWORD}"}
            restart: unless-stopped
            volumes: ["data:/var/lib/postgresql/data"]
            healthcheck: {test: pg_isready -h db, interval: 2s, start_period: 2m}
        configs:
          schema.sql: {file: schema.sql}
        volumes:
          data:

        """;

    private const string Dockerfile = "FROM node\nCOPY server.js /srv/\nCMD [\"node\", \"/srv/server.js\"]\n";
    private const string Schema = "create table if not exists orders (item text);\n";
    private const string Job =
        "swarmctl compose up --build --no-push-local --message=\"$(git log -1 --format=%s)\"";

    private static readonly LabImage NodeJs = new("node") { Programs = ["busybox", "node"] };

    [Fact]
    public async Task TenReleases_LoseNoRequest_AndEveryExitStatusIsRight()
    {
        await StartShopAsync();
        await using var load = new SteadyLoad(Client, Hosts, "shop.test", "/order");
        await ReleaseAsync("Add a basket", Server(2));
        await FailAsync("Read the prices from a file", "require('./prices.json');");
        await ReleaseAsync("Ship the prices", Server(4));
        await FailAsync("Take the port from the environment", Server(5).Replace("3000", "process.env.PORT ?? 8080"));
        await ReleaseAsync("Listen on port 3000 again", Server(6));

        await Client.WriteAsync("shop/schema.sql", Schema + "alter table order add column price int;\n");
        await FailAsync("Store prices", Server(7));
        await RunAsync("swarmctl compose -p shop rollback");
        await Client.WriteAsync("shop/schema.sql", Schema + "alter table orders add if not exists price int;\n");
        await ReleaseAsync("Fix the migration", Server(9));
        await ReleaseAsync("Offer discounts", Server(10));
        await RunAsync("swarmctl compose -p shop rollback --dry-run || [ $? = 2 ]");
        await RunAsync("swarmctl compose -p shop rollback");
        await load.StopAsync();

        Write($"{load.Answered} requests were answered, and {load.Failures.Count} failed");
        Assert.Empty(load.Failures);
        Assert.Equal([1, 2, 4, 6, 9, 10], load.Bodies.Keys.Select(int.Parse).Order());

        // A proxy does not learn of new tasks while its own swarmd is down, so this runs without load.
        await ReleaseWithoutClientAndLeaderAsync(Server(12));
        await RunAsync("swarmctl compose -p shop history");
        await AssertOtherDeployerIsDeniedAsync();
    }

    [Fact]
    public async Task TwoReplicasThatCrashDuringTheRollout_AreRolledBack()
    {
        await StartShopAsync();
        await RunAsync($"{Job} --scale web=2");
        await CommitAsync("Leak memory", Server(2) + "setTimeout(() => process.exit(1), 9000);");
        var output = await Client.ShellFailsAsync($"cd shop; {Job} --scale web=2");
        Write(output);

        Assert.Contains("rolled back", output, StringComparison.Ordinal);
        await Swarm.UntilRunningAsync("shop_web", 2);
        await using var load = new SteadyLoad(Client, Hosts, "shop.test", "/order");
        await Wait.UntilAsync("both replicas have answered", () => load.Answered >= 9);
        Assert.Equal("1", Assert.Single(load.Bodies.Keys));
    }

    // It takes 5 seconds to start and 3 for an order, and exits on SIGTERM whatever it is serving.
    private static string Server(int version) => $$"""
        const server = require('node:http').createServer((request, response) => {
          request.resume();
          setTimeout(() => response.end('{{version}}\n'), 3000);
        });
        setTimeout(() => server.listen(3000, () => console.log('version {{version}} is listening')), 5000);
        process.on('SIGTERM', () => process.exit());

        """;

    private static void Write(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);

    private async Task StartShopAsync()
    {
        var options = new LabOptions
        {
            Managers = 3,
            ClientEngine = true,
            Images = [NodeJs, LabImage.Postgres with { Name = "postgres:15" }],
            SwarmdFlags = ["--election-timeout", "5000"],
        };
        await StartAsync(options, "node", "git", "curl");
        await Swarm.CtlAsync("ingress", "enable");
        await LogInAsync("ci", "shop");
        await Swarm.CtlAsync("grant", "add", "shop", "--host", "shop.test");
        await Client.WriteAsync("shop/compose.yaml", Project);
        await Client.WriteAsync("shop/schema.sql", Schema);
        await Client.WriteAsync("shop/.env", "DB_PASSWORD=secret\n");
        await Client.WriteAsync("shop/Dockerfile", Dockerfile);
        await Client.ShellAsync("cd shop; git init -q; git config user.name Ada; git config user.email ada@shop.test");
        await ReleaseAsync("Open the shop", Server(1));
        foreach (var host in Hosts)
        {
            await Client.UntilPrintsAsync($"curl -s -H 'Host: shop.test' {host.Address}", "^1$");
        }
    }

    private async Task LogInAsync(string name, string stack)
    {
        var login = Path.Combine(Lab.Directory, name);
        await Swarm.CtlAsync("login", "create", name, "--stack", stack, "--directory", login);
        await Client.ShellAsync($"swarmctl context create {name} --use --login {login} {Hosts[1].Address}");
        await Client.UntilPrintsAsync("swarmctl node ls", " h2 ");
    }

    private async Task CommitAsync(string message, string server)
    {
        await Client.WriteAsync("shop/server.js", server);
        await Client.ShellAsync($"cd shop; git add .; git commit -qm '{message}'");
    }

    private async Task ReleaseAsync(string message, string server)
    {
        await CommitAsync(message, server);
        await RunAsync(Job);
    }

    // It may take longer than a host lets one command run.
    private async Task FailAsync(string message, string server)
    {
        await CommitAsync(message, server);
        var job = await Client.StartAsync(message.Replace(' ', '-'), "bash", "-c", $"cd shop; exec {Job}");
        var status = await job.WaitForExitAsync(seconds: 420);
        Write($"$ {Job}\n{job.Log}exit status {status}\n");
        Assert.Equal(255, status);
    }

    private async Task ReleaseWithoutClientAndLeaderAsync(string server)
    {
        await CommitAsync("Send receipts", server);
        var job = await Client.StartAsync("job", "bash", "-c", $"cd shop; exec {Job}");
        await Wait.UntilAsync("the rollout has begun", () => job.Log.Contains("0 of 1", StringComparison.Ordinal));
        await job.StopAsync();
        Write($"$ {Job}\n{job.Log}exit status {job.ExitCode}\n");
        Assert.NotEqual(0, job.ExitCode);

        var leader = await Swarm.LeaderAsync();
        await leader.Swarmd.Process.KillAsync();
        await leader.Swarmd.StartAsync();
        await Client.UntilPrintsAsync("swarmctl compose -p shop history", "succeeded.*Send receipts", seconds: 180);
    }

    private async Task AssertOtherDeployerIsDeniedAsync()
    {
        await LogInAsync("blogger", "blog");
        foreach (var command in (string[])["history", "rollback"])
        {
            var output = await Client.ShellFailsAsync($"swarmctl stack {command} shop");
            Assert.Contains("outside this deployer's stacks", output, StringComparison.Ordinal);
        }
    }

    private async Task RunAsync(string line) => Write($"$ {line}\n{await Client.ShellAsync($"cd shop; {line}")}");
}
