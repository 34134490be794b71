using System.Diagnostics;
using System.Globalization;
using System.Text.RegularExpressions;
using SwarmOrleans.Lab.Traffic;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Outages;

/// <summary>Load, packet loss and restarts of swarmd are no outage. STRESS_MINUTES sets the length.</summary>
[Collection(typeof(Exclusive))]
[Trait(Tier.Trait, Tier.Extended)]
public sealed class ProbeStressTests : OutageTest
{
    private static readonly TimeSpan Length = TimeSpan.FromMinutes(
        int.Parse(Environment.GetEnvironmentVariable("STRESS_MINUTES") ?? "10", CultureInfo.InvariantCulture));

    private static readonly TimeSpan RestartInterval = TimeSpan.FromSeconds(45);

    [Fact]
    public async Task LoadLossAndRestarts_CauseNoProblem_AndMoveNoTask()
    {
        await DeployAsync(new LabOptions { Managers = 3 });
        var containers = await ContainersAsync();
        foreach (var host in Hosts)
        {
            await BlockAsync(host, "numgen random mod 100 < 2");
            var loop = $"timeout {Length.TotalSeconds} sh -c 'while :; do :; done'";
            await host.StartAsync("load", "sh", "-c", $"for i in $(seq $(nproc)); do {loop} & done; wait");
        }

        var calls = new List<WgetCall>();
        var problems = new List<string>();
        var restarts = 0;
        for (var watch = Stopwatch.StartNew(); watch.Elapsed < Length; restarts++)
        {
            var loads = await StartCallsAsync();
            var host = Hosts[restarts % Hosts.Count];
            await host.Swarmd.RestartAsync();
            await Swarm.UntilReadyAsync(Hosts);
            while (watch.Elapsed < (restarts + 1) * RestartInterval)
            {
                var status = await Hosts[(restarts + 1) % Hosts.Count].ShellAsync(Status);
                var listed = status.Lines().Where(line => Regex.IsMatch(line, "^(WARNING|CRITICAL)"));

                // That one is true while the restarted manager is starting.
                problems.AddRange(listed.Where(line => !Regex.IsMatch(line, $"node {host}, .*: unreachable from")));
                await Task.Delay(TimeSpan.FromSeconds(5), Stop);
            }

            calls.AddRange((await Task.WhenAll(loads.Select(load => load.StopAsync()))).SelectMany(c => c));
        }

        var suspicions = Hosts.Sum(host => Regex.Count(host.Swarmd.Process.Log, "does not answer probes"));
        var failed = calls.Count(call => call.HasFailed);
        Print($"{restarts} restarts, {suspicions} suspicions, {failed} of {calls.Count} calls failed");
        Assert.True(problems.Count == 0, string.Join('\n', problems));
        Assert.Equal(containers, await ContainersAsync());
    }

    private async Task<string[]> ContainersAsync() =>
        [.. (await Task.WhenAll(Hosts.Select(host => host.Engine.ContainersAsync()))).SelectMany(ids => ids)];
}
