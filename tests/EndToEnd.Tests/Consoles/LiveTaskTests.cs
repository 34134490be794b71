using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Health checks and processes of a real container, in swarmctl and in a browser.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class LiveTaskTests : LabTest
{
    private const int Port = 4280;
    private const string Argument = "<img src=x onerror=alert(1)>";
    private const string CheckOutput = "</pre><marquee>full</marquee>";
    private const string Top = "swarmctl compose -p shop top";

    private const string Project = $$"""
        services:
          web:
            image: tiny
            pull_policy: never
            restart: always
            command: [sh, -c, "sleep 9999 & wait", "{{Argument}}"]
            healthcheck: {test: "echo '{{CheckOutput}}'; [ ! -e /full ]", interval: 1s, retries: 1}
            deploy: {placement: {constraints: [node.hostname==h1]} }
        """;

    [Fact(
        Skip = ConsoleSwarm.BrowserIsMissing,
        SkipType = typeof(ConsoleSwarm),
        SkipUnless = nameof(ConsoleSwarm.HasBrowser))]
    public async Task ChecksAndProcesses_AreShownAsText_ToThoseWhoMaySeeThem()
    {
        await StartAsync(new LabOptions { Hosts = 2, SwarmdFlags = ["--listen-web", $"127.0.0.1:{Port}"] }, "ps");
        var manager = Hosts[0];
        await manager.WriteAsync("shop/compose.yaml", Project);
        await manager.ShellAsync("cd shop; swarmctl compose up");
        var pids = await Hosts[1].ShellAsync("docker top $(docker ps -q) | awk '/sleep/ {print $2}'");
        Assert.Equal(2, pids.Trim().Split('\n').Length);
        Assert.Equal(pids, await manager.ShellAsync($"{Top} | awk '/sleep/ {{print $4}}'"));

        var task = (await manager.ShellAsync("swarmctl compose -p shop ps -q")).Trim();
        using var tunnel = new HostTunnel(manager, Port);
        await using var browser = await ConsoleSwarm.LaunchAsync();
        await using var withExec = await OpenAsync("ana --role operator --exec");
        await withExec.ShowsAsync(Argument);
        await using var withoutExec = await OpenAsync("bob --role operator");

        // Only a live update shows the failure.
        await manager.ShellAsync("swarmctl exec shop_web -- touch /full");
        await withoutExec.ShowsAsync("failed with exit code 1");
        await withoutExec.ShowsAsync(CheckOutput);
        Assert.DoesNotContain("sleep 9999", await withoutExec.Page.GetContentAsync());
        await withExec.ShowsAsync("failed with exit code 1");
        Assert.Null(await withExec.Page.QuerySelectorAsync("marquee, img[src=x]"));
        await withExec.FitsAsync();
        await withExec.FitsOnAPhoneAsync();
        var explained = await manager.ShellAsync("swarmctl task explain shop_web.1");
        Assert.Matches(@"(?s)Ready +: no\nHealth +: unhealthy.*  \| </pre>.*onerror", explained);

        await Hosts[1].Swarmd.Process.StopAsync();
        await withExec.ShowsAsync("This is its last reported state");
        Assert.Contains("shop_web.1 on h1 is not listed", await manager.ShellFailsAsync(Top));

        async Task<Visit> OpenAsync(string user)
        {
            var token = (await Swarm.CtlAsync(["access", "create", .. user.Split(' ')])).Trim();
            var visit = await Visit.OpenAsync(browser, $"{tunnel.Address}/login#{token}");
            await visit.ShowsAsync("shop");
            await visit.Page.GoToAsync($"{tunnel.Address}/tasks/{task}");
            return visit;
        }
    }
}
