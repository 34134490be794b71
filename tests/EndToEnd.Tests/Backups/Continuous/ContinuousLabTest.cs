using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd;

/// <summary>A PostgreSQL with numbered rows in the table n, and with continuous backups.</summary>
public abstract class ContinuousLabTest : BackupLabTest
{
    protected const string Volume = "shop_db";
    protected const string Spool = "/var/lib/docker/volumes/swarmorleans-wal-*/_data";

    private static readonly string[] Tools = ["pg_basebackup", "pg_receivewal", "pgbench"];

    private int _major;
    private Host? _server;

    /// <summary>The host that was last found to run the server.</summary>
    protected Host Server
    {
        get => _server!;
        set => _server = value;
    }

    protected static LabImage ImageOf(int major)
    {
        var programs = major == 15
            ? "/usr/lib/postgresql/15/bin"
            : Path.Combine(BuiltPrograms.Repository, "artifacts", $"postgres-{major}", "bin");
        var image = major switch
        {
            13 => ServerImages.Postgres13,
            15 => DatabaseImages.Postgres,
            _ => DatabaseImages.Postgres18,
        };
        var tools = Tools.Select(tool => $"{programs}/{tool}");
        return image with { Name = "postgres", Programs = [.. image.Programs, .. tools] };
    }

    /// <summary>Deploys the server on the last host, and enables continuous backups.</summary>
    protected async Task OpenAsync(LabOptions options, int major = 15, string more = "", string flags = "--continuous")
    {
        _major = major;
        await StartAsync(options with { Images = [ImageOf(major)] }, "restic");
        Target = Directory.CreateDirectory(Path.Combine(Lab.Directory, "target")).FullName;
        var others = Hosts.SkipLast(1).ToList();
        await Task.WhenAll(others.Select(host => Swarm.CtlAsync("node", "pause", host.Name)));
        await DeployServerAsync(more);
        await Task.WhenAll(others.Select(host => Swarm.CtlAsync("node", "activate", host.Name)));
        await SqlAsync("create table n (i int primary key)");
        await EnableAsync(flags);
    }

    /// <param name="more">Further keys of the service, in YAML's flow style.</param>
    /// <param name="image">One that the hosts have.</param>
    protected async Task DeployServerAsync(string more = "", string image = "postgres")
    {
        await DeployAsync($$"""
            services:
              db: {
                image: "{{image}}", restart: always,
                environment: {POSTGRES_PASSWORD: secret},
                ports: [{target: 5432, published: 5432, mode: host}],
                volumes: ["db:/var/lib/postgresql{{(_major < 18 ? "/data" : "")}}"],
                healthcheck: {
                  test: pg_isready -h 127.0.0.1 -U postgres, interval: 5s, start_period: 2m, start_interval: 300ms},
                {{more}} }
            volumes:
              db:
            """);
        await FindServerAsync();
    }

    protected async Task FindServerAsync()
    {
        Server = await Swarm.HostOfAsync((await Swarm.UntilRunningAsync("shop_db"))[0]);
        await Client.UntilPrintsAsync($"{Login} psql -Atc 'select 1 + 1'", "^2");
    }

    /// <summary>The variables with which a program on any host reaches the server.</summary>
    protected string Login => $"PGHOST={Server.Address} PGUSER=postgres PGPASSWORD=secret PGCONNECT_TIMEOUT=20";

    /// <summary>Runs each statement by itself, from the server's host.</summary>
    protected async Task<string> SqlAsync(params string[] statements)
    {
        string[] line = [.. Login.Split(' '), "psql", "-qAtX", "-v", "ON_ERROR_STOP=1"];
        return (await Server.RunAsync("env", [.. line, .. statements.Select(sql => $"--command={sql}")])).Trim();
    }

    /// <summary>Adds rows, with a commit for each.</summary>
    protected Task<string> WriteAsync(int count) =>
        SqlAsync([.. Enumerable.Repeat("insert into n select coalesce(max(i), 0) + 1 from n", count)]);

    /// <summary>Writes that much WAL.</summary>
    protected Task<string> FloodAsync(int megabytes) => SqlAsync(
        $"select count(pg_logical_emit_message(true, 'x', repeat('x', 1 << 20))) from generate_series(1, {megabytes})");

    protected async Task AssertRowsAsync(int count)
    {
        await FindServerAsync();
        Assert.Equal($"{count}|{count}", await SqlAsync("select count(*), coalesce(max(i), 0) from n"));
    }

    protected static string Now() =>
        TimeProvider.System.GetUtcNow().ToString("yyyy-MM-dd'T'HH:mm:ss.ffffff'Z'", CultureInfo.InvariantCulture);

    /// <summary>The command that a refusal names.</summary>
    protected static string CommandIn(string refusal) =>
        refusal[(refusal.LastIndexOf(": swarmctl ", StringComparison.Ordinal) + 11)..].Trim();

    protected async Task<RecoveryPoint> PointAsync() =>
        (await ListAsync()).Backups.Single(b => b is { Volume: Volume, Mode: not BackupMode.Base }).RecoveryPoint;

    protected async Task<BackupInfo> BasesAsync() =>
        (await ListAsync()).Backups.Single(b => b is { Volume: Volume, Mode: BackupMode.Base });

    protected async Task<string> ChainAsync() => (await PointAsync()).Ranges[^1].ChainId;

    protected async Task UntilStreamingAsync(string? otherThan = null, int seconds = 180)
    {
        try
        {
            await Wait.UntilAsync("it is streaming", IsStreamingAsync, seconds);
        }
        finally
        {
            await CtlAsync("backup ls");
        }

        async Task<bool> IsStreamingAsync() =>
            (await PointAsync()).Ranges is [.., { IsOpen: true } open] && open.ChainId != otherThan;
    }

    /// <summary>Waits until the server itself knows that a receiver has flushed all its WAL.</summary>
    protected Task UntilReceivedAsync() => Wait.UntilAsync(
        "all WAL is received",
        async () =>
            await SqlAsync("select bool_or(flush_lsn >= pg_current_wal_lsn()) from pg_stat_replication") == "t");

    protected async Task<Host> ReceiverAsync()
    {
        var notes = (await PointAsync()).Notes;
        return Hosts.Single(host => notes.Any(n => n.StartsWith($"its WAL goes to {host}", StringComparison.Ordinal)));
    }

    protected async Task LoseAsync(Host host)
    {
        await host.PowerOffAsync();
        Swarm.Contact = Hosts.First(other => other.IsOn);
        await Swarm.UntilNodeAsync(host, NodeStatus.Types.State.Down);
    }
}
