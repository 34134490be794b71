using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Moves of two volumes between a node of 0.4.0 and a current one, under the manager of either.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class MixedMoveTests : BackupLabTest
{
    private static readonly string Files = $"{DataOf("one")}/log {DataOf("two")}/log";

    private int _writes;

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Move_WorksBothWays(bool hasNewManager)
    {
        var old = Environment.GetEnvironmentVariable("OLD_SWARMD");
        Assert.SkipWhen(old is null, "needs OLD_SWARMD, the path of that release's swarmd");
        await StartAsync(new LabOptions { Hosts = 2, Swarmd = old! });
        var current = Hosts[hasNewManager ? 0 : 1];
        var earlier = Hosts[hasNewManager ? 1 : 0];
        current.Swarmd.Program = BuiltPrograms.Swarmd;
        await current.Swarmd.RestartAsync();
        await Wait.UntilAsync(
            "it is upgraded",
            async () => NodeCapabilities.ReversibleMoves.IsSupportedBy(await Swarm.NodeAsync(current)));
        await Swarm.UntilReadyAsync(Hosts);
        await CtlAsync($"node pause {current}");
        await CtlAsync(
            "service create --name db --volume-affinity require --mount type=volume,src=one,dst=/1,volume-label=a=b "
            + "--mount type=volume,src=two,dst=/2 tiny");
        await Swarm.UntilRunningAsync("db");
        await CtlAsync($"node activate {current}");

        await MoveAsync(earlier, current, "");
        Assert.Equal("one\n", await current.ShellAsync("docker volume ls -qf label=a=b"));
        foreach (var (source, target) in new[] { (current, earlier), (earlier, current) })
        {
            if (hasNewManager)
            {
                await FailBetweenTheSwapsAsync(source, target);
            }

            await MoveAsync(source, target, "--force");
        }

        var asides = await current.ShellAsync($"cat {DataOf("*-aside-*")}/log 2>/dev/null || true");
        Assert.Equal(hasNewManager ? "" : "1\n2\n1\n2\n", asides);
        Assert.Empty(await earlier.ShellAsync("docker volume ls -qf name=aside"));
    }

    private async Task MoveAsync(Host source, Host target, string flags)
    {
        var content = await WriteAsync(source);
        await CtlAsync($"volume move one --to {target} {flags}");
        Assert.Equal(content, await target.ShellAsync($"cat {Files}"));
        Assert.Single(await target.Engine.ContainersAsync("db"));
    }

    // A mount point cannot be renamed, so the second swap fails.
    private async Task FailBetweenTheSwapsAsync(Host source, Host target)
    {
        await WriteAsync(source);
        var former = await target.ShellAsync($"cat {Files}; mount --bind {DataOf("two")} {DataOf("two")}");
        var output = await FailsAsync(Swarm.Contact, $"swarmctl volume move one --to {target} --force");
        Assert.Matches("rolled back: .*replace .*/two/", output);
        Assert.Equal(former, await target.ShellAsync($"umount {DataOf("two")}; cat {Files}"));
        Assert.Empty(await target.ShellAsync("docker volume ls -qf name=aside"));
        Assert.Single(await source.Engine.ContainersAsync("db"));
    }

    private Task<string> WriteAsync(Host host) =>
        host.ShellAsync($"echo {++_writes} | tee -a {Files} > /dev/null; cat {Files}");
}
