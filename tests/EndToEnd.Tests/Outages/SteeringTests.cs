using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Outages;

/// <summary>New connections avoid a machine that has failed, or that shuts down.</summary>
public sealed class SteeringTests : OutageTest
{
    [Fact]
    public async Task BlockedOverlay_AndAShutdown_FailNoCall_AndMoveNoTask()
    {
        await DeployAsync(new LabOptions { Hosts = 2 });
        var containers = await Victim.Engine.ContainersAsync();
        using var established = await ConnectToReplicaAsync(Victim);

        await BlockAsync(Victim);
        await AssertNoCallFailsAsync(await StartCallsAsync(), () => UntilUsesAsync(replicas: 1));
        Assert.Equal(2, (await Survivor.LookUpAsync("shop_web", "tasks.rr")).Length);
        await UnblockAsync(Victim);
        await UntilUsesAsync(replicas: 2);
        await established.SendAsync("x"u8.ToArray(), Stop);
        Assert.Equal(1, await established.ReceiveAsync(new byte[1], Stop));
        established.Close();
        Assert.Equal(containers, await Victim.Engine.ContainersAsync());

        await AssertNoCallFailsAsync(await StartCallsAsync("slow"), async () =>
        {
            await Wait.UntilAsync(
                "a request has begun", async () => await Victim.InsideAsync("shop_web", "ls /tmp/began") != "");
            await Victim.ShutDownAsync();
        });
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task PowerCut_FailsNoNewConnection_WithoutQuorum_OrAtTheNextBoot()
    {
        await DeployAsync(new LabOptions { Managers = 3 });
        await TestLab.PowerOffAsync(Victim, Hosts[2]);
        await AssertNoCallFailsAsync(await StartCallsAsync(), async () =>
        {
            await UntilUsesAsync(replicas: 1);
            await Survivor.Swarmd.RestartAsync();
            await Survivor.UntilPrintsAsync(Status, "quorum is lost");
            await Victim.PowerOnAsync();
            await UntilUsesAsync(replicas: 2);
        });
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Shutdown_NeedsNoQuorum_AndEndsWithTheNextStart()
    {
        await DeployAsync(new LabOptions { Managers = 3 });
        var containers = await Victim.Engine.ContainersAsync();
        await Hosts[2].PowerOffAsync();
        await Swarm.UntilNodeAsync(Hosts[2], NodeStatus.Types.State.Down);

        await Victim.Swarmd.RestartAsync();
        await Wait.UntilAsync("it is ready again", () => Regex.Count(Victim.Swarmd.Process.Log, "node is ready") == 2);
        Assert.DoesNotContain("withdrawn its backends", Survivor.Swarmd.Process.Log);
        await Victim.StopSwarmdForShutdownAsync();
        await UntilUsesAsync(replicas: 1);
        await Victim.Swarmd.StartAsync();
        await UntilUsesAsync(replicas: 2);
        Assert.Equal(containers, await Victim.Engine.ContainersAsync());

        await AssertNoCallFailsAsync(await StartCallsAsync(), async () =>
        {
            await BlockAsync(Victim, "tcp dport 4242");
            await BlockAsync(Survivor, "tcp dport 4242");
            await Victim.UntilPrintsAsync(Status, "quorum is lost");
            await Victim.ShutDownAsync();
        });
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task Shutdown_KeepsWaiting_IfTheOtherReplicaGoesToo()
    {
        await DeployAsync(new LabOptions { Hosts = 2 });
        using var connection = await ConnectToReplicaAsync(Victim);
        var stopping = Victim.StopSwarmdForShutdownAsync();
        await UntilUsesAsync(replicas: 1);

        await Survivor.PowerOffAsync();
        await stopping;

        Assert.Contains("connections are still open after 30 s", Victim.Swarmd.Process.Log);
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task BlockedEncryptedPath_IsAvoidedAlone_AndListed()
    {
        const string Encrypted = "networks: {default: {driver_opts: {encrypted: ''}}}";
        await DeployAsync(new LabOptions { Hosts = 2 }, Encrypted, "wg", "wireguard-go");

        await BlockAsync(Victim, "udp dport 4790");
        await AssertNoCallFailsAsync(await StartCallsAsync(), () => UntilUsesAsync(replicas: 1));
        (await ConnectToReplicaAsync(Victim)).Dispose();
        const string Problem = @"encrypted overlay \(WireGuard\) traffic is blocked between this node and h[01]";
        await Survivor.UntilPrintsAsync(Status, $@"{Problem}.*\s+Remedy: allow UDP port 4790", seconds: 180);
        Print(await Survivor.ShellAsync(Status));

        await UnblockAsync(Victim);
        await UntilUsesAsync(replicas: 2);
        await Survivor.UntilPrintsAsync(Status, "No problems found");
    }
}
