using System.Text.Json;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>Chains that continue others while no base backup succeeds, and the target as their witness.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class WalForkTests : ContinuousLabTest
{
    [Fact]
    public async Task MachineThatDiesTenSecondsAfterARestore_LosesNoCommitOlderThanASecond()
    {
        await OpenAsync(new LabOptions { Managers = 3 });
        await BreakBaseBackupsAsync();
        await WriteAsync(20);
        var before = Now();
        await SqlAsync("delete from n");

        await CtlAsync($"backup restore shop --before {before} --force");
        var ended = TimeProvider.System.GetTimestamp();
        var rows = 20;
        for (; TimeProvider.System.GetElapsedTime(ended) < TimeSpan.FromSeconds(9); rows++)
        {
            await WriteAsync(1);
        }

        await Task.Delay(TimeSpan.FromSeconds(1), TestContext.Current.CancellationToken);
        await LoseAsync(Server);

        await CtlAsync($"backup restore --lost-node {Server}");
        await AssertRowsAsync(rows);
        Assert.True((await PointAsync()).IsStreaming);
    }

    [Fact]
    public async Task RestoresAndUndos_FollowEachOther_AcrossTimelines_WithoutAWriteToTheTarget()
    {
        await OpenAsync(new LabOptions { Hosts = 2 }, major: 18);
        await BreakBaseBackupsAsync();
        await WriteAsync(5);
        await CtlAsync($"backup restore shop --before {Now()} --force");

        // The last commit before this time precedes the fork, and the pages after it are of the later timeline.
        var beforeAnyCommit = Now();
        await WriteAsync(300);
        await CtlAsync($"backup restore shop --before {beforeAnyCommit} --force");
        await AssertRowsAsync(5);
        await WriteAsync(2);
        await CtlAsync("backup undo shop");
        await AssertRowsAsync(305);

        // This fork is at the end of a segment.
        await WriteAsync(1);
        await SqlAsync("select pg_switch_wal()");
        await UntilReceivedAsync();
        await CtlAsync("backup restore shop --newest --force");
        await AssertRowsAsync(306);
        await Task.WhenAll(Hosts.Select(host => RunAsync(host, $"mount --bind -o ro {Target} {Target}")));
        await FloodAsync(40);
        await WriteAsync(4);
        await CtlAsync($"backup restore shop --before {Now()} --force");
        await AssertRowsAsync(310);

        await WriteAsync(5);
        await UntilReceivedAsync();
        await LoseAsync(Server);
        await CtlAsync("backup restore --lost-node h1");
        await AssertRowsAsync(315);
    }

    [Fact]
    public async Task DeadReceiver_LeavesNoGap_AndADumpIsFollowedByAWaitOrAWarning()
    {
        const string Preset = "deploy: {labels: {swarmorleans.backup: postgres}}";
        await OpenAsync(new LabOptions { Managers = 3 }, more: Preset);
        await UntilStreamingAsync();
        var dump = (await SnapshotsAsync(Volume))[^1];
        Assert.DoesNotContain("Warning: new commits", await LoadAsync());
        Assert.True((await PointAsync()).IsStreaming);

        await BreakBaseBackupsAsync(Preset);
        var first = await ChainAsync();
        var receiver = await ReceiverAsync();
        await receiver.PowerOffAsync();
        await WriteAsync(30);
        var before = Now();
        await SqlAsync("delete from n");
        await LoseAsync(receiver);
        await UntilStreamingAsync(otherThan: first, seconds: 60);
        await CtlAsync($"backup restore shop --before {before} --force");
        await AssertRowsAsync(30);

        Assert.Contains("its base backup has failed", await LoadAsync());

        Task<string> LoadAsync() => CtlAsync($"backup restore shop --backup {dump} --force");
    }

    [Fact]
    public async Task MachineSnapshot_EndsTheChain_AndARecoveryPassesOverABrokenBase()
    {
        await OpenAsync(new LabOptions { Hosts = 1 });
        await UntilStreamingAsync();
        var host = Hosts[0];
        var first = await ChainAsync();
        var disk = Path.Combine(Lab.Directory, host.Name, "disk");
        var snapshot = Path.Combine(Lab.Directory, "snapshot");
        await WriteAsync(3);
        await RebootAsync($"cp -a {disk} {snapshot}");
        await WriteAsync(50);
        await SqlAsync("select pg_switch_wal()");
        await UntilStreamingAsync();
        await CtlAsync($"backup run {Volume}");

        await RebootAsync($"rm -rf --one-file-system {disk}/*; mv {snapshot}/* {disk}");
        await FloodAsync(80);
        await UntilStreamingAsync(otherThan: first);
        await WriteAsync(4);
        var before = Now();
        await SqlAsync("drop table n");
        await CtlAsync($"backup restore shop --before {before} --force");
        await AssertRowsAsync(7);

        await CtlAsync("backup run");
        await WriteAsync(2);
        await CtlAsync($"backup verify {Volume}");
        await host.PowerOffAsync();
        await SpoilLastBaseAsync();
        await Client.ShellAsync($"rm -rf --one-file-system {disk}/*");
        await host.BootAsync();
        await host.Engine.StartAsync();
        await host.Engine.ImportAsync(Lab.Options.Images[0]);
        await RecoverAsync(host);
        await Wait.UntilAsync("the recovery is done", async () => !(await ListAsync()).IsRecovering, seconds: 300);
        await AssertRowsAsync(9);
        Assert.Matches("(?s)cannot be replayed.*which loses nothing more", await CtlAsync("backup ls"));

        async Task RebootAsync(string meanwhile)
        {
            await host.PowerOffAsync();
            await Client.ShellAsync(meanwhile);
            await host.PowerOnAsync();
            await Swarm.UntilReadyAsync(host);
            await FindServerAsync();
        }
    }

    // From then on, the server runs an image whose pg_basebackup fails.
    private async Task BreakBaseBackupsAsync(string more = "")
    {
        await UntilStreamingAsync();
        var program = $"{await SqlAsync("select setting from pg_config where name = 'BINDIR'")}/pg_basebackup";
        await Task.WhenAll(Hosts.Select(host => RunAsync(host, $"""
            printf '#!/bin/sh\nexit 1\n' > failing; chmod 755 failing
            docker create --name copy postgres; docker cp failing copy:{program}
            docker commit copy postgres:broken; docker rm -v copy
            """)));
        await DeployServerAsync(more, image: "postgres:broken");
        await UntilReceivedAsync();
        await UntilStreamingAsync();
    }

    // Puts a snapshot with the same tags in its place, whose archive has no data directory.
    private async Task SpoilLastBaseAsync()
    {
        var restic = $"TZ=UTC restic --password-file {PasswordFile} --repo {Target}/wal/volumes/{Volume}";
        await Client.ShellAsync($"{restic} unlock --remove-all");
        using var list = JsonDocument.Parse(await Client.ShellAsync($"{restic} snapshots --json --tag mode=base"));
        var last = list.RootElement.EnumerateArray().MaxBy(entry => entry.GetProperty("time").GetDateTime());
        var tags = string.Join(',', last.GetProperty("tags").EnumerateArray());
        var time = last.GetProperty("time").ToString()[..19].Replace('T', ' ');
        await Client.ShellAsync($"""
            {restic} forget {last.GetProperty("id")}
            tar -cT /dev/null | {restic} backup --stdin --stdin-filename dump --time '{time}' --tag {tags} \
              --host {last.GetProperty("hostname")}
            """);
    }
}
