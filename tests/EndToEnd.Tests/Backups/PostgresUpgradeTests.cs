using System.Globalization;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;
using Step = SwarmOrleans.Contracts.RestoreProgress.Types.Step;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>PostgreSQL goes from 15 to 18, without a backup label.</summary>
[Trait("Tier", "Extended")]
public sealed class PostgresUpgradeTests : BackupLabTest
{
    private const string Home = "/var/lib/postgresql";
    private const string Data = $"{Home}/data";
    private const string Upgrade = "swarmctl service upgrade-database shop_db";
    private const string Update = "swarmctl service update shop_db --detach=false --image";
    private const string Up = "cd shop; swarmctl compose up --no-push-local --pull never";

    // No upgrade stops the writer. It is a superuser, and uses both the network and a shared socket.
    private const string Project = """
        services:
          db:
            FROM
            restart: always
            environment: {POSTGRES_PASSWORD_FILE: /run/secrets/password}
            secrets: [password]
            volumes: ["db:TARGET", "socket:/run/postgresql"]
            healthcheck: {test: pg_isready -t 20 -h 127.0.0.1, interval: 2s, start_period: 2m, start_interval: 500ms}
          app:
            image: tiny
            restart: always
            depends_on: {db: {condition: service_healthy}}
          writer:
            image: postgres:15
            restart: always
            environment: {PGUSER: postgres, PGPASSWORD: secret, PGCONNECT_TIMEOUT: 2}
            volumes: ["acks:/acks", "socket:/run/postgresql"]
            entrypoint:
              - sh
              - -c
              - |
                while sleep 0.2; do for host in db /run/postgresql; do
                  id=$$(cat /proc/sys/kernel/random/uuid)
                  psql -qh $$host -c "insert into visits values ('$$id')" && touch /acks/$$id && sync /acks
                done; done
        volumes: {db: , socket: , acks: }
        secrets: {password: {file: password}}
        """;

    private Host Host => Hosts[0];

    [Fact]
    public async Task Project_KeepsItsServer_IsUpgradedWithItsSettings_AndReturns()
    {
        await OpenAsync();
        await SqlAsync("alter system set work_mem = '7MB'");
        await InsideAsync("""
            cd $PGDATA; sed -i '1i host all intruder all reject' pg_hba.conf; mkdir conf.d
            echo "include_dir = 'conf.d'" >> postgresql.conf; echo 'max_connections = 77' > conf.d/own.conf
            """);
        var server = await Host.Engine.ContainersAsync("shop_db");
        await WriteProjectAsync("image: postgres:18", Data);
        Assert.Contains(Upgrade, await FailsAsync(Host, Up));
        await Host.WriteAsync("shop/db/Dockerfile", "FROM postgres:18\nENV BUILT=here\n");
        await WriteProjectAsync("build: db", Home);
        Assert.Contains(Upgrade, await FailsAsync(Host, $"{Up} --build"));
        Assert.Contains(Upgrade, await FailsAsync(Host, "swarmctl status"));
        await AssertRefusalsAsync();
        Assert.Equal(server, await Host.Engine.ContainersAsync("shop_db"));

        await RunAsync(Host, Upgrade);
        await AssertServesAsync(18);
        Assert.Equal("7MB\n77", await SqlAsync("show work_mem; show max_connections"));
        Assert.Contains("rejects connection", await InsideAsync("psql -h 127.0.0.1 -U intruder 2>&1 || true"));
        Assert.Contains("from before the upgrade", await CtlAsync("backup ls"));
        server = await Host.Engine.ContainersAsync("shop_db");
        await RunAsync(Host, Up);
        Assert.Contains("stays on PostgreSQL 18", await CtlAsync("stack rollback shop 1"));
        await WriteProjectAsync("image: postgres:18", Data);
        Assert.Contains($"keep the mount at {Home}", await FailsAsync(Host, Up));
        await WriteProjectAsync("image: postgres:15", Data);
        Assert.Contains("backup undo", await FailsAsync(Host, Up));
        Assert.Equal(server, await Host.Engine.ContainersAsync("shop_db"));

        await SqlAsync("create table later as select 18");
        Assert.Contains("loses all that was written since", await UndoAsync());
        Assert.Equal("", await SqlAsync("select to_regclass('later')"));
        await RunAsync(Host, Up);
        await CtlAsync("backup undo shop");
        Assert.Equal("18", await SqlAsync("table later"));
    }

