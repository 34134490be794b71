using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The presets with real servers, which have no health check and a slow init script.</summary>
[Trait(Tier.Trait, Tier.Extended)]
public sealed class DumpPresetTests : BackupLabTest
{
    private const string Secret = "it's $(a) \"pass\\word\"";
    private const string Psql = """
        export PGPASSWORD="$(cat /run/secrets/password)" PGUSER="$(cat /run/secrets/user)"
        psql -qAt -v ON_ERROR_STOP=1 app
        """;

    private const string MariaDb = "MYSQL_PWD=$(cat /run/secrets/password) mariadb -N app";

    // Takes the place of the dump program. With /tmp/fault, it kills a process after so many bytes of the output, and
    // exits with the given status. With 0, only the closing line tells.
    private const string Saboteur = """
        PATH=${PATH#*:}
        program=${0##*/}
        [ -e /tmp/fault ] && [ "$1" != --help ] || exec "$program" "$@"
        read -r bytes victim status < /tmp/fault
        "$program" "$@" | {
          dd bs="$bytes" count=1 iflag=fullblock status=none
          for pid in $(pidof "$victim"); do
            case $(readlink "/proc/$pid/exe") in */"$victim") kill -9 "$pid" ;; esac
          done
          cat
        }
        exit "$status"
        """;

    [Theory]
    [InlineData(15, "postgres", "")]
    [InlineData(18, "Shop-admin [*];", "--auth-local=scram-sha-256")]
    public async Task Postgres_ComesBackOnAnotherHost_AndAKilledDumpIsNeverOk(int major, string user, string initdb)
    {
        Assert.SkipUnless(major == 15 || Directory.Exists(DatabaseImages.CondaDirectory), "needs PostgreSQL 18");
        await StartAsync(
            major == 15 ? DatabaseImages.Postgres : DatabaseImages.Postgres18,
            major == 15 ? "/var/lib/postgresql/data" : "/var/lib/postgresql",
            "POSTGRES_USER_FILE: /run/secrets/user, POSTGRES_PASSWORD_FILE: /run/secrets/password, "
            + $"POSTGRES_DB: app, POSTGRES_INITDB_ARGS: '{initdb}'",
            user,
            """
            select pg_sleep(5); create role clerks; create role former; create database former owner former;
            \c postgres
            create table seeded as select 1; grant all on seeded to clerks;
            """);
        await SqlAsync(Hosts[0], Psql, """
            drop database former; drop role former;
            create table orders as select g, md5(g::text) as t from generate_series(1, 1000000) g;
            create user ada password 'secret' in role clerks; create database books;
            \c books
            create table pages as select 'DROP DATABASE postgres;' union all select 'Zoë';
            grant all on pages to clerks;
            alter database books set default_transaction_read_only = on;
            """);
        const string Summary = """
            select count(*), sum(hashtext(t)) from orders;
            select datname from pg_database order by 1; select rolname, rolpassword from pg_authid order by 1;
            """;

        await MoveAsync(Psql, Summary, major, "pg_dumpall", "pg_dump");

        Assert.Equal(
            "DROP DATABASE postgres;\nZoë\n",
            await SqlAsync(Hosts[1], "PGPASSWORD=secret psql -At -h db -U ada books", "table pages"));
    }

    [Fact]
    public async Task MariaDb_ComesBackOnAnotherHost_AndAKilledDumpIsNeverOk()
    {
        Assert.SkipUnless(Directory.Exists(DatabaseImages.MariaDbDirectory), "needs tests/unpack-mariadb.sh");
        await StartAsync(
            DatabaseImages.MariaDb,
            "/var/lib/mysql",
            "MYSQL_ROOT_PASSWORD_FILE: /run/secrets/password, MARIADB_DATABASE: app",
            "root",
            "select sleep(5); create role clerks; create database `for``mer`;");
        await SqlAsync(Hosts[0], MariaDb, """
            drop database `for``mer`; create table orders select seq, md5(seq) as t from seq_1_to_1000000;
            create database books; create table books.scans (b longblob) select repeat(x'00ff', 5000000) as b;
            create table books.prices (n int) with system versioning;
            insert into books.prices values (1); update books.prices set n = 2;
            create user ada identified by 'secret'; grant all on books.* to clerks; grant clerks to ada;
            set default role clerks for ada;
            """);
        const string Summary = """
            select count(*), sum(crc32(t)) from orders; select md5(b) from books.scans; show databases;
            select n from books.prices for system_time all order by 1; select @@max_allowed_packet, @@read_only;
            """;

        await MoveAsync(MariaDb, Summary, seed: 10, "mariadb-dump");

        Assert.Equal("2\n", await SqlAsync(Hosts[1], "mariadb -N -uada -psecret books", "select n from prices"));
        await Hosts[1].InsideAsync("shop_db", "healthcheck.sh");
    }

