using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class LeavingMachineTests
{
    [Fact]
    public async Task Retirement_KilledAtAnyStep_IsFinishedFromAnotherLaptop()
    {
        for (var steps = 0; ; steps++)
        {
            using var swarm = await CreateAsync();
            if (!await swarm.KillAfterAsync(steps, () => swarm.RetireAsync("m2")))
            {
                Assert.Equal(["ssh://m1", "ssh://m3"], swarm.Contexts.Get("prod").Endpoints);
                return;
            }

            swarm.ChangeLaptop();
            await swarm.RetireAsync("m2");
            Assert.True(swarm.Machines[1].IsRemoved);
            Assert.DoesNotContain("certificate", swarm.Machines[1].Facts.Keys);
        }
    }

    [Fact]
    public async Task Retirement_ThatABackupOvertakes_GoesOn()
    {
        using var swarm = await CreateAsync();
        swarm.Events.Add("backup begins");

        await swarm.RetireAsync("m2");

        Assert.DoesNotContain("backup begins", swarm.Events);
        Assert.True(swarm.Machines[1].IsRemoved);
    }

    [Fact]
    public async Task Retirement_WithoutItsMachine_RemovesNoRunningNode()
    {
        using var swarm = await CreateAsync();
        swarm.Machines[1].HasSsh = false;
        Assert.Contains("has yet to leave", await RefusalAsync(swarm.RetireAsync("m2")));

        swarm.ChangeLaptop();
        swarm.Machines[1].Stored.SshDestination = "ssh://m3";
        Assert.Contains("m3: it is not node m2", await RefusalAsync(swarm.RetireAsync("m2")));
        Assert.All(swarm.Machines[..3], machine => Assert.True(machine.IsUp && !machine.IsRemoved));
    }

    [Fact]
    public async Task Replacement_KilledAtAnyStep_KeepsTheRole_AndRestoresOnce()
    {
        for (var steps = 0; ; steps++)
        {
            using var swarm = await CreateAsync();
            swarm.Machines[1].IsUp = false;
            swarm.Machines[1].HasSsh = false;
            if (!await swarm.KillAfterAsync(steps, () => swarm.ReplaceAsync("m2", "m4")))
            {
                return;
            }

            swarm.ChangeLaptop();
            Assert.Equal(0, await swarm.ReplaceAsync("m2", "m4"));
            Assert.Equal(["restoring on m4", "restored"], swarm.Events);
            Assert.Equal(["m1", "m3", "m4"], swarm.Managers.Select(manager => manager.Name));
            Assert.True(swarm.Machines[1].IsRemoved);
        }
    }

    [Fact]
    public async Task Replacement_ChangesNothing_WhileTheMachineAnswersOrTheUserDeclines()
    {
        using var swarm = await CreateAsync();
        swarm.Machines[1].IsUp = false;
        Assert.Contains("still answers", await RefusalAsync(swarm.ReplaceAsync("m2", "m4")));
        Assert.Contains("that node's own machine", await RefusalAsync(swarm.ReplaceAsync("m2", "m2")));

        swarm.Machines[1].HasSsh = false;
        Assert.Contains("is a member already", await RefusalAsync(swarm.ReplaceAsync("m2", "m3")));
        Assert.Equal("no", await RefusalAsync(swarm.ReplaceAsync("m2", "m4", agrees: false)));

        Assert.Contains("m2: data loses a day", swarm.Output.ToString());
        Assert.Equal(["m1", "m2", "m3"], swarm.Managers.Select(manager => manager.Name));
    }

    [Fact]
    public async Task Replacement_WhoseServiceStaysDown_IsNoSuccess()
    {
        using var swarm = await CreateAsync();
        swarm.Machines[1].IsUp = false;
        swarm.Machines[1].HasSsh = false;
        swarm.ServesFrom = DateTimeOffset.MaxValue;

        Assert.Equal(1, await swarm.ReplaceAsync("m2", "m4"));
        Assert.Contains("but service db has 0 of 1 replicas ready", swarm.Output.ToString());
    }

    [Fact]
    public async Task Replacement_WhoseLastCheckFindsAProblem_SaysWhyItFails()
    {
        using var swarm = await CreateAsync();
        swarm.Machines[1].IsUp = false;
        swarm.Machines[1].HasSsh = false;
        swarm.Findings.Add(new Finding { Hostname = "route shop.test", Text = "it resolves to a removed node" });

        Assert.Equal(1, await swarm.ReplaceAsync("m2", "m4"));
        Assert.Contains("node m2, but the check above has found problems", swarm.Output.ToString());
    }

    [Fact]
    public async Task PurgedAndRemovedMachine_IsToldHowToJoinAgain()
    {
        using var swarm = await CreateAsync();
        var purged = swarm.Machines[2];
        purged.Facts.Remove("package-status");
        purged.Facts["state"] = "/var/lib/swarmd";
        purged.IsUp = false;
        purged.IsRemoved = true;

        Assert.Matches("removed .* mv -T /var/lib/swarmd", await RefusalAsync(swarm.AddAsync("m3", NodeRole.Worker)));
    }

    private static async Task<ModelSwarm> CreateAsync()
    {
        var swarm = new ModelSwarm(4);
        await swarm.CreateAsync("m1", "m2", "m3");
        swarm.Events.Clear();
        return swarm;
    }

    private static async Task<string> RefusalAsync(Task command) =>
        (await Assert.ThrowsAsync<CommandException>(() => command)).Message;
}