    [Fact]
    public async Task Upgrade_LosesNoRow_WhenTheCommandAndTheMachineDie()
    {
        var seed = int.Parse(Environment.GetEnvironmentVariable("UPGRADE_SEED") ?? "1", CultureInfo.InvariantCulture);
        var random = new Random(seed);
        await OpenAsync();
        (string Name, Func<Task<bool>> IsReached)[] points =
        [
            ("rehearsal", () => IsAtAsync(Step.Downloading, "initdb")),
            ("stop", () => IsAtAsync(Step.StoppingUsers)),
            ("dump", () => IsAtAsync(Step.Installing, "pg_dumpall")),
            ("load", () => IsAtAsync(Step.Installing, "sed")),
            ("start", () => IsAtAsync(Step.Starting)),
        ];
        var faults = points.Select(point => (point, "command")).Concat(points.Select(point => (point, "machine")));
        foreach (var (point, victim) in faults.Append((points[2], "swarmd")))
        {
            Report($"== seed {seed}: the {victim} dies during the {point.Name}");
            var command = await Host.StartAsync("upgrade", "sh", "-c", $"exec {Upgrade} --image postgres:18");
            await Wait.UntilAsync($"the {point.Name} begins", point.IsReached, seconds: 300);
            await Task.Delay(random.Next(400), TestContext.Current.CancellationToken);
            await command.KillAsync();
            await KillAsync(victim);
            await Wait.UntilAsync("it ends", async () => (await ListAsync()).Restores.Count == 0, seconds: 400);
            if (victim != "command" && (await ListAsync()).SetAside.Count == 0)
            {
                await AssertServesAsync(15);
                await RunAsync(Host, $"{Upgrade} --image postgres:18");
            }

            await AssertServesAsync(18);
            await UndoAsync();
            await CtlAsync("backup discard shop");
            Assert.DoesNotMatch("upgrade|aside", await Host.ShellAsync("docker ps -a; docker volume ls"));
        }
    }

    [Fact]
    public async Task Service_WithABindMountAndASecondVolume_SurvivesAFailedLoad_AndIsUpgraded()
    {
        await StartHostAsync();
        await RunAsync(Host, $"""
            mkdir -p pg; echo kept > pg/upload; docker volume create more; chmod 777 {DataOf("more")}
            swarmctl service create --name shop_db --image postgres:15 --pull-policy never --detach=false \
              --env POSTGRES_PASSWORD=secret --env PGDATA={Data}/pgdata --env POSTGRES_INITDB_ARGS=--waldir=/more/wal \
              --mount type=bind,src=$PWD/pg,dst={Data} --mount type=volume,src=more,dst=/more
            """);
        await UntilListeningAsync(Host);
        await InsideAsync("mkdir /more/space; chown postgres /more/space");
        await SqlAsync("create tablespace space location '/more/space'");
        await SqlAsync("create unlogged table far tablespace space as select 42");
        await SqlAsync("create view outdated as select checkpoints_timed from pg_stat_bgwriter");
        Assert.Contains(Upgrade, await FailsAsync(Host, $"{Update} postgres:18"));

        Assert.Contains("checkpoints_timed", await FailsAsync(Host, Upgrade));
        await SqlAsync("drop view outdated");
        await RunAsync(Host, Upgrade);
        Assert.StartsWith("42\n18", await SqlAsync("table far; show server_version"));
        Assert.Equal("kept\n/more/wal\n", await InsideAsync($"cat {Data}/upload; readlink $PGDATA/pg_wal"));
        Assert.Contains("has PostgreSQL 18 already", await FailsAsync(Host, Upgrade));
        await CtlAsync("backup undo more");
        Assert.StartsWith("42\n15", await SqlAsync("table far; show server_version"));

        // This image takes care of the old data itself.
        await Host.WriteAsync("own/start", "mv $PGDATA $PGDATA.0; rm -r /more/wal; exec docker-entrypoint.sh postgres");
        await Host.WriteAsync("own/Dockerfile", "FROM postgres:18\nCOPY start /\nENTRYPOINT [\"sh\", \"/start\"]\n");
        await RunAsync(Host, $"docker build -qt own own; {Update} own");
        await UntilListeningAsync(Host);
        Assert.StartsWith("18", await SqlAsync("show server_version"));
    }

