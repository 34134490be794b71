using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>What releases cost the visitors of three hosts. Only the progress deadline is shorter than usual.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class ReleaseCostTests : LabTest
{
    private const string Project = """
        services:
          web:
            image: node
            pull_policy: never
            restart: always
            environment: [VERSION, FAULT]
            command:
              - node
              - -e
              - |
                const { VERSION, FAULT } = process.env, script = '/app-' + VERSION + '.js';
                require('node:http').createServer((request, response) => {
                  if (request.url.endsWith('.js')) return response.writeHead(request.url === script ? 200 : 404).end();
                  if (request.url === '/health') return response.end();
                  if (FAULT === 'fails') return response.writeHead(500).end();
                  if (FAULT === 'refuses') return response.writeHead(400).end();
                  if (FAULT === 'closes') return request.socket.destroy();
                  if (FAULT !== 'hangs') response.end(script);
                }).listen(3000);
                process.on('SIGTERM', () => process.exit());
            deploy:
              replicas: ${REPLICAS}
              labels:
                swarmorleans.route: shop.test:3000,plain-http
                swarmorleans.ready: 3000/health
                swarmorleans.update-progress-deadline: 45s
        """;

    private int _replicas = 1;
    private int _version;

    [Theory]
    [InlineData("nothing", 1)]
    [InlineData("the leader is killed", 2)]
    public async Task BadRelease_ReachesNoVisitor(string besides, int replicas)
    {
        _replicas = replicas;
        await StartShopAsync();
        await OpenShopAsync();
        foreach (var fault in (string[])["fails", "refuses", "closes", "hangs"])
        {
            var leader = besides == "the leader is killed" ? await Swarm.LeaderAsync() : null;
            await using var visitors = new PacedVisitors(Client, Hosts, "shop.test");
            await Wait.UntilAsync("the site has had visitors", () => visitors.Count > 60);
            var output = await ReleaseAsync(fault, leader);
            await visitors.StopAsync();

            Write($"{fault}, and {besides}: {visitors.Errors.Count} of {visitors.Count} page loads failed");
            Assert.Contains("was rolled back", output, StringComparison.Ordinal);
            Assert.Empty(visitors.Errors);
        }
    }

    [Fact]
    public async Task TwentyGoodReleases_FailNoPageOrScript()
    {
        _replicas = 2;
        await StartShopAsync();
        await OpenShopAsync();

        Assert.Empty(await ReleaseManyAsync(20));
    }

    private static void Write(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);

    private async Task StartShopAsync()
    {
        var node = new LabImage("node") { Programs = ["busybox", "node"] };
        await StartAsync(new LabOptions { Managers = 3, Images = [node] }, "node", "curl");
        await Client.WriteAsync("shop/compose.yaml", Project);
    }

    private async Task OpenShopAsync()
    {
        await Swarm.CtlAsync("ingress", "enable");
        var login = Path.Combine(Lab.Directory, "ana");
        await Swarm.CtlAsync("login", "create", "ana", "--directory", login);
        var managers = string.Join(' ', Hosts.Take(Lab.Options.Managers).Select(host => host.Address));
        await Client.ShellAsync($"swarmctl context create prod --use --login {login} {managers}");
        await Client.UntilPrintsAsync($"swarmctl node ls", " h2 ");
        await ReleaseAsync("");
        await UntilServedAsync();
    }

    private async Task UntilServedAsync()
    {
        foreach (var host in Hosts)
        {
            await Client.UntilPrintsAsync($"curl -s -H 'Host: shop.test' {host.Address}", $"app-{_version}.js");
        }
    }

    private async Task<ICollection<string>> ReleaseManyAsync(int count)
    {
        await using var visitors = new PacedVisitors(Client, Hosts, "shop.test");
        var times = new List<TimeSpan>();
        for (var release = 0; release < count; release++)
        {
            var start = TimeProvider.System.GetTimestamp();
            Assert.DoesNotContain("Warning: shop_web", await ReleaseAsync(""), StringComparison.Ordinal);
            times.Add(TimeProvider.System.GetElapsedTime(start));
        }

        await visitors.StopAsync();
        times.Sort();
        Write($"{count} releases took {times[0].TotalSeconds:F1} to {times[^1].TotalSeconds:F1} s, median "
            + $"{times[count / 2].TotalSeconds:F1}; {visitors.Errors.Count} of {visitors.Count} page loads failed");
        return visitors.Errors;
    }

    private async Task<string> ReleaseAsync(string fault, Host? toKill = null)
    {
        var variables = $"VERSION={++_version} FAULT={fault} REPLICAS={_replicas}";
        var job = await Client.StartAsync(
            $"up-{_version}", "sh", "-c", $"cd shop; {variables} exec swarmctl compose up --no-push-local");
        if (toKill is not null)
        {
            await Wait.UntilAsync("the release runs", () => job.Log.Contains("0 of 2", StringComparison.Ordinal));
            await Task.Delay(TimeSpan.FromSeconds(5));
            await toKill.Swarmd.Process.KillAsync();
            await Task.Delay(TimeSpan.FromSeconds(15));
            await toKill.Swarmd.StartAsync();
        }

        var status = await job.WaitForExitAsync(seconds: 300);
        Write($"{job.Log}exit status {status}\n");
        Assert.Equal(fault.Length > 0 ? 255 : 0, status);
        return job.Log;
    }
}
