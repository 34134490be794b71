using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Continuous backups through upkeep and failures. The simulation has those that take hours.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class WalFailureTests : ContinuousLabTest
{
    [Fact]
    public async Task ReleaseUpdateMoveAndRestarts_LeaveNoGap()
    {
        await OpenAsync(new LabOptions { Managers = 3 }, more: "deploy: {labels: {swarmorleans.backup: postgres}}");
        await UntilStreamingAsync();
        var chain = await ChainAsync();
        var receiver = await ReceiverAsync();
        var third = Hosts.Single(host => host != Server && host != receiver);
        var image = Lab.Options.Images[0];
        var minor = image with { Name = "postgres:minor", Instructions = [.. image.Instructions, "ENV MINOR=1"] };
        await Task.WhenAll(Hosts.Select(host => host.Engine.ImportAsync(minor)));
        Func<Task>[] events =
        [
            () => DeployServerAsync("command: postgres -c work_mem=8MB"),
            () => DeployServerAsync(image: minor.Name),
            () => CtlAsync($"volume move {Volume} --to {third}"),
            .. Hosts.Select(host => (Func<Task>)host.Swarmd.RestartAsync),
            receiver.Engine.RestartAsync,
            third.Engine.RestartAsync,
            () => RunAsync(third, "kill -9 $(pgrep -xo postgres)"),
            () => RunAsync(receiver, "docker rm -f $(docker ps -qf label=swarmorleans.wal); docker volume prune -af"),
            LoseQuorumAsync,
        ];
        foreach (var happen in events)
        {
            await happen();
            await Swarm.UntilReadyAsync(Hosts);
            await FindServerAsync();
            await WriteAsync(10);
            await UntilReceivedAsync();
            await UntilStreamingAsync();
            Assert.Equal(chain, Assert.Single((await PointAsync()).Ranges).ChainId);
        }

        await CtlAsync($"backup restore shop --before {Now()} --force");
        await AssertRowsAsync((events.Length + 1) * 10);

        // On its receiver's node, the server needs another.
        await UntilStreamingAsync(otherThan: chain);
        chain = await ChainAsync();
        receiver = await ReceiverAsync();
        await CtlAsync($"volume move {Volume} --to {receiver}");
        await UntilStreamingAsync(otherThan: chain);
        Assert.NotEqual(receiver, await ReceiverAsync());

        async Task LoseQuorumAsync()
        {
            var others = Hosts.Where(host => host != Server).ToList();
            await Task.WhenAll(others.Select(host => host.Swarmd.Process.KillAsync()));
            await WriteAsync(10);
            await Task.WhenAll(others.Select(host => host.Swarmd.StartAsync()));
        }
    }

    [Fact]
    public async Task PartitionedServer_GoesOn_AndKeepsItsCopyAfterATakeover_WhichNeedsTheTarget()
    {
        await OpenAsync(new LabOptions());
        await UntilStreamingAsync();
        var old = Server;
        Directory.Move(Target, $"{Target}.away");
        await WriteAsync(10);
        await UntilReceivedAsync();
        await Lab.Network.PartitionAsync(old);
        await WriteAsync(5);
        await Swarm.UntilNodeAsync(old, NodeStatus.Types.State.Down);
        Assert.False((await PointAsync()).IsStreaming);
        Assert.Empty(await Hosts[1].Engine.ContainersAsync("shop_db"));
        Assert.Contains("finds no backups", await FailsAsync(Hosts[0], "swarmctl backup restore --lost-node h2"));

        Directory.Move($"{Target}.away", Target);
        await TryAsync(Hosts[0], "swarmctl status");
        await CtlAsync("backup restore --lost-node h2 --node h1");
        await AssertRowsAsync(10);
        await Lab.Network.HealAsync();
        await Wait.UntilAsync("the old server stops", async () => await old.Engine.ContainersAsync("shop_db") is []);
        await Swarm.UntilReadyAsync(old);
        await UntilStreamingAsync();
        await AssertRowsAsync(10);
        await CtlAsync("backup undo shop");
        await AssertRowsAsync(15);
    }

    [Fact]
    public async Task FullSpoolDisk_StopsOnlyTheReceiver_AndARecoveryReplaysTheLastUpload()
    {
        await OpenAsync(new LabOptions { Hosts = 2, DiskMegabytes = 3072 }, major: 18);
        await UntilStreamingAsync();
        var chain = await ChainAsync();
        const string Free = "df -m --output=avail /var/lib | tail -n 1";
        await RunAsync(Hosts[0], $"fallocate -l $(( $({Free}) - 350 ))M /var/lib/filler");
        await FloodAsync(400);
        await WriteAsync(10);
        await Hosts[0].UntilPrintsAsync("swarmctl status || true", "not streaming.*too full for the WAL spool");
        Assert.InRange(await NumberAsync(Hosts[0], Free), 200, 400);
        await RunAsync(Hosts[0], "rm /var/lib/filler");
        await UntilStreamingAsync();
        Assert.Equal(chain, await ChainAsync());

        await CtlAsync($"backup verify {Volume}");
        await TestLab.PowerOffAsync([.. Hosts]);
        await Hosts[0].Disk.EraseAsync();
        await Hosts[0].BootAsync();
        await Hosts[0].Engine.StartAsync();
        await Hosts[0].Engine.ImportAsync(Lab.Options.Images[0]);
        await RecoverAsync(Hosts[0]);
        await Wait.UntilAsync("the recovery is done", async () => !(await ListAsync()).IsRecovering, seconds: 300);
        await AssertRowsAsync(10);
        await UntilStreamingAsync(otherThan: chain);
    }
}
