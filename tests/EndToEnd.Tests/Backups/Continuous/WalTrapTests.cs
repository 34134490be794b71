using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The ways in which PostgreSQL's own tools lose rows, or harm the server, without an error.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class WalTrapTests : ContinuousLabTest
{
    private const string Container = "$(docker ps -aqf label=com.docker.swarm.service.name=shop_db | head -n 1)";

    [Fact]
    public async Task Replay_IgnoresTheServersLimits_StopsBeforeADropDatabase_AndTakesATimeAfterTheLastCommit()
    {
        const string Command = "command: postgres -c max_connections=300 -c max_prepared_transactions=5";
        await OpenAsync(new LabOptions { Hosts = 1 }, major: 13, Command, flags: "");
        await SqlAsync("create unlogged table cache as select 1", "alter system set wal_keep_size = '64MB'");
        var started = await SqlAsync("select pg_postmaster_start_time()");
        Assert.Contains("unlogged tables return empty", (await TryEnableAsync("--continuous")).StandardOutput);
        Assert.Equal(started, await SqlAsync("select pg_postmaster_start_time()"));
        Assert.False((await PointAsync()).IsStreaming);
        await WriteAsync(9);
        await SqlAsync("begin", "insert into n values (10)", "prepare transaction 'p'", "commit prepared 'p'");
        await SqlAsync("create database other", @"\connect other", "create table kept as select 42");
        var before = Now();
        await SqlAsync("drop database other");
        await WriteAsync(5);

        await CtlAsync($"volume restore copy --backup-of {Volume} --before {Now()} --node h0");
        var single = "docker run --rm -iu postgres -v copy:/d --entrypoint postgres postgres --single -D /d";
        Assert.Contains("count = \"15\"", await RunAsync(Server, $"echo 'select count(*) from n' | {single}"));
        Assert.Contains("and replayed its WAL", await CtlAsync($"backup verify {Volume}"));

        Assert.Contains("postgres.cache", await CtlAsync($"backup restore shop --before {before} --force"));
        await AssertRowsAsync(10);
        Assert.Equal("0\n42", await SqlAsync("select count(*) from cache", @"\connect other", "table kept"));
        await CtlAsync("backup undo shop");
        await AssertRowsAsync(15);

        await UntilStreamingAsync();
        await EnableAsync("--continuous=false");
        await Wait.UntilAsync("the setting is back", async () => await SqlAsync("show wal_keep_size") == "64MB");
        await Server.UntilPrintsAsync("{ docker ps -a; docker volume ls; } | grep -c swarmorleans-wal || true", "^0");
    }

    [Fact]
    public async Task MajorUpgrade_KeepsTheRows_AndBeginsANewRange()
    {
        await OpenAsync(new LabOptions { Hosts = 1 });
        await Server.Engine.ImportAsync(ImageOf(18) with { Name = "postgres:18" });
        await UntilStreamingAsync();
        var first = await ChainAsync();
        await WriteAsync(5);

        await CtlAsync("service upgrade-database shop_db --image postgres:18");

        await AssertRowsAsync(5);
        await UntilStreamingAsync(otherThan: first);
        await WriteAsync(2);
        var before = Now();
        await WriteAsync(1);
        Assert.Contains("passwords of its backup", await CtlAsync($"backup restore shop --before {before} --force"));
        await AssertRowsAsync(7);
        Assert.StartsWith("18", await SqlAsync("show server_version"));
    }

    [Fact]
    public async Task LinkedConfiguration_Returns_AndLinkedTablesFailTheBaseBackup()
    {
        await OpenAsync(new LabOptions { Hosts = 1 }, flags: "");
        await RunAsync(Server, $"""
            cd {DataOf(Volume)}
            echo "idle_session_timeout = 1500ms" > real.conf
            ln -s real.conf relative.conf
            ln -s /var/lib/postgresql/data/relative.conf absolute.conf
            echo "include 'absolute.conf'" >> postgresql.conf
            """);
        await SqlAsync("select pg_reload_conf()");
        await EnableAsync("--continuous");
        await WriteAsync(3);
        await UntilReceivedAsync();
        Assert.DoesNotContain("idle-session", await RunAsync(Server, $"docker logs {Container} 2>&1"));

        await CtlAsync("backup restore shop --newest --force");
        await AssertRowsAsync(3);
        Assert.Equal("1500ms", await SqlAsync("show idle_session_timeout"));

        await RunAsync(Server, $"cd {DataOf(Volume)}; ln -s /elsewhere base/1/99999");
        await Server.UntilPrintsAsync("swarmctl backup run 2>&1 || true", "base/1/99999 is a symbolic link");
    }

    [Fact]
    public async Task TimeWithinADropDatabase_Fails_AndNamesThePointBeforeIt()
    {
        await OpenAsync(new LabOptions { Hosts = 1 });
        await SqlAsync("create database other", @"\connect other", "create table kept as select 42");
        await SqlAsync("alter database template1 allow_connections false");
        await WriteAsync(3);

        // The statement waits for a checkpoint.
        var checkpointer = await SqlAsync("select pid from pg_stat_activity where backend_type = 'checkpointer'");
        await RunAsync(Server, $"docker exec {Container} sh -c 'kill -STOP {checkpointer}'");
        var drop = SqlAsync("drop database other");
        const string Marked = "select min(datconnlimit) from pg_database";
        await Wait.UntilAsync("it is invalid", async () => await SqlAsync(Marked) == "-2");
        await WriteAsync(1);
        var before = Now();
        await RunAsync(Server, $"docker exec {Container} sh -c 'kill -CONT {checkpointer}'");
        await drop;

        var failure = await RunAsync(Server, $"! swarmctl backup restore shop --before {before} --force 2>&1");
        Assert.Contains("DROP DATABASE other had begun", failure);
        await CtlAsync($"backup restore shop --force --backup {failure.Split(" accept ")[1].Split(' ')[0]}");
        await AssertRowsAsync(3);
        Assert.Equal("42", await SqlAsync(@"\connect other", "table kept"));
    }

    [Fact]
    public async Task HalfDroppedDatabase_IsNamed_AndTheOthersAreRestored_AlsoForAUserWithoutAName()
    {
        await OpenAsync(new LabOptions { Hosts = 1 }, flags: "");
        await CtlAsync("service stop shop_db");
        await RunAsync(Server, $"chown -R 4321:4321 {DataOf(Volume)}");
        await DeployServerAsync("user: '4321:4321', tmpfs: ['/var/run/postgresql:mode=1777']");
        await EnableAsync("--continuous");
        await SqlAsync("create database other", "update pg_database set datconnlimit = -2 where datname = 'other'");
        await WriteAsync(3);
        var before = Now();
        await WriteAsync(1);

        var output = await RunAsync(Server, $"swarmctl backup restore shop --before {before} --force");

        Assert.Contains("DROP DATABASE other had begun by then, so it cannot be opened", output);
        await AssertRowsAsync(3);
    }

    [Fact]
    public async Task RolledBackServer_DestroysNoReceivedRow_AndAMissingSegmentIsRefused()
    {
        await OpenAsync(new LabOptions { Hosts = 2 });
        await WriteAsync(37);
        await RunAsync(Server, $"docker pause {Container}; cp -a {DataOf(Volume)} old; docker unpause {Container}");
        await WriteAsync(63);
        var before = Now();
        await WriteAsync(1);
        await UntilReceivedAsync();
        var first = await ChainAsync();

        // Unseen, it writes past the spool's end, with its system identifier and timeline.
        await Server.Swarmd.Process.StopAsync();
        await RunAsync(
            Server,
            $"docker stop {Container}; rm -r {DataOf(Volume)}; mv old {DataOf(Volume)}; docker start {Container}");
        await Client.UntilPrintsAsync($"{Login} psql -Atc 'select count(*) from n'", "^37");
        await FloodAsync(2);
        await Server.Swarmd.StartAsync();
        await UntilStreamingAsync(otherThan: first);
        var second = await ChainAsync();
        await CtlAsync($"backup restore shop --before {before} --force");
        await AssertRowsAsync(100);

        await UntilStreamingAsync(otherThan: second);
        await WriteAsync(20);
        await CtlAsync($"backup verify {Volume}");
        await SqlAsync("select pg_switch_wal()");
        await WriteAsync(120);
        var segment = await SqlAsync("select pg_walfile_name(pg_switch_wal())");
        await WriteAsync(120);
        await UntilReceivedAsync();
        await LoseAsync(Server);
        await CtlAsync("backup restore --lost-node h1 --dry-run");
        await RunAsync(Hosts[0], $"rm {Spool}/wal/{segment}");
        var refusal = await FailsAsync(Hosts[0], "swarmctl backup restore --lost-node h1");
        Assert.Contains("missing or damaged", refusal);
        await CtlAsync(CommandIn(refusal));
        await AssertRowsAsync(120);
    }

    [Fact]
    public async Task Restore_GoesOnWithAnEarlierBaseBackup_IfTheNewestIsDamaged()
    {
        await OpenAsync(new LabOptions { Hosts = 1 });
        await UntilIdleAsync();
        await WriteAsync(30);
        await RunAsync(Server, "touch before");
        await CtlAsync($"backup run {Volume}");
        var packs = $"find {Target}/wal/volumes/{Volume}/data -type f -newer before -size +100k";
        await RunAsync(Server, $"for pack in $({packs}); do shred --exact --iterations 1 --force $pack; done");
        await WriteAsync(100);
        await UntilReceivedAsync();

        var output = await CtlAsync($"backup restore shop --before {Now()} --force");

        Assert.Contains("cannot be read, so the same commits were replayed", output);
        await AssertRowsAsync(130);
    }

    [Fact]
    public async Task FrozenReceiver_DelaysNoCommitOrShutdown_AndFillsNoDisk()
    {
        await OpenAsync(new LabOptions { Hosts = 2 }, more: "command: postgres -c max_wal_size=64MB");
        await UntilStreamingAsync();
        var first = await ChainAsync();
        await RunAsync(Hosts[0], "docker pause $(docker ps -qf label=swarmorleans.wal)");
        await WriteAsync(10);

        // After the ten seconds of its grace period, it would be killed.
        await CtlAsync("service stop shop_db");
        Assert.Equal("0\n", await RunAsync(Server, $"docker wait {Container}"));
        await CtlAsync("service start shop_db");
        await UntilStreamingAsync();
        Assert.Equal(first, await ChainAsync());

        await Hosts[0].Swarmd.Process.FreezeAsync();
        await FloodAsync(1300);
        var inGap = Now();
        await SqlAsync("checkpoint", "checkpoint");
        Assert.Equal("t", await SqlAsync("select sum(size) < 1150 << 20 from pg_ls_waldir()"));
        await Hosts[0].Swarmd.Process.ThawAsync();
        await UntilStreamingAsync(otherThan: first);
        var refusal = await FailsAsync(Hosts[0], $"swarmctl backup restore shop --before {inGap} --force");
        await CtlAsync($"{CommandIn(refusal)} --force");
        await AssertRowsAsync(10);
    }

    [Fact]
    public async Task ServerThatCannotBeStreamed_StartsAndKeepsItsBackups_AndTheListSaysWhy()
    {
        await OpenAsync(new LabOptions { Hosts = 1, DiskMegabytes = 3072 }, major: 18);
        await DeployServerAsync("command: postgres -c wal_level=minimal -c max_wal_senders=0");
        await UntilRefusedAsync("wal_level=minimal");
        await CtlAsync("backup run");

        await Server.InsideAsync("shop_db", "sed -i '/replication/s/trust/reject/' $PGDATA/pg_hba.conf");
        await DeployServerAsync();
        await UntilRefusedAsync("refuses replication");
        await Server.InsideAsync("shop_db", "sed -i 's/reject$/scram-sha-256/' $PGDATA/pg_hba.conf");
        await RunAsync(Server, "fallocate -l 1700M /var/lib/filler");
        await SqlAsync("select pg_reload_conf()");
        await UntilRefusedAsync("free space");
        await RunAsync(Server, "rm /var/lib/filler");
        await UntilStreamingAsync();

        // The receiver would be taken for a standby, and a cancelled commit would report success without a copy.
        await SqlAsync("alter system set synchronous_standby_names = '*'", "select pg_reload_conf()");
        await UntilRefusedAsync("synchronous_standby_names");
        Assert.Equal("0", await SqlAsync("select count(*) from pg_stat_replication"));
        await SqlAsync("alter system reset synchronous_standby_names", "select pg_reload_conf()");
        await UntilStreamingAsync();

        await SqlAsync("set allow_in_place_tablespaces = on", "create tablespace second location ''");
        await UntilRefusedAsync("tablespaces");
        AssertLogsLack("secret\n", "PGPASSWORD");
    }

    private async Task UntilRefusedAsync(string cause)
    {
        await Swarm.Contact.UntilPrintsAsync("swarmctl backup ls", $"only its scheduled backups, because .*{cause}");
        await Wait.UntilAsync("the setting is back", async () => await SqlAsync("show wal_keep_size") == "0");
    }
}
