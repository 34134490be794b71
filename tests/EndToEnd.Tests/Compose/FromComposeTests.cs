using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The steps of docs/reference/installation/from-compose.md, which shows this test's output.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class FromComposeTests : LabTest
{
    private const string Before = """
        services:
          web:
            image: tiny
            restart: unless-stopped
            ports: ["8080:80"]
            volumes: [/uploads]
            depends_on: {db: {condition: service_healthy}}
          db:
            image: postgres
            restart: unless-stopped
            volumes: ["data:/var/lib/postgresql/data"]
            healthcheck: {test: pg_isready -h db, interval: 2s, start_period: 1m}
        volumes:
          data:

        """;

    [Fact]
    public async Task RunningProject_MovesToTheCluster_WithItsVolumes()
    {
        await StartAsync(new LabOptions { Hosts = 2, Images = [LabImage.Tiny, LabImage.Postgres] }, "docker-compose");
        await Hosts[0].WriteAsync("shop/compose.yaml", Before);
        await RunAsync("docker-compose up -d --wait");
        await RunAsync("docker-compose exec -T db psql -c \"create table orders as select 'tea' as item\"");
        await RunAsync("docker-compose exec -T web sh -c 'echo logo >/uploads/logo'");

        await RunAsync("docker inspect -f '{{.Name}} {{.Config.Hostname}}{{range .Mounts}} {{.Destination}}="
            + "{{printf \"%.12s\" .Name}}{{end}}' $(docker-compose ps -q)");
        await RunAsync("swarmctl compose up --dry-run || [ $? = 2 ]");
        await RunAsync("docker-compose stop");
        await RunAsync("docker run --rm --volumes-from shop-web-1 -v shop_uploads:/to tiny cp -a /uploads/. /to");
        var after = Before.Replace("[/uploads]", "[\"uploads:/uploads\"]", StringComparison.Ordinal) + "  uploads:\n";
        await Hosts[0].WriteAsync("shop/compose.yaml", after);
        await RunAsync("docker-compose down");
        await RunAsync("swarmctl compose up");
        await AssertDataAsync();
        await RunAsync("swarmctl volume ls --local");

        await RunAsync("swarmctl node drain h0 --move-volumes");
        await RunAsync("swarmctl compose ps");
        await AssertDataAsync();
        await RunAsync("swarmctl volume ls --local");
        Assert.Empty(await Hosts[0].Engine.ContainersAsync());

        await RunAsync("docker-compose -p shop down");
        await Hosts[1].ShellAsync("docker-compose -p shop down --remove-orphans");
        Assert.Equal(2, (await Hosts[1].Engine.ContainersAsync()).Length);
        await Wait.UntilAsync("web answers", async () => await Client.GetAsync("http://h0:8080/cgi-bin/who") != "");
    }

    private async Task AssertDataAsync()
    {
        Assert.Contains("tea", await RunAsync("swarmctl compose exec -T db psql -Atc 'table orders'"));
        Assert.Contains("logo", await RunAsync("swarmctl compose exec -T web cat /uploads/logo"));
    }

    private async Task<string> RunAsync(string line)
    {
        var output = await Hosts[0].ShellAsync($"cd shop; {line}");
        TestContext.Current.TestOutputHelper?.WriteLine($"$ {line}\n{output}");
        return output;
    }
}
