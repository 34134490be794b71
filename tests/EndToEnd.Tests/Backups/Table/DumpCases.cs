namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>The rows of <see cref="TrialTableTests"/>.</summary>
internal static class DumpCases
{
    private const string Preload = "postgres -c shared_preload_libraries=timescaledb";

    private const string CreateIsDenied = "'create table later ()' 2>&1 | grep 'permission denied for schema'";

    private const string Floats = """
        create table exact (f float); insert into exact values (0.1), (null);
        create table `it's` (f float, g float); insert into `it's` values (1, 1234567);
        """;

    private const string RoundedFloats = "FLOAT values in shop.it's\n";

    private static readonly DumpCase Postgres = new(DatabaseImages.Postgres);

    private static readonly DumpCase Timescale = new(ServerImages.Postgres17)
    {
        Keys = $"command: {Preload},",
        Sql = """
            create extension if not exists timescaledb;
            create table devices (id int primary key); insert into devices values (1);
            create table orders (at timestamptz not null default now(), id int references devices);
            select create_hypertable('orders', 'at');
            insert into orders select now() - n * interval '1 day', 1 from generate_series(1, 100) n;
            """,
        Check = "psql -U postgres -At shop -c 'show timescaledb.restoring' | grep -x off",
    };

    private static readonly DumpCase Unqualified = new(ServerImages.Postgres17)
    {
        Sql = """
            create extension unaccent;
            create function plain(text) returns text immutable language sql as 'select unaccent($1)';
            create table orders (id int, name text generated always as (plain(id::text)) stored);
            insert into orders select generate_series(1, 100);
            """,
    };

    private static readonly DumpCase Vectors = new(ServerImages.Postgres17)
    {
        Keys = "command: postgres -c maintenance_work_mem=128MB,",
        Sql = Postgres.Sql + """
            create extension vector; create table items (v vector(450));
            create index on items using hnsw (v vector_l2_ops) with (m = 2, ef_construction = 4);
            insert into items select array_fill(n, array[450]) from generate_series(1, 6000) n;
            """,
    };

    private static readonly DumpCase Tablespace = Postgres with
    {
        Mounts = "'second:/second',",
        Shell = "mkdir /second/space; chown postgres /second/space; echo kept > /second/note",
        Sql = """
            create tablespace space location '/second/space';
            create table orders tablespace space as select generate_series(1, 100) as id;
            """,
        Check = "grep kept /second/note",
    };

    private static readonly DumpCase MariaDb = new(DatabaseImages.MariaDb, "mariadb")
    {
        Keys = "healthcheck: {test: healthcheck.sh, interval: 2s, start_period: 2m},",
        Sql = """
            create table orders (id int) with system versioning; insert into orders select seq from seq_1_to_101;
            delete from orders where id = 101; create function unit() returns int deterministic return 1;
            create event nightly on schedule every 1 day do select 1;
            """,
        Check = "mariadb -psecret -N shop -e 'show events; select sum(unit()) from orders for system_time all' "
            + "| grep -x 102",
    };

