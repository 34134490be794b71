using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// The tutorial's project on three managers, with visitors at every proxy. Each release puts a line in front of its
/// request handler. Only the progress deadline is shorter than the default.
/// </summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class VisitedReleaseTests : LabTest
{
    private const string Fail = "return response.writeHead(500).end();";
    private const string Hang = "return;";
    private const string Label = "swarmorleans.judge-requests";
    private const string Curl = "curl -ks -m 3 --connect-to ::$proxy: https://counter.internal";

    private const string Override = """
        services:
          web:
            deploy: {labels: {swarmorleans.update-progress-deadline: 150s}}
        """;

    private static readonly string Example = Path.Combine(BuiltPrograms.Repository, "examples", "counter");

    private int _version;
    private int _visitors;

    [Fact]
    public async Task BadRelease_EndsWithTheOldVersionServing_ThoughTheLeadersMachineDies()
    {
        await StartCounterAsync();
        var output = await ReleaseAsync(Hang, 255, CutLeaderAsync, "waiting for a recovery");
        Assert.Matches("rolled back: GET .* gets no response", output);
        await UntilServedAsync(version: 1);
    }

    [Fact]
    public async Task HarmlessNeighbours_Succeed()
    {
        const string Usual = $"if (request.url === '/poll') {Hang} if (request.url.endsWith('.php')) ";
        await StartCounterAsync($"{Usual} return response.writeHead(404).end();");
        await VisitAsync("'/export?[1-20]'", "'/wp-[1-20].php'", "/poll", "/poll");
        await ReleaseAsync($"{Usual} {Fail} if (request.url.startsWith('/export')) {Fail}");
        await ReleaseAsync($"if (process.uptime() < 15) {Fail}");
        await ReleaseAsync("if (process.uptime() < 45) return response.writeHead(503).end();");

        await ReleaseAsync("", 0, InterruptDatabaseAsync);

        await Client.WriteAsync("counter/compose.override.yaml", Override.Replace("0s", $"0s, {Label}: 'false'"));
        await ReleaseAsync(Fail);
        await Client.UntilPrintsAsync("swarmctl status || true", "requests have failed");
        await Client.WriteAsync("counter/compose.override.yaml", Override);
        Assert.Matches("Warning: counter_web: .* was failing before the release too", await ReleaseAsync(Fail));
        await ReleaseAsync("");
        await UntilServedAsync(_version);
    }

    [Fact]
    public async Task GoodReleases_SucceedOnALoadedMachine_AndStaySpread()
    {
        await StartCounterAsync();
        for (var core = 0; core < Environment.ProcessorCount; core++)
        {
            await Client.StartAsync($"load-{core}", "timeout", "3600", "sh", "-c", "while :; do :; done");
        }

        for (var release = 0; release < 5; release++)
        {
            Assert.DoesNotMatch("Warning: counter_web", await ReleaseAsync(""));
            Assert.Distinct((await Swarm.UntilRunningAsync("counter_web", 2)).Select(task => task.NodeId));
        }
    }

    private async Task StartCounterAsync(string handler = "")
    {
        var options = new LabOptions
        {
            Managers = 3,
            ClientEngine = true,
            Images = [CounterProject.NodeImage, CounterProject.PostgresImage],
        };
        await StartAsync(options, "node", "curl");
        await Swarm.CtlAsync("ingress", "enable");
        var login = Path.Combine(Lab.Directory, "ana");
        await Swarm.CtlAsync("login", "create", "ana", "--directory", login);
        var managers = string.Join(' ', Hosts.Select(host => host.Address));
        await Client.ShellAsync($"swarmctl context create prod --use --login {login} {managers}; cp -r {Example} .");
        await Client.UntilPrintsAsync("swarmctl node ls", " h2 ");
        await Client.WriteAsync("counter/.env", "DOMAIN=counter.internal\nDB_PASSWORD=secret\n");
        await Client.WriteAsync("counter/compose.override.yaml", Override);
        await ReleaseAsync(handler);
        await UntilServedAsync(version: 1);
        await VisitAsync("/");
    }

    private async Task VisitAsync(params string[] targets)
    {
        foreach (var (target, host) in targets.SelectMany(_ => Hosts, ValueTuple.Create))
        {
            var loop = $"proxy={host.Address}; while sleep 1; do {Curl}{target} >/dev/null; done";
            await Client.StartAsync($"visitor-{++_visitors}", "timeout", "3600", "sh", "-c", loop);
        }
    }

    private async Task UntilServedAsync(int version)
    {
        foreach (var host in Hosts)
        {
            var line = $"proxy={host.Address}; {Curl}'/?[1-4]' -w '%header{{version}} ' | xargs";
            await Client.UntilPrintsAsync(line, $@"^(visit \d+ {version} ?){{4}}$");
        }
    }

    private async Task<string> ReleaseAsync(
        string handler, int status = 0, Func<Task>? fault = null, string faultAfter = "is live")
    {
        var server = await File.ReadAllTextAsync(Path.Combine(Example, "server.js"));
        var line = $"response.setHeader('version', {++_version}); {handler}\n";
        await Client.WriteAsync("counter/server.js", server.Replace("  count(request", line + "  count(request"));
        var job = await Client.StartAsync(
            $"up-{_version}", "sh", "-c", "cd counter; exec swarmctl compose up --build --no-push-local");
        if (fault is not null)
        {
            await Wait.UntilAsync(faultAfter, () => job.Log.Contains(faultAfter, StringComparison.Ordinal), 240);
            await fault();
        }

        var actual = await job.WaitForExitAsync(seconds: 480);
        TestContext.Current.TestOutputHelper?.WriteLine($"{line}{job.Log}exit status {actual}\n");
        Assert.Equal(status, actual);
        return job.Log;
    }

    private async Task InterruptDatabaseAsync()
    {
        await Client.ShellAsync("cd counter; swarmctl compose stop db");
        await Task.Delay(TimeSpan.FromSeconds(60));
        await Client.ShellAsync("cd counter; swarmctl compose start db");
    }

    private async Task CutLeaderAsync()
    {
        var leader = await Swarm.LeaderAsync();
        await leader.PowerOffAsync();
        await Client.UntilPrintsAsync("swarmctl node ls", "DOWN");
        await leader.PowerOnAsync();
    }
}
