using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>What a project without any backup label has acknowledged comes back.</summary>
public sealed class BackupContentTests : BackupLabTest
{
    private const string Project = """
        services:
          queue:
            image: stores
            restart: always
            command: [start-redis, --dir, /data, --requirepass, sesame]
            volumes: ["queue:/data"]
          notes:
            image: stores
            restart: always
            stop_grace_period: 1s
            environment: {RELEASE: first}
            command: [start-notes]
            volumes: ["./app.db:/app/app.db"]
        volumes:
          queue:
        """;

    private const string Paths = """
        services:
          web:
            image: stores
            restart: always
            init: true
            command: [sleep, 1d]
            volumes: ["/var/lib/media:/media", "disk:/disk"]
          edge:
            image: stores
            restart: always
            init: true
            command: [sleep, 1d]
            volumes: ["certificates:/acme"]
            deploy: {mode: global}
        volumes:
          certificates:
          disk: {driver_opts: {type: none, o: bind, device: /var/lib/disk/shop}}
        """;

    // No command line or variable has the passwords. The last three servers run among other programs.
    private const string Servers = """
        x-server: &server {image: stores, restart: always, stop_grace_period: 1s}
        services:
          appending:
            <<: *server
            command: [start-redis, --dir, /data, --appendonly, "yes", --include, /bin/hidden]
            volumes: ["appending:/data"]
          locked:
            <<: *server
            command: [supervise]
            environment: {FLAGS: --dir /data --include /bin/hidden}
            volumes: ["locked:/data", "logs:/logs"]
          bound:
            <<: *server
            command: [supervise]
            environment: {FLAGS: --dir /data --include /bin/hidden}
            volumes: ["./bound:/data"]
          open:
            <<: *server
            command: [supervise]
            environment: {FLAGS: --dir /data --port 6380}
            volumes: ["open:/data"]
        volumes: {appending: , locked: , logs: , open: }
        """;

    private const string Redis = "redis-cli --no-auth-warning -a sesame";
    private const string Sqlite = "sqlite3 -cmd '.timeout 9000' /app/app.db";

    private const string AddRows = $"""
        until [ -e /app/app.db-shm ]; do sleep 0.1; done
        {Sqlite} 'create table if not exists notes(n); insert into notes select * from generate_series(1, 50)'
        """;

    // Debian's redis-tools has the server's program under another name, and starts no service.
    private static readonly LabImage Stores = new("stores")
    {
        Programs = ["busybox", "redis-cli", "redis-check-rdb", "sqlite3"],
        Scripts = new Dictionary<string, string>
        {
            ["/bin/start-redis"] = """
                ln -sf /bin/redis-check-rdb /tmp/redis-server
                exec /tmp/redis-server "$@"
                """,
            ["/bin/hidden"] = "requirepass sesame",
            ["/bin/supervise"] = "start-redis $FLAGS & exec sleep 1d",
            ["/bin/start-notes"] = $"""
                (echo 'pragma journal_mode=wal; create table if not exists notes(n);'; sleep 1d) | {Sqlite}
                """,
        },
    };

    [Fact]
    public async Task KeysOfRedis_AndTheWalOfSqlite_AreInTheBackup()
    {
        var host = await StartSwarmAsync(hosts: 1);
        await host.WriteAsync("shop/app.db", "");
        await DeployAsync(Project);
        await host.InsideAsync("shop_notes", AddRows);

        // The connection is killed, so SQLite itself moves no commit into the file.
        await DeployAsync(Project.Replace("first", "second", StringComparison.Ordinal));
        await host.InsideAsync("shop_notes", AddRows);
        await host.InsideAsync("shop_queue", $"{Redis} rpush jobs $(seq 50)");
        await EnableAsync();
        await host.InsideAsync("shop_notes", $"{Sqlite} 'delete from notes'");
        await host.InsideAsync("shop_queue", $"{Redis} flushall");

        await CtlAsync("backup restore shop --force");

        Assert.Equal("100\n", await host.InsideAsync("shop_notes", $"{Sqlite} 'select count(*) from notes'"));
        Assert.Equal("50\n", await host.InsideAsync("shop_queue", $"{Redis} llen jobs"));
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task AbsolutePath_DataDisk_AndGlobalService_AreRestored_AndRecovered()
    {
        var lost = await StartSwarmAsync(hosts: 2);
        await lost.ShellAsync("mkdir -p /var/lib/media /var/lib/disk/shop");
        await DeployAsync(Paths);
        await WriteAsync(lost, "saved");
        await EnableAsync();
        await WriteAsync(lost, "wrong");

        await CtlAsync("backup restore shop --force");
        await AssertSavedAsync(lost);

        await UntilIdleAsync();
        await lost.PowerOffAsync();
        await RecoverAsync(Hosts[1]);
        await Wait.UntilAsync("the recovery is done", async () => !(await ListAsync()).IsRecovering);
        await AssertSavedAsync(Hosts[1]);
    }

    [Fact]
    [Trait(Tier.Trait, Tier.Extended)]
    public async Task RedisThatCannotBeAskedToSave_MakesOnlyTheBackupOfItsUnloggedKeysDoubtful()
    {
        var host = await StartSwarmAsync(hosts: 1);
        await host.WriteAsync("shop/bound/placeholder", "");
        await DeployAsync(Servers);
        await host.InsideAsync("shop_appending", $"{Redis} rpush jobs $(seq 50)");
        await host.InsideAsync("shop_open", "redis-cli -p 6380 rpush jobs $(seq 50)");

        Assert.False((await TryEnableAsync()).IsSuccess);

        var doubtful = (await ListAsync()).Backups
            .Where(backup => backup.Status.LastGood.Snapshot.Doubt != BackupDoubt.None)
            .Select(backup => Path.GetFileName(backup.Volume));
        Assert.Equal(["bound", "shop_locked"], doubtful.Order(StringComparer.Ordinal));
        await host.InsideAsync("shop_appending", $"{Redis} flushall");
        await host.InsideAsync("shop_open", "redis-cli -p 6380 flushall");
        await CtlAsync("backup restore shop --force");
        Assert.Equal("50\n", await host.InsideAsync("shop_appending", $"{Redis} llen jobs"));
        Assert.Equal("50\n", await host.InsideAsync("shop_open", "redis-cli -p 6380 llen jobs"));
    }

    private static async Task WriteAsync(Host host, string text)
    {
        await host.InsideAsync("shop_web", $"echo {text} | tee /media/a /disk/b");
        await host.InsideAsync("shop_edge", $"echo {text} >/acme/c");
    }

    private static async Task AssertSavedAsync(Host host)
    {
        await Wait.UntilAsync("web runs", async () => (await host.Engine.ContainersAsync("shop_web")).Length == 1);
        await Wait.UntilAsync("edge runs", async () => (await host.Engine.ContainersAsync("shop_edge")).Length == 1);
        Assert.Equal("saved\nsaved\n", await host.InsideAsync("shop_web", "cat /media/a /disk/b"));
        Assert.Equal("saved\n", await host.InsideAsync("shop_edge", "cat /acme/c"));
    }

    private async Task<Host> StartSwarmAsync(int hosts)
    {
        var options = new LabOptions { Hosts = hosts, Managers = 0, Images = [Stores] };
        await StartAsync(options, "restic", "redis-cli", "sqlite3");
        await Hosts[0].Swarmd.StartAsync();
        await Swarm.UntilReadyAsync(Hosts[0]);
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        return Hosts[0];
    }
}
