using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>One replica without a health check, with a short monitor period and progress deadline.</summary>
public sealed class ReleaseTests(SharedLab shared) : SharedLabTest(shared)
{
    // The server exits on SIGTERM, whatever it is serving.
    private const string Project = """
        services:
          web:
            image: tiny
            command:
              - sh
              - -c
              - |
                printf '#!/bin/sh\ncat >/dev/null; sleep 2; echo; echo $VERSION' >/www/cgi-bin/slow
                chmod +x /www/cgi-bin/slow; echo home >/www/index.html
                $START
                trap exit TERM; httpd -f -p ${PORT:-80} -h /www & wait
            restart: always
            deploy:
              update_config: {monitor: 1s}
              labels:
                swarmorleans.route: store.test:80,plain-http
                swarmorleans.update-progress-deadline: ${DEADLINE:-2m}
        """;

    [Fact]
    public async Task GoodAndBadReleases_LoseNoRequest_AndReportTheirOutcomes()
    {
        await StartAsync("curl");
        await Hosts[0].ShellAsync("swarmctl ingress enable");
        await Client.WriteAsync("store/compose.yaml", Project);
        var first = await Client.ShellAsync(Up("VERSION=1 START=true"));
        Assert.Contains("http://store.test", first, StringComparison.Ordinal);
        foreach (var host in Hosts)
        {
            await Client.UntilPrintsAsync($"curl -s -H 'Host: store.test' {host.Address}/cgi-bin/who", "store-web-1");
        }

        await using var load = new SteadyLoad(Client, Hosts, "store.test", "/cgi-bin/slow");
        await Client.ShellAsync(Up("VERSION=2 START='sleep 2'"));
        var crash = await Client.ShellFailsAsync(Up("VERSION=3 START='echo no config; exit 1'"));
        Assert.Contains("| no config", crash, StringComparison.Ordinal);
        var deaf = await Client.ShellFailsAsync(Up("VERSION=4 START=true PORT=3000 DEADLINE=10s"));
        Assert.Matches("routed port 80 is closed; the task listens on .*:3000", deaf);
        var homeless = await Client.ShellFailsAsync(Up("VERSION=5 START='rm /www/index.html' DEADLINE=10s"));
        Assert.Matches("GET http://store.test/ gets status 404, and got status 200", homeless);
        await Client.ShellAsync("swarmctl compose -p store rollback 1");
        await load.StopAsync();

        Assert.Empty(load.Failures);
        Assert.Equal(["1", "2"], load.Bodies.Keys.Order(StringComparer.Ordinal));
        var history = await CtlAsync("compose -p store history");
        Assert.Matches("(?s)team +succeeded.*succeeded.*rolled back.*rolled back.*succeeded", history);

        await using var visitors = new SteadyLoad(Client, Hosts, "store.test", "/cgi-bin/slow");
        const string Break = "sed -i \"2i cat >/dev/null; echo Status: 500 X; echo; exit\" /www/cgi-bin/slow";
        var broken = await Client.ShellFailsAsync(Up($"VERSION=6 START='{Break}'"));
        Assert.Matches("rolled back: .* pages that worked are down", broken);
        await visitors.StopAsync();
        Assert.InRange(visitors.Answered, 3 * Hosts.Count, int.MaxValue);

        var status = $"curl -si -H 'Host: store.test' {Hosts[1].Address}/cgi-bin/who";
        await CtlAsync($"compose -p store maintenance on --allow {Hosts[0].Address}");
        Assert.Matches("(?s)^HTTP/1.1 503.*Retry-After: 60", await Client.ShellAsync(status));
        Assert.Contains("store-web-1", await Hosts[0].ShellAsync(status), StringComparison.Ordinal);
        await CtlAsync("compose -p store maintenance off");
        Assert.Contains("store-web-1", await Client.ShellAsync(status), StringComparison.Ordinal);
        await CtlAsync("compose -p store down");
        await Swarm.CtlAsync("ingress", "disable");
    }

    private static string Up(string variables) => $"cd store; {variables} swarmctl compose up --no-push-local";
}
