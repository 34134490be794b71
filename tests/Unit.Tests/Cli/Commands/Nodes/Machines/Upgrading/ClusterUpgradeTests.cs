using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;
using static SwarmOrleans.Tests.Unit.CommandLine.ClusterCreationTests;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ClusterUpgradeTests
{
    [Fact]
    public async Task Backup_ThenFollowers_ThenTheLeader_ThenWorkers()
    {
        using var swarm = await StartAsync(4);
        swarm.IsDryRun = true;
        await swarm.UpgradeAsync("0.5.0");
        Assert.Empty(swarm.Events);

        swarm.IsDryRun = false;
        await swarm.UpgradeAsync("0.5.0");
        await swarm.UpgradeAsync("0.5.0");
        Assert.Equal(["backup", "m2 restarts", "m3 restarts", "m1 restarts", "m4 restarts"], swarm.Events);
        await RefusesAsync("0.4.0 is a downgrade", swarm.UpgradeAsync("0.4.0"));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task KilledAfterAnyStep_WithAutolock_ARepetitionRestartsNoNodeTwice(int size)
    {
        var wasKilled = true;
        for (var steps = 0; wasKilled; steps++)
        {
            using var swarm = await StartAsync(size);
            swarm.Key = UnlockKey.Create();
            wasKilled = await swarm.KillAfterAsync(steps, () => swarm.UpgradeAsync("0.5.0", swarm.Key));
            await swarm.UpgradeAsync("0.5.0", swarm.Key);

            Assert.Equal(size, swarm.Events.Count(entry => entry != "backup"));
            Assert.All(swarm.Machines, machine => Assert.True(machine is { Serves: true, Reported: "0.5.0" }));
            Assert.DoesNotContain(swarm.Key.Text, swarm.Output.ToString());
        }
    }

    [Theory]
    [InlineData(1, "0.5.0", "does not answer")]
    [InlineData(3, "0.5.0", "has quorum")]
    [InlineData(3, "0.4.0", "has quorum")]
    public async Task BrokenPackage_StopsAfterOneManager_WhichAnotherRepairs(int size, string next, string state)
    {
        using var swarm = await StartAsync(size);
        await RefusesAsync($"The swarm {state}", swarm.UpgradeAsync(ModelSwarm.Broken));
        await RefusesAsync("does not start", swarm.UpgradeAsync(ModelSwarm.Broken));
        Assert.Single(swarm.Machines, machine => !machine.IsUp);

        await RefusesAsync("downgrade", swarm.UpgradeAsync("0.3.0"));
        await swarm.UpgradeAsync(next);
        Assert.All(swarm.Machines, machine => Assert.True(machine.Serves && machine.Reported == next));
    }

    [Fact]
    public async Task NewProblem_StopsARepetitionToo_UnlessIgnored()
    {
        using var swarm = await StartAsync(3);
        var old = new Problem { Id = "a", Kind = "crash-loop", Object = new() };
        var caused = new Problem { Id = "b", Kind = "no-overlay", Object = new() };
        swarm.Problems = () => swarm.Events.Contains("m2 restarts") ? [old, caused] : [old];

        await RefusesAsync("--ignore-problem no-overlay", swarm.UpgradeAsync("0.5.0"));
        await RefusesAsync("Not upgraded: m2, m3, m1", swarm.UpgradeAsync("0.5.0"));
        Assert.Equal(0, await swarm.UpgradeAsync("0.5.0", null, "no-overlay"));
    }

    [Fact]
    public async Task ProblemThatOnlyTheNewVersionReports_StopsNothing()
    {
        using var swarm = await StartAsync(3);
        var seenNow = new Problem { Id = "a", Kind = "of-a-later-version", Object = new() };
        swarm.Problems = () => swarm.Events.Contains("m2 restarts") ? [seenNow] : [];

        await swarm.UpgradeAsync("0.5.0");

        Assert.All(swarm.Machines, machine => Assert.Equal("0.5.0", machine.Reported));
    }

    [Theory]
    [InlineData("old manager", "m1: a running swarm cannot be upgraded .* on all managers and then on all workers")]
    [InlineData("old worker", "m4: a running swarm cannot be upgraded .* stop swarmd there")]
    [InlineData("macvlan", "m4: its overlay networks are still .* drain the node")]
    [InlineData("restore", "volume data is being restored .*swarmctl volume cancel data")]
    public async Task WhatTheNewVersionCannotContinue_IsRefused_BeforeAnyChange(string cause, string message)
    {
        using var swarm = await StartAsync(4);
        swarm.Machines[0].IsTooOld = cause == "old manager";
        swarm.Machines[3].IsTooOld = cause == "old worker";
        swarm.Machines[3].Facts["macvlan"] = cause == "macvlan" ? "yes" : "";
        swarm.Restores.Add(new VolumeRestore { Volume = "data", Progress = cause == "restore" ? null : new() });

        await RefusesAsync(message, swarm.UpgradeAsync("0.5.0"));

        Assert.Empty(swarm.Events);
    }

    [Theory]
    [InlineData(ProtocolLevels.Oldest)]
    [InlineData(ProtocolLevels.Current)]
    public async Task DryRun_NamesTheServicesThatBeginToWaitForTheirData(uint level)
    {
        using var swarm = await StartAsync(1);
        swarm.Machines[0].Level = level;
        swarm.IsDryRun = true;
        ServiceSpec[] specs =
        [
            ClaimWorld.Spec("files", "/srv/files"),
            ClaimWorld.Spec("db", "data"),
            ClaimWorld.Spec("web", ""),
            ClaimWorld.Spec("cache", "keys", affinity: VolumeAffinity.Prefer),
            ClaimWorld.Spec("waiting", "rows", affinity: VolumeAffinity.Require),
        ];
        swarm.Services.AddRange(specs.Select(spec => new Service { Spec = spec }));

        await swarm.UpgradeAsync("0.5.0");

        var names = Regex.Match($"{swarm.Output}", @"wait for the node that has their data: (.*?)\.").Groups[1].Value;
        Assert.Equal(level == ProtocolLevels.Oldest ? "db, files" : "", names);
    }

    [Fact]
    public async Task OldWorkerThatIsDown_HoldsNothingUp()
    {
        using var swarm = await StartAsync(4);
        swarm.Machines[3].IsTooOld = true;
        swarm.Machines[3].IsUp = false;

        await RefusesAsync(@"not upgraded:\s+m4: it last ran a swarmd older", swarm.UpgradeAsync("0.5.0"));

        Assert.All(swarm.Managers, machine => Assert.Equal("0.5.0", machine.Reported));
    }

    [Fact]
    public async Task MissingManagerOrWrongKey_ChangesNothing()
    {
        using var swarm = await StartAsync(3);
        swarm.Key = UnlockKey.Create();
        await RefusesAsync("is required", swarm.UpgradeAsync("0.5.0"));
        await RefusesAsync("not this swarm's", swarm.UpgradeAsync("0.5.0", UnlockKey.Create()));

        swarm.Machines[2].IsUp = false;
        await RefusesAsync("manager m3", swarm.UpgradeAsync("0.5.0", swarm.Key));
        Assert.Empty(swarm.Events);
    }

    [Fact]
    public async Task UnreachableWorker_IsNamed_AfterTheOthersAreUpgraded()
    {
        using var swarm = await StartAsync(2);
        swarm.Machines[1].HasSsh = false;

        await RefusesAsync(@"not upgraded:\s+m2", swarm.UpgradeAsync("0.5.0"));
        Assert.Equal("0.5.0", swarm.Machines[0].Reported);
        Assert.Contains("interrupts quorum", swarm.Output.ToString());
    }

    [Fact]
    public async Task WorkerThatDiesAfterReportingTheBuild_FailsARepetitionToo()
    {
        using var swarm = await StartAsync(2);
        var caused = new Problem { Id = "a", Kind = "no-overlay", Object = new() };
        swarm.Problems = () => swarm.Events.Contains("m2 restarts") ? [caused] : [];
        await RefusesAsync("Not upgraded: m2", swarm.UpgradeAsync("0.5.0"));
        swarm.Machines[1].IsUp = false;
        swarm.Machines[1].HasSsh = false;

        await RefusesAsync(@"not upgraded:\s+m2", swarm.UpgradeAsync("0.5.0"));
    }

    private static async Task<ModelSwarm> StartAsync(int size)
    {
        var swarm = new ModelSwarm(size);
        await swarm.CreateAsync();
        swarm.Events.Clear();
        return swarm;
    }
}