    [Fact]
    public async Task Postgres_RefusesAnotherDumpWhileItRuns_AndLoadsAsAnotherUserBesideAWriter()
    {
        Assert.SkipUnless(Directory.Exists(DatabaseImages.CondaDirectory), "needs PostgreSQL 18");
        const string Variables = "POSTGRES_USER: first, POSTGRES_PASSWORD: secret, POSTGRES_DB: app";
        const string First = "psql -qAt -v ON_ERROR_STOP=1 -U first app";
        await StartAsync(DatabaseImages.Postgres18, "/var/lib/postgresql", Variables, "first", "select 1");
        await SqlAsync(Hosts[0], First, """
            create table a (id serial primary key); insert into a default values;
            create table orders as select generate_series(1, 1000000);
            create role clerks; create user ada in role clerks;
            """);
        await CtlAsync(
            "service update shop_db --label-add swarmorleans.backup=command "
            + "--label-add 'swarmorleans.backup-command=pg_dump -U first app' "
            + "--label-add swarmorleans.backup-restore-command=psql");
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await EnableAsync();
        await CtlAsync(
            "service update shop_db --label-add swarmorleans.backup=postgres "
            + "--label-add swarmorleans.backup-trial=false "
            + "--label-rm swarmorleans.backup-command --label-rm swarmorleans.backup-restore-command");
        var started = await SqlAsync(Hosts[0], First, "select pg_postmaster_start_time()");
        Assert.Contains("does not end with", await FailsAsync(Hosts[0], "swarmctl backup restore shop --force"));
        Assert.Equal(started, await SqlAsync(Hosts[0], First, "select pg_postmaster_start_time()"));

        await CtlAsync("backup run shop_db");
        await CtlAsync("service update shop_db --env-add POSTGRES_USER=second --detach=false");
        var answers = await SampleAsync(
            "backup restore shop --force",
            $"docker exec $(docker ps -qf name=shop_db) {First} -c 'insert into a default values' 2>&1 || true",
            Hosts[0]);

        Assert.Contains(answers, answer => answer.Contains("read-only transaction", StringComparison.Ordinal));
        Assert.Equal("1000000|t\n", await SqlAsync(Hosts[0], "psql -qAt -v ON_ERROR_STOP=1 -U second app", """
            insert into a default values; select count(*), pg_has_role('ada', 'clerks', 'member') from orders;
            """));
    }

    [Fact]
    public async Task ImageWithTheNameAndPathsOfTimescaleHa_IsStreamedWithoutALabel()
    {
        const string Programs = "/usr/lib/postgresql/15/bin";
        var image = DatabaseImages.Postgres with
        {
            Name = "timescale/timescaledb-ha:pg15",
            Programs = [.. LabImage.Postgres.Programs, $"{Programs}/pg_basebackup", $"{Programs}/pg_receivewal"],
            Instructions =
            [
                "ENV PGDATA=/home/postgres/pgdata/data", "STOPSIGNAL SIGINT",
                """ENTRYPOINT ["/bin/docker-entrypoint.sh"]""", """CMD ["postgres"]""",
            ],
        };
        await StartAsync(new LabOptions { Hosts = 1, Images = [image] }, "restic");
        await DeployAsync($$"""
            services:
              db:
                image: {{image.Name}}
                restart: always
                environment: {POSTGRES_PASSWORD: secret}
                volumes: ["db:/home/postgres/pgdata", "logs:/home/postgres/pg_log"]
            volumes: {db: , logs: }
            """);
        await UntilListeningAsync(Hosts[0]);
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;

        await EnableAsync("--continuous");

        await Hosts[0].UntilPrintsAsync("swarmctl backup ls", @"shop_db .* to now");
    }

    private static Task<string> SqlAsync(Host host, string client, string sql) =>
        host.InsideAsync("shop_db", $"{client} <<'SQL'\n{sql}\nSQL");

    private async Task StartAsync(LabImage image, string path, string variables, string user, string init)
    {
        var scripts = new Dictionary<string, string>(image.Scripts)
        {
            ["/faults/pg_dumpall"] = Saboteur,
            ["/faults/mariadb-dump"] = Saboteur,
        };
        await StartAsync(new LabOptions { Hosts = 2, Images = [image with { Scripts = scripts }] }, "restic");
        await Hosts[0].WriteAsync("shop/password", $"{Secret}\n");
        await Hosts[0].WriteAsync("shop/user", user);
        await Hosts[0].WriteAsync("shop/init.sql", init);
        await CtlAsync("node pause h1");
        var programs = $"/faults:/bin:{DatabaseImages.MariaDbDirectory}/bin:{DatabaseImages.MariaDbDirectory}/sbin";
        await DeployAsync($$"""
            services:
              db:
                image: {{image.Name}}
                restart: unless-stopped
                environment: { {{variables}}, PATH: "{{programs}}" }
                secrets: [user, password]
                configs: [{source: init, target: /docker-entrypoint-initdb.d/init.sql}]
                volumes: ["db:{{path}}"]
                deploy:
                  labels: {swarmorleans.backup: {{image.Name}} }
            secrets:
              user: {file: user}
              password: {file: password}
            configs:
              init: {file: init.sql}
            volumes:
              db:
            """);
        await CtlAsync("node activate h1");
        await UntilListeningAsync(Hosts[0]);
    }

    private async Task MoveAsync(string client, string summary, int seed, params string[] victims)
    {
        var expected = await SqlAsync(Hosts[0], client, summary);
        Assert.StartsWith("1000000", expected);
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        await EnableAsync();
        var record = await UntilTriedAsync("shop_db");
        Assert.True(record.RestoredAt is not null, await CtlAsync("backup ls"));

        var random = new Random(seed);
        for (var kill = 0; kill < 10; kill++)
        {
            // Near either end, the victim may not be running.
            var bytes = random.NextInt64(1 << 20, record.LastGood.Snapshot.SizeBytes - (1 << 20));
            var status = kill % 3 == 0 ? 137 : 0;
            var victim = victims[kill % victims.Length];
            await Hosts[0].InsideAsync("shop_db", $"echo {bytes} {victim} {status} > /tmp/fault");
            var output = await FailsAsync(Hosts[0], "swarmctl backup run shop_db");
            Assert.Contains(status == 0 ? "the dump is incomplete" : "exited with status 137", output);
        }

        Assert.Equal([record.LastGood.Snapshot.Id], await SnapshotsAsync("shop_db"));
        await CtlAsync("volume restore shop_db --from-backup latest --node h1 --force");
        Assert.Equal(expected, await SqlAsync(Hosts[1], client, summary));
        AssertLogsLack(Secret);
    }
}