    public static Dictionary<string, DumpCase> All { get; } = new()
    {
        ["mariadb"] = MariaDb,
        ["mariadb-plugin"] = MariaDb with
        {
            Image = ServerImages.MariaDb11,
            Sql = MariaDb.Sql + Floats
                + "install soname 'auth_ed25519'; create user ed@localhost identified via ed25519 using password('x');",
            Gap = RoundedFloats,
            Check = "mariadb -ued -px -e 'select 1'",
        },
        ["mariadb-upgraded"] = MariaDb with { LaterImage = ServerImages.MariaDb11 },
        ["mariadb-downgraded"] = MariaDb with
        {
            Image = ServerImages.MariaDb11,
            LaterImage = DatabaseImages.MariaDb,
            Refusal = "the image has the older 10.11",
        },
        ["mysql"] = new(ServerImages.MySql, "mysql")
        {
            Keys = "command: mysqld --gtid-mode=on --enforce-gtid-consistency,",
            Gap = RoundedFloats,
            Sql = Floats + """
                create table orders (id int); create function unit() returns int deterministic return 1;
                insert into orders with recursive s(n) as (select 1 union select n + 1 from s where n < 100) table s;
                drop database initial;
                create database zoo; create table zoo.big select a.id from orders a, orders b, orders c;
                create event early on schedule every 1 second do delete from orders where @@global.read_only;
                """,
            Check = "mysql -psecret shop -Ne 'select unit(), @@event_scheduler; create database initial' | grep ON",
        },
        ["mysql-function"] = new(ServerImages.MySql, "mysql")
        {
            Sql = """
                create table orders (id int);
                insert into orders with recursive s(n) as (select 1 union select n + 1 from s where n < 100) table s;
                set global log_bin_trust_function_creators = 1; create function unit() returns int return 1;
                """,
            Check = "mysql -psecret shop -Ne 'select unit() + @@log_bin_trust_function_creators' | grep -x 1",
        },

        // The later image also lacks the command \restrict, which the dump has.
        ["public-of-14"] = new(ServerImages.Postgres14)
        {
            LaterImage = ServerImages.UnpatchedPostgres17,
            Sql = Postgres.Sql + "\n\\c postgres\nrevoke create on schema public from public;\n\\c shop",
            Check = $"psql -U app shop -c 'create table later ()' && psql -U app postgres -c {CreateIsDenied}",
        },
        ["public-of-15"] = Postgres with { Check = $"psql -U app shop -c {CreateIsDenied}" },
        ["md5"] = new(ServerImages.Postgres13) { LaterImage = ServerImages.Postgres17 },
        ["downgraded"] = new(ServerImages.Postgres17)
        {
            LaterImage = DatabaseImages.Postgres,
            Refusal = "the image has the older 15",
        },
        ["tablespace"] = Tablespace,
        ["tablespace-alone"] = Tablespace with { Restore = "volume restore shop_db --from-backup latest --force" },
        ["wal"] = Postgres with { Mounts = "'./wal:/wal',", Variables = "POSTGRES_INITDB_WALDIR: /wal," },
        ["timescale"] = Timescale with
        {
            Init = "create extension timescaledb;\n\\c template1\ncreate extension timescaledb;",
        },

        // Debian has one version for each server, so this image only names a later default.
        ["timescale-moved"] = Timescale with
        {
            LaterImage = ServerImages.Postgres17,
            LaterKeys = "entrypoint: [sh, -c, 'sed -i /^default_version/s/2/3/ /usr/share/*/17/*/timescaledb.control; "
                + $"exec docker-entrypoint.sh {Preload}'],",
        },
        ["timescale-gone"] = Timescale with { LaterImage = ServerImages.Postgres18, Refusal = "timescaledb 2.19" },
        ["search-path"] = Unqualified with { Labels = "swarmorleans.backup-search-path: public," },
        ["fallback"] = Unqualified with
        {
            Mounts = "'second:/second',",
            Variables = "POSTGRES_INITDB_WALDIR: /second/wal,",
            LoadError = "swarmorleans.backup-search-path",
        },
        ["pgvector"] = Vectors,
        ["pgvector-gone"] = Vectors with { LaterImage = ServerImages.Postgres18, Refusal = "which the image lacks" },
        ["slow-init"] = Postgres with
        {
            Keys = "healthcheck: {test: pg_isready -h db, interval: 2s},",
            Init = "create table seeded as select 1; select pg_sleep(15);",
        },
        ["socket-check"] = Postgres with
        {
            Keys = "healthcheck: {test: pg_isready, interval: 1s, retries: 1},",
            Init = "select pg_sleep(5);",
        },
        ["check-needs-data"] = Postgres with
        {
            Keys = "healthcheck: {test: psql -U postgres shop -c 'table orders', interval: 2s},",
        },
        ["hardened"] = Postgres with
        {
            Keys = "read_only: true, tmpfs: [/tmp, /run], cap_drop: [ALL], "
                + "cap_add: [CHOWN, DAC_OVERRIDE, FOWNER, SETGID, SETUID], "
                + "healthcheck: {test: pg_isready -h 127.0.0.1 -U postgres, interval: 10s},",
        },
    };
}
