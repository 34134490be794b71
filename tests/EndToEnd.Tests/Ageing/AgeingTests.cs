using System.Diagnostics;
using System.Globalization;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Ageing;

/// <summary>
/// Months of a team's work in an hour, or in AGEING_MINUTES, on three managers with small disks.
/// </summary>
[Collection(typeof(Exclusive))]
[Trait(Tier.Trait, Tier.Extended)]
public sealed class AgeingTests : LabTest
{
    [Fact]
    public async Task Swarm_GrowsOnlyUpToItsLimits()
    {
        var minutes = Environment.GetEnvironmentVariable("AGEING_MINUTES") ?? "60";
        var third = TimeSpan.FromMinutes(int.Parse(minutes, CultureInfo.InvariantCulture)) / 3;
        await StartSwarmAsync();
        var team = new Team(Lab);
        await team.SetUpAsync();

        // A restart hides a leak, so two hosts run undisturbed after the first third.
        await RunAsync(team, third, restarted: Hosts);
        var before = await RunAsync(team, third, restarted: [Hosts[2]]);
        var after = await RunAsync(team, third, restarted: [Hosts[2]]);

        await team.RollBackToOldestAsync();
        await team.CheckRowsAndJobsAsync();
        var violations = before.Zip(after, Gauges.Judge).OfType<string>().ToList();
        Assert.True(violations.Count == 0, string.Join('\n', violations));
        Assert.All(Hosts, host => Assert.Contains("which has freed", host.Swarmd.Process.Log));
    }

    private static void Note(string text) => TestContext.Current.TestOutputHelper?.WriteLine(text);

    private static async Task RestartAsync(Team team, Host host)
    {
        foreach (var daemon in Daemon.All)
        {
            await team.UntilBetweenJobsAsync();
            Note($"restarting the {daemon.Name} of {host}");
            await daemon.RestartAsync(host);
            await team.UntilWellAsync();
        }
    }

    private async Task StartSwarmAsync()
    {
        var options = new LabOptions
        {
            Managers = 0,
            ClientEngine = true,
            DiskMegabytes = 1024,
            Images = [LabImage.Tiny, LabImage.Postgres],
            SwarmdFlags = ["--listen-metrics", Gauges.MetricsAddress],
        };
        await StartAsync(options, "restic", "curl", "pgrep");

        // The package's native program runs no startup hook.
        var swarmd = BuiltPrograms.Find("Node", "swarmd");
        var script = $"""
            #!/bin/sh
            DOTNET_STARTUP_HOOKS='{typeof(TestLab).Assembly.Location}' exec '{swarmd}' "$@"
            """;
        foreach (var host in Hosts)
        {
            host.Swarmd.Program = $"{Host.Home}/measured-swarmd";
            await host.WriteAsync(host.Swarmd.Program, script, executable: true);
        }

        await Swarm.CreateAsync(managers: 3);
    }

    private async Task<List<Sample>> RunAsync(Team team, TimeSpan duration, IReadOnlyList<Host> restarted)
    {
        var restarts = new Queue<Host>(restarted);
        var watch = Stopwatch.StartNew();
        while (watch.Elapsed < duration || restarts.Count > 0)
        {
            await team.WorkAsync();
            Note($"{watch.Elapsed:mm\\:ss} release {team.Version}");
            if (restarts.TryDequeue(out var host))
            {
                await RestartAsync(team, host);
            }
        }

        await team.UntilBetweenJobsAsync();
        var samples = await Gauges.ReadAsync(Hosts);
        Note(Gauges.Table(samples));
        return Gauges.Comparable(samples);
    }
}