    [Fact]
    public async Task Upgrade_EndsWithABackup_AndAnOlderOneNeedsItsOwnVersion()
    {
        await OpenAsync();
        await SqlAsync("create table earlier as select 15");
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await EnableAsync();
        var older = (await LastGoodAsync("shop_db")).Snapshot.Id;
        await RunAsync(Host, $"{Upgrade} --image postgres:18");
        await UntilIdleAsync();

        await SqlAsync("drop table earlier");
        await CtlAsync("backup restore shop --force");
        Assert.StartsWith("15\n18", await SqlAsync("table earlier; show server_version"));

        var restore = $"swarmctl volume restore shop_db --force --from-backup {older}";
        Assert.Contains("swarmctl service stop shop_db", await FailsAsync(Host, restore));
        await RunAsync(Host, $"swarmctl service stop shop_db; {restore}; {Up}");
        Assert.StartsWith("15\n15", await SqlAsync("table earlier; show server_version"));
    }

    [Fact]
    public async Task UpgradeFrom14_KeepsTheOwnerAndThePrivilegesOfTheSchemaPublic()
    {
        var next = DatabaseImages.Postgres18 with { Name = "postgres:18" };
        await StartAsync(new LabOptions { Hosts = 1, Images = [ServerImages.Postgres14, next] });
        await CtlAsync(
            "service create --name shop_db --image postgres14 --pull-policy never --detach=false "
            + $"--env POSTGRES_PASSWORD=secret --mount type=volume,src=db,dst={Data}");
        await UntilListeningAsync(Host);
        await InsideAsync("""
            psql -U postgres -v ON_ERROR_STOP=1 <<'SQL'
            create user app; create database shop; grant all on database shop to app;
            create database locked owner app; create database owned; create database remade;
            \c locked
            revoke create on schema public from public;
            \c owned
            alter schema public owner to app;
            \c remade
            drop schema public; create schema public authorization app; grant usage on schema public to public;
            SQL
            """);
        const string Schemas = """
            for name in template1 shop locked owned remade; do
              psql -U postgres -At $name -c "select nspowner::regrole, array(select unnest(nspacl)::text order by 1)
                from pg_namespace where nspname = 'public'"
            done
            """;
        var before = await InsideAsync(Schemas);

        await RunAsync(Host, $"{Upgrade} --image postgres:18");

        Assert.StartsWith("18", await SqlAsync("show server_version"));
        Assert.Equal(before, await InsideAsync(Schemas));
        await InsideAsync("psql -U app shop -c 'create table orders ()'");
    }

    private async Task AssertRefusalsAsync()
    {
        await SqlAsync("create subscription feed connection '' publication p with (connect = false, slot_name = none)");
        Assert.Contains("it has subscriptions", await FailsAsync(Host, Upgrade));
        await SqlAsync("drop subscription feed");
        await SqlAsync("select pg_create_physical_replication_slot('standby')");
        Assert.Contains("replicated servers are not supported", await FailsAsync(Host, Upgrade));
        await SqlAsync("select pg_drop_replication_slot('standby')");
        await SqlAsync("alter system set vacuum_defer_cleanup_age = 1");
        Assert.Contains("vacuum_defer_cleanup_age", await FailsAsync(Host, Upgrade));
        await SqlAsync("alter system reset vacuum_defer_cleanup_age");
        Assert.Contains("no program postgres", await FailsAsync(Host, $"{Upgrade} --image tiny"));
        Assert.Contains("only PostgreSQL", await FailsAsync(Host, "swarmctl service upgrade-database shop_app"));
    }

