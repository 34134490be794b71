using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Lab.Swarms;
using SwarmOrleans.Tests.EndToEnd.Harness;
using static SwarmOrleans.Tests.EndToEnd.Splits.ManagerMachines;

namespace SwarmOrleans.Tests.EndToEnd.Splits;

/// <summary>Three managers under the package's restart policy. h0 is the one that is forced.</summary>
public sealed class SplitTests : LabTest
{
    private Host Survivor => Hosts[0];

    private Host[] Others => [Hosts[1], Hosts[2]];

    [Fact]
    public async Task RemovedManagers_StopForGood_AlsoAfterTheyHaveElectedALeader_AndCanJoinAgain()
    {
        await using var machines = await StartMachinesAsync();
        await Lab.Network.PartitionAsync(Survivor);
        await ForceAndWaitAsync(machines);
        var status = await Swarm.TryCtlAsync("status");
        Assert.Contains("1 of 3 ready", status.StandardOutput, StringComparison.Ordinal);
        Assert.DoesNotContain("No problems found", status.StandardOutput, StringComparison.Ordinal);
        await RemoveAsync(machines, Survivor, Others);
        await UntilWritesAsync(Others[0]);

        await Lab.Network.HealAsync();
        await UntilStoppedAsync(Others);

        // Without the survivor, nobody would tell them again.
        await Lab.Network.PartitionAsync(Survivor);
        var starts = Others.Sum(host => CountInLog(host, Ready));
        await UntilStoppedAsync(Others);
        Assert.Equal(starts, Others.Sum(host => CountInLog(host, Ready)));
        Assert.False(await RunsTaskAsync(Others[0]) || await RunsTaskAsync(Others[1]));

        await Lab.Network.HealAsync();
        var aside = $"{Swarmd.StateDirectory}/removed-{machines.NodeIdOf(Others[0])}";
        var left = await LeaveAndJoinAsync(machines, Others[0]);
        Assert.Contains(aside, left, StringComparison.Ordinal);
        Assert.DoesNotContain("listed as DOWN", left, StringComparison.Ordinal);
        var services = await Others[0].RunAsync(
            Others[0].Swarmd.Program, "raft-tool", "dump-object", "Service", "--state-dir", aside);
        Assert.Contains("billing", services, StringComparison.Ordinal);
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task ForgottenFlag_NeverActsAgain_ButASecondLossCanBeForced()
    {
        await using var machines = await StartMachinesAsync();
        await machines.ForceAsync(Survivor);
        Assert.Matches("ignoring --force-new-cluster: the swarm has (a leader|quorum)", Survivor.Swarmd.Process.Log);

        await machines.LoseAsync(Others);
        await ForceAndWaitAsync(machines);
        await machines.ReturnAsync(Others);
        await Swarm.UntilReadyAsync(Hosts);

        // After a power cut, the manager with the flags is the first to start.
        await machines.LoseAsync(Hosts);
        await machines.ReturnAsync(Survivor);
        await Wait.UntilAsync("h0 waits", () => CountInLog(Survivor, "an earlier start has used it") == 1);
        await machines.ReturnAsync(Others);
        await Swarm.UntilReadyAsync(Hosts);
        Assert.Equal(1, CountInLog(Survivor, Forced));

        await machines.LoseAsync(Others);
        await ForceAndWaitAsync(machines);
        Assert.Equal(2, CountInLog(Survivor, Forced));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task TwoLeaders_KeepRunningThroughRestarts_AndReportOneRemedy(bool haveRemovedEachOther)
    {
        await using var machines = await StartMachinesAsync();
        await Lab.Network.PartitionAsync(Survivor);
        await ForceAndWaitAsync(machines);
        await UntilWritesAsync(Others[0]);
        if (haveRemovedEachOther)
        {
            await RemoveAsync(machines, Survivor, Others);
            await RemoveAsync(machines, Others[0], Survivor);
        }

        await Lab.Network.HealAsync();
        await UntilAllReportAsync();
        await Task.WhenAll(Hosts.Select(machines.RestartAsync));
        var problems = await UntilAllReportAsync();

        var problem = Assert.Single(problems.DistinctBy(each => (each.Cause, each.Remedy)));
        Assert.Equal(Problem.Types.Severity.Critical, problem.Severity);
        Assert.Contains("of h0 and of h1, h2", problem.Cause, StringComparison.Ordinal);
        Assert.Contains("swarmd leave --force", Assert.Single(problem.Remedies).Text, StringComparison.Ordinal);

        if (!haveRemovedEachOther)
        {
            await Survivor.UntilPrintsAsync("swarmctl node ls | grep -c DOWN", "2");
            await Survivor.UntilPrintsAsync("swarmctl node remove h1 2>&1 | grep -o 'split swarm'", "split swarm");
        }

        foreach (var host in Others)
        {
            await LeaveAndJoinAsync(machines, host, "--force");
        }

        await Wait.UntilAsync("one swarm", async () =>
            await GroupView.TakeAsync(Hosts) is { Count: 3 } views
            && views.All(view => view is { Writes: "h0 h1 h2", Split: null }));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task EvictedManager_ThatHasDiscardedItsLog_GivesItsFormerGroupNoVote()
    {
        await using var machines = await StartMachinesAsync();
        await machines.LoseAsync(Others);
        await ForceAndWaitAsync(machines);

        // The demotion keeps h1 from joining at once.
        await Wait.UntilAsync("h1 is demoted", () => machines.TryDemoteAsync(Survivor, Others[0]));
        await machines.ReturnAsync(Others[0]);
        await Wait.UntilAsync("h1 is evicted", () => CountInLog(Others[0], "discarding the local Raft log") > 0);
        await machines.LoseAsync([Survivor]);
        await machines.ReturnAsync(Others[1]);
        await Task.Delay(TimeSpan.FromSeconds(15), TestContext.Current.CancellationToken);

        Assert.False(await GroupView.TryWriteAsync(Others[1], "old"));
        await machines.ReturnAsync(Survivor);
        await Wait.UntilAsync("h2 joins h0", async () =>
            await GroupView.TakeAsync([Survivor, Others[1]]) is [{ Writes: "h0 h2", Split: null }, _]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task EvictedManagers_ThatReturnWhileTheSurvivorStallsOrRestarts_JoinIt(bool restarts)
    {
        await using var machines = await StartMachinesAsync();
        await machines.LoseAsync(Others);
        await ForceAndWaitAsync(machines);

        if (restarts)
        {
            await machines.WhileStoppedAsync(Survivor, async () =>
            {
                await ReturnOthersAsync();
                await Survivor.Swarmd.StartAsync();
            });
        }
        else
        {
            await Survivor.Swarmd.Process.FreezeAsync();
            await ReturnOthersAsync();
            await Survivor.Swarmd.Process.ThawAsync();
        }

        await Wait.UntilAsync("one swarm", async () =>
            await GroupView.TakeAsync(Hosts) is { Count: 3 } views
            && views.All(view => view is { Writes: "h0 h1 h2", Split: null }));

        async Task ReturnOthersAsync()
        {
            await machines.ReturnAsync(Others);
            await Wait.UntilAsync("they wait", () => Others.All(host => CountInLog(host, "not voting yet") > 0));

            // Meanwhile they must not pass for an empty swarm.
            foreach (var command in new[] { "service ls", "cluster backup state --stale --passphrase-file key" })
            {
                var result = await Others[0].TryAsync("sh", "-c", $"echo a-passphrase > key; swarmctl {command}");
                Assert.False(result.IsSuccess, result.StandardOutput);
                Assert.Matches("does not have a leader|is starting", result.StandardError);
            }
        }
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Agent_StaysWithItsGroup_WhileThatHasNoLeader()
    {
        await using var machines = await StartMachinesAsync();
        await Lab.Network.PartitionAsync(Survivor);
        await ForceAndWaitAsync(machines);
        await UntilWritesAsync(Others[0]);
        await Lab.Network.HealAsync();
        await UntilAllReportAsync();

        await machines.LoseAsync([Others[1]]);
        await Wait.UntilAsync("h0 refuses h1", () => CountInLog(Others[0], "stays with the other group") > 0);
        await machines.ReturnAsync(Others[1]);

        await UntilAllReportAsync();
        await Others[0].UntilPrintsAsync("swarmctl node ls | grep -c READY", "2");
        await Survivor.UntilPrintsAsync("swarmctl node ls | grep -c READY", "1");
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task CopyBesideItsOriginal_IsForced_AndItsRemovalsStopNoManager(bool isCutOff)
    {
        await StartAsync(OptionsFor(3) with { Managers = 0 }, "pgrep");
        await Survivor.Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Survivor);
        await Swarm.JoinAsync(Hosts[1], asManager: true);
        var copy = Hosts[2];
        await copy.Swarmd.CopyStateAsync(Survivor);
        await UntilWritesAsync(Survivor);

        if (isCutOff)
        {
            await Lab.Network.PartitionAsync(copy);
        }

        await copy.Swarmd.StartAsync(ForceFlag);
        await UntilWritesAsync(copy);
        await copy.RunAsync("swarmctl", "node", "demote", "h1");
        await copy.UntilPrintsAsync("swarmctl node remove --force h1 && echo removed", "removed");
        await Lab.Network.HealAsync();

        await Wait.UntilAsync("the original reports the copy", async () =>
            await GroupView.TakeAsync([Hosts[1]]) is [{ Split: not null }]);
        await Hosts[1].Swarmd.RestartAsync();
        await Wait.UntilAsync("the original reports it again", async () =>
            await GroupView.TakeAsync([Hosts[1]]) is [{ Split: not null }]);
        Assert.Equal(0, CountInLog(Hosts[1], Removed));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task RemovedManager_RemovesItsContainers_AndKeepsTheirVolumes()
    {
        await StartAsync(new LabOptions { Managers = 3 });
        var removed = Hosts[2];
        await Swarm.CtlAsync(
            "service", "create", "--name", "db", "--image", "tiny", "--constraint", "node.hostname==h2",
            "--mount", "type=volume,target=/data", "--network", "none", "--detach=false");
        var volume = (await removed.RunAsync("docker", "volume", "ls", "--quiet")).Trim();
        await removed.Swarmd.Process.KillAsync();
        await Swarm.CtlAsync("node", "demote", "h2");
        await Survivor.UntilPrintsAsync("swarmctl node remove --force h2 > /dev/null && echo removed", "removed");

        await removed.Swarmd.StartAsync();

        Assert.Equal(1, await removed.Swarmd.Process.WaitForExitAsync());
        Assert.Equal(1, CountInLog(removed, Removed));
        Assert.Empty((await removed.RunAsync("docker", "ps", "--all", "--quiet")).Trim());
        Assert.NotEmpty(volume);
        Assert.Equal(volume, (await removed.RunAsync("docker", "volume", "ls", "--quiet")).Trim());
    }

    private static Task UntilWritesAsync(Host host) =>
        Wait.UntilAsync($"{host} takes writes", () => GroupView.TryWriteAsync(host, $"probe-{Guid.NewGuid():n}"));

    private static async Task RemoveAsync(ManagerMachines machines, Host manager, params Host[] targets)
    {
        foreach (var target in targets)
        {
            await Wait.UntilAsync($"{manager} removes {target}", () => machines.TryRemoveAsync(manager, target));
        }
    }

    // One more start of each ends with the removal.
    private static Task UntilStoppedAsync(Host[] hosts)
    {
        var before = hosts.ToDictionary(host => host, host => CountInLog(host, Removed));
        return Wait.UntilAsync("they stop", () => hosts.All(host => CountInLog(host, Removed) > before[host]));
    }

    private async Task<ManagerMachines> StartMachinesAsync()
    {
        await StartAsync(OptionsFor(3), "pgrep");
        return await ManagerMachines.StartAsync(Lab);
    }

    private async Task ForceAndWaitAsync(ManagerMachines machines)
    {
        await machines.ForceAsync(Survivor);
        await UntilWritesAsync(Survivor);
    }

    private async Task<List<Problem>> UntilAllReportAsync()
    {
        List<Problem> problems = [];
        await Wait.UntilAsync("both groups take writes, and report the split", async () =>
        {
            var views = await GroupView.TakeAsync(Hosts) ?? [];
            problems = [.. views.Select(view => view.Split).OfType<Problem>()];
            return problems.Count == 3 && views.Select(view => view.Writes).SequenceEqual(["h0", "h1 h2", "h1 h2"]);
        });
        return problems;
    }

    private async Task<string> LeaveAndJoinAsync(ManagerMachines machines, Host host, params string[] flags)
    {
        var said = "";
        await machines.WhileStoppedAsync(host, async () =>
        {
            said = await host.RunAsync(host.Swarmd.Program, ["leave", "--executor", "process", .. flags]);
            await Swarm.JoinAsync(host, asManager: true);
        });
        return said;
    }
}
