using SwarmOrleans.Cli.Commands.Nodes;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ClusterRebootTests
{
    private static readonly RebootOptions All = new([], []);

    [Theory]
    [InlineData(4, "m4 m2 m3 m1")]
    [InlineData(2, "m2 m1")]
    public async Task KilledAtAnyStep_AnotherLaptopFinishes_AndNothingRunsTwice(int size, string order)
    {
        var expected = order.Split(' ').SelectMany(name => new[] { $"{name} runs update", $"{name} reboots" });
        for (var steps = 0; ; steps++)
        {
            using var swarm = await CreateAsync(size);
            swarm.Key = new UnlockKey(new byte[32]);
            var options = All with { Command = "update", UnlockKey = swarm.Key };
            await swarm.KillAfterAsync(steps, () => swarm.RebootAsync(options));

            // Once the last machine is done, the same command is a new one.
            if (swarm.Output.ToString().Contains("m1: rebooted", StringComparison.Ordinal))
            {
                Assert.Equal(size < 3, swarm.Output.ToString().Contains("fewer than three", StringComparison.Ordinal));
                return;
            }

            swarm.ChangeLaptop();
            await swarm.RebootAsync(options);
            Assert.Equal(expected, swarm.Events);
            Assert.All(swarm.Machines, machine => Assert.True(machine.Serves));
            Assert.Null(swarm.Lease);
        }
    }

    [Fact]
    public async Task Update_RebootsForANewerKernel_AndNamesWhatIsHeldBack_AlsoAfterAKill()
    {
        var options = All with { Updates = true, IfRequired = true };
        for (var steps = 0; ; steps++)
        {
            using var swarm = await CreateAsync(3);
            swarm.Machines[1].Facts["offered-kernel"] = "6.1.0-31-amd64";
            swarm.Machines[2].Facts["held"] = "docker.io";
            var wasKilled = await swarm.KillAfterAsync(steps, () => swarm.RebootAsync(options));
            if (wasKilled)
            {
                await swarm.RebootAsync(options);
            }

            Assert.Equal(["m2 updates", "m2 reboots", "m3 updates", "m1 updates"], swarm.Events.Distinct());
            Assert.Single(swarm.Events, "m2 reboots");
            Assert.Contains("m3: Warning: held back: docker.io", swarm.Output.ToString());
            if (!wasKilled)
            {
                return;
            }
        }
    }

    [Fact]
    public async Task TasksThatDoNotReturn_StopIt_AlsoWhenItIsRepeated()
    {
        using var swarm = await CreateAsync(3);
        swarm.StartTime = TimeSpan.FromHours(5);

        Assert.Contains("db has 0 of 1 replicas ready", await RefusalAsync(swarm, All));
        Assert.Contains("Not finished: m2, m3, m1", await RefusalAsync(swarm, All));

        Assert.Equal(["m2 reboots"], swarm.Events);
    }

    [Fact]
    public async Task TaskThatReturnsWithoutItsData_StopsIt()
    {
        using var swarm = await CreateAsync(3);
        var left = new Problem { Id = "left", Kind = "volume-warning", Object = new(), Cause = "db starts empty" };
        swarm.Problems = () => swarm.Events.Count > 0 ? [left] : [];

        Assert.Contains("db starts empty", await RefusalAsync(swarm, All));
        Assert.Equal(["m2 reboots"], swarm.Events);
    }

    [Fact]
    public async Task FailedCommand_DryRun_AndMissingKey_RebootNothing()
    {
        using var swarm = await CreateAsync(3);
        await RefusalAsync(swarm, All with { Command = "false" });
        Assert.Null(swarm.Lease);

        swarm.IsDryRun = true;
        await swarm.RebootAsync(All);
        Assert.Matches("m1: would reboot\nm1: Warning: db will be down", swarm.Output.ToString());

        swarm.IsDryRun = false;
        swarm.Key = new UnlockKey(new byte[32]);
        Assert.Contains("--unlock-key-file: is required", await RefusalAsync(swarm, All));
        Assert.Empty(swarm.Events);
    }

    [Fact]
    public async Task Selection_IsByNameAndByNeed_AndAFinishedCommandIsForgotten()
    {
        using var swarm = await CreateAsync(3);
        swarm.Machines[2].Facts["reboot-required"] = "yes";

        await swarm.RebootAsync(All with { IfRequired = true });
        await swarm.RebootAsync(new(["m2"], []));
        await swarm.RebootAsync(new(["m2"], []));

        Assert.Equal(["m3 reboots", "m2 reboots", "m2 reboots"], swarm.Events);
    }

    [Theory]
    [InlineData("ssh://m3", "it is not node m2 of this swarm")]
    [InlineData("ssh://-oProxyCommand=x", "m2: no ssh destination answers")]
    public async Task WrongDestinationOfTheSwarm_IsRefused_UnlessTheLaptopHasItsOwn(string stored, string cause)
    {
        using var swarm = await CreateAsync(3);
        swarm.Machines[1].Stored.SshDestination = stored;
        await swarm.RebootAsync(new(["m2"], []));
        Assert.Empty(swarm.StrictUrls);

        swarm.ChangeLaptop();
        Assert.Contains(cause, await RefusalAsync(swarm, new(["m2"], [])));
        Assert.Equal(["ssh://m3"], swarm.StrictUrls);

        await swarm.RebootAsync(new(["m2"], ["ssh://m2"]));
        Assert.Equal("ssh://m2", swarm.Machines[1].Stored.SshDestination);
        Assert.Equal(["m2 reboots", "m2 reboots"], swarm.Events);
    }

    private static async Task<ModelSwarm> CreateAsync(int size)
    {
        var swarm = new ModelSwarm(size);
        await swarm.CreateAsync();
        swarm.Events.Clear();
        return swarm;
    }

    private static async Task<string> RefusalAsync(ModelSwarm swarm, RebootOptions options) =>
        (await Assert.ThrowsAsync<CommandException>(() => swarm.RebootAsync(options))).Message;
}