    private async Task StartHostAsync()
    {
        var old = DatabaseImages.Postgres with { Name = "postgres:15" };
        var next = DatabaseImages.Postgres18 with { Name = "postgres:18" };
        await StartAsync(new LabOptions { Hosts = 1, Images = [LabImage.Tiny, old, next] });
    }

    private async Task OpenAsync()
    {
        await StartHostAsync();
        await Host.WriteAsync("shop/password", "secret");
        await WriteProjectAsync("image: postgres:15", Data);
        await RunAsync(Host, Up);
        await SqlAsync("create table visits (id text, server text default current_setting('server_version'))");
        await SqlAsync("create table bulk as select generate_series(1, 1000000)");
        await AssertServesAsync(15);
    }

    private Task WriteProjectAsync(string source, string target) => Host.WriteAsync(
        "shop/compose.yaml",
        Project.Replace("FROM", source, StringComparison.Ordinal).Replace("TARGET", target, StringComparison.Ordinal));

    private Task<string> InsideAsync(string line) => Host.InsideAsync("shop_db", line);

    private async Task<string> SqlAsync(string sql) =>
        (await InsideAsync($"psql -h 127.0.0.1 -U postgres -qAtc \"{sql}\"")).TrimEnd();

    private async Task<string[]> AcknowledgedAsync() =>
        [.. (await Host.ShellAsync($"ls {DataOf("shop_acks")}")).Lines()];

    private async Task AssertServesAsync(int major)
    {
        var before = (await AcknowledgedAsync()).Length;
        await Wait.UntilAsync("rows arrive", async () => (await AcknowledgedAsync()).Length > before + 2, seconds: 180);
        var acknowledged = await AcknowledgedAsync();
        Assert.Empty(acknowledged.Except((await SqlAsync("select id from visits")).Lines()));
        Assert.Equal("1000000", await SqlAsync("select count(*) from bulk"));
        Assert.StartsWith($"{major}.", await SqlAsync("show server_version"));
        Assert.Equal(major == 18 ? $"{Home}/18/docker" : Data, await SqlAsync("show data_directory"));
        await Wait.UntilAsync("the app runs", async () => (await Host.Engine.ContainersAsync("shop_app")).Length == 1);
        Report($"version {major} has all {acknowledged.Length} acknowledged rows");
    }

    // It loses the rows that version 18 has taken, and no others.
    private async Task<string> UndoAsync()
    {
        var old = await SqlAsync("select id from visits where server like '15%'");
        var output = await CtlAsync("backup undo shop");
        Assert.Empty(old.Lines().Except((await SqlAsync("select id from visits")).Lines()));
        await Host.ShellAsync($"rm {DataOf("shop_acks")}/*; sync -f {DataOf("shop_acks")}");
        await AssertServesAsync(15);
        return output;
    }

    private async Task<bool> IsAtAsync(Step step, string? program = null)
    {
        if (!(await ListAsync()).Restores.Any(row => row.Progress.Step >= step))
        {
            return false;
        }

        var wait = $"until pgrep -x {program}; do sleep 0.02; done";
        return program is null || (await Host.TryAsync("timeout", "30", "sh", "-c", wait)).IsSuccess;
    }

    private async Task KillAsync(string victim)
    {
        if (victim == "machine")
        {
            await Host.PowerOffAsync();
            await Host.PowerOnAsync();
        }
        else if (victim == "swarmd")
        {
            await Host.Swarmd.Process.KillAsync();
            await Host.Swarmd.StartAsync();
        }

        await Swarm.UntilReadyAsync(Host);
    }
}
