using System.Globalization;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// The tutorial's project on three hosts: web on h0 and h1, and the database on h2, so that every visit crosses nodes.
/// </summary>
internal sealed class CounterProject(TestLab lab)
{
    public const string Password = "database-marker";
    public const string Cookie = "session=cookie-marker";

    private const string Domain = "counter.internal";

    // The service large sends full-size packets between each pair of hosts.
    private const string Placement = """
        services:
          web:
            deploy: {placement: {constraints: [node.hostname!=h2], max_replicas_per_node: 1}}
          db:
            deploy: {placement: {constraints: [node.hostname==h2]}}
          large:
            image: tiny
            restart: unless-stopped
            command: sh -c 'head -c 2000000 /dev/urandom > /www/large; exec serve'
            deploy: {mode: global}
        """;

    private const string FetchLarge = """
        for address in $(nslookup -type=a tasks.large | sed -n '/^Name:/,$s/^Address: //p'); do
          timeout 20 wget -qO- http://$address/large | wc -c
        done
        """;

    private static readonly string[] NodeModules = ["acorn", "acorn-walk", "cjs-module-lexer", "undici"];

    private int _visits;

    /// <summary>Debian's Node loads some built-in modules from files.</summary>
    public static LabImage NodeImage => new("node:26-alpine")
    {
        Programs = ["busybox", "node"],
        Files = [.. NodeModules.Select(module => $"/usr/share/nodejs/{module}").Where(Path.Exists)],
    };

    public static LabImage PostgresImage => LabImage.Postgres with
    {
        Name = "postgres:15-alpine",
        Scripts = LabImage.Postgres.Scripts.ToDictionary(
            script => script.Key, script => script.Value.Replace("scram-sha-256", "$POSTGRES_HOST_AUTH_METHOD")),
    };

    public async Task DeployAsync()
    {
        var manager = lab.Hosts[0];
        await Task.WhenAll(manager.Engine.ImportAsync(NodeImage), lab.Hosts[2].Engine.ImportAsync(PostgresImage));
        await lab.Swarm.CtlAsync("ingress", "enable", "--acme-directory", "none");
        await manager.RunAsync("cp", "-r", Path.Combine(BuiltPrograms.Repository, "examples", "counter"), ".");
        await manager.WriteAsync("counter/compose.override.yaml", Placement);
        await manager.ShellAsync($"cd counter; DOMAIN={Domain} DB_PASSWORD={Password} timeout 240 swarmctl compose up");
    }

    /// <summary>Waits until each pair of hosts exchanges 2 MB, and each proxy serves four visits in a row.</summary>
    public async Task UntilServedAsync()
    {
        foreach (var host in lab.Hosts)
        {
            await Wait.UntilAsync($"{host} gets 2 MB from each host", () => FetchesAllAsync(host), seconds: 180);
        }

        await lab.Swarm.UntilRunningAsync("counter_web", 2);
        foreach (var host in lab.Hosts)
        {
            await Wait.UntilAsync($"the proxy of {host} serves", () => VisitAsync(host));
        }
    }

    private static async Task<bool> FetchesAllAsync(Host host)
    {
        var sizes = (await host.InsideAsync("counter_large", FetchLarge)).Lines();
        if (sizes is not ["2000000", "2000000", "2000000"])
        {
            throw new LabException($"sizes: {string.Join(", ", sizes)}");
        }

        return true;
    }

    private async Task<bool> VisitAsync(Host host)
    {
        var isAtHome = host.Uplink == Uplink.Home;
        var visitor = isAtHome ? host : lab.Client;
        var address = isAtHome ? host.PrivateAddress : host.Address;
        for (var i = 0; i < 4; i++)
        {
            var page = await visitor.RunAsync(
                "curl", "-fksSm", "5", "-b", Cookie, "--resolve", $"{Domain}:443:{address}", $"https://{Domain}");
            var count = int.Parse(page["visit ".Length..], CultureInfo.InvariantCulture);
            Assert.True(count > _visits, $"visit {count} follows visit {_visits}");
            _visits = count;
        }

        return true;
    }
}
