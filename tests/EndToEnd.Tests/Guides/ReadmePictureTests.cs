using System.Net;
using System.Text.RegularExpressions;
using PuppeteerSharp;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>
/// Deploys the tutorial's project in a terminal, and opens it in the console. The README's pictures are made as in
/// <see cref="ConsoleProjectTests"/>.
/// </summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed partial class ReadmePictureTests : LabTest
{
    private const int Port = 4280;
    private const string Domain = "counter.example.com";
    private const string Tmux = "LANG=C.UTF-8 tmux -S /run/tmux.sock";

    private const string Style = """
        <meta charset="utf-8">
        <style>
          pre { margin: 0; padding: 18px 22px; width: max-content; border-radius: 8px; background: #1b1f27;
                color: #dfe3ea; font: 14px/1.5 "DejaVu Sans Mono", "Liberation Mono", monospace; }
          .c1 { font-weight: bold; } .c2 { opacity: .6; } .c32 { color: #6fd38a; } .c33 { color: #e8c268; }
        </style>
        """;

    [Fact(
        Skip = ConsoleSwarm.BrowserIsMissing,
        SkipType = typeof(ConsoleSwarm),
        SkipUnless = nameof(ConsoleSwarm.HasBrowser))]
    public async Task HealthyProject_LooksHealthy_InATerminalAndInTheConsole()
    {
        var options = new LabOptions
        {
            Managers = 3,
            Images = [CounterProject.NodeImage, CounterProject.PostgresImage],
            SwarmdFlags = ["--listen-web", $"127.0.0.1:{Port}"],
        };
        await StartAsync(options, "curl", "node", "openssl", "pebble", "restic", "tmux", Buildx.Program);
        await Buildx.InstallAsync(Hosts[0]);
        var pebble = await Pebble.StartAsync(Lab, TimeSpan.FromDays(90));
        await Lab.Dns.AddAsync(Domain, Hosts[0]);
        await Hosts[0].ShellAsync($"swarmctl ingress enable {pebble.Flags}");

        var screen = await DeployInATerminalAsync();
        Assert.Matches($"(?s)Release 1 has succeeded.*https://{Domain}", screen);

        var target = Path.Combine(Lab.Directory, "target");
        await Hosts[0].ShellAsync($"mkdir {target}; echo 'a long password' > password");
        await Swarm.CtlAsync("backup", "enable", target, "--password-file", "password");
        var token = await Swarm.CtlAsync("access", "create", "ana", "--role", "operator");
        using var tunnel = new HostTunnel(Hosts[0], Port);
        await using var browser = await ConsoleSwarm.LaunchAsync();
        await using var visit = await Visit.OpenAsync(browser, $"{tunnel.Address}/login#{token.Trim()}");
        await visit.FollowAsync("counter");
        await visit.ShowsAsync($"https://{Domain}");
        await visit.HidesAsync("critical");
        await visit.SurveyAsync(Path.Combine(Lab.LogDirectory, "project"), "console-healthy.png");

        await SaveAsync(visit.Page, screen);
    }

    [GeneratedRegex(@"\e\[(?<code>\d*)m(?<text>[^\e]*)")]
    private static partial Regex StyledText();

    private async Task<string> DeployInATerminalAsync()
    {
        var host = Hosts[0];
        await host.RunAsync("cp", "-r", Path.Combine(BuiltPrograms.Repository, "examples", "counter"), ".");
        await host.ShellAsync($"""
            cd counter
            swarmctl compose env set DOMAIN={Domain} DB_PASSWORD=choose-one
            {Tmux} new-session -d -x 110 -y 200 'echo "$ swarmctl compose up"; swarmctl compose up; touch ../done; cat'
            """);
        await Wait.UntilAsync("up ends", async () => (await host.TryAsync("test", "-e", "done")).IsSuccess, 300);
        return (await host.ShellAsync($"{Tmux} capture-pane -ep; {Tmux} kill-server")).TrimEnd();
    }

    private async Task SaveAsync(IPage page, string screen)
    {
        var html = StyledText().Replace(WebUtility.HtmlEncode(screen), """<span class="c${code}">${text}</span>""");
        await page.GoToAsync("about:blank");
        await page.SetViewportAsync(new ViewPortOptions { Width = 1366, Height = 768, DeviceScaleFactor = 2 });
        await page.SetContentAsync($"{Style}<pre>{html}</pre>");
        var folder = Environment.GetEnvironmentVariable("CONSOLE_PICTURES");
        var file = Path.Combine(string.IsNullOrEmpty(folder) ? Lab.LogDirectory : folder, "terminal.png");
        var terminal = await page.QuerySelectorAsync("pre");
        await terminal.ScreenshotAsync(file, new ElementScreenshotOptions { OmitBackground = true });
    }
}
