using System.Diagnostics;
using System.Globalization;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Lab;
using SwarmOrleans.Lab.Engines;
using SwarmOrleans.Lab.Hosts;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Backups;

/// <summary>Continuous backups beside PostgreSQL's tools by hand. h0 manages, h1 serves and h2 receives.</summary>
internal sealed class WalLoad(TestLab lab, Report report)
{
    private const string Programs = "/usr/lib/postgresql/15/bin";
    private const int Ours = 5432;
    private const int Bare = 5433;
    private const int ByHand = 5434;

    // The private memory of swarmd and of the engine, and all that is resident of the receiver and its shim.
    private const string Memory = """
        { for p in $(pgrep -x 'swarmd|dockerd|containerd'); do grep RssAnon /proc/$p/status; done
          for p in $(pgrep 'pg_receivewal|containerd-shim'); do grep '^Pss:' /proc/$p/smaps_rollup; done
        } | awk '{ sum += $2 } END { print sum / 1024 }'
        """;

    private const string ManualRestore = """
        restic() { command restic --no-lock --quiet --no-cache "$@"; }
        mkdir -m 700 data
        restic dump --tag mode=base latest /dump | tar --numeric-owner -xC data
        restic restore --tag mode=wal latest --target data/restored
        truncate -s 16M data/restored/wal/*
        mv data/restored/wal/* data/pg_wal/
        touch data/recovery.signal
        chown -R --reference data/PG_VERSION data
        docker run -d --name manual --network host -v "$PWD/data:/d" postgres \
          postgres -D /d -p 5434 -k /tmp -h '*' --restore_command=false --hot_standby=off
        """;

    private Host Server => lab.Hosts[1];

    private Host Receiver => lab.Hosts[2];

    private string Target => Path.Combine(lab.Directory, "target");

    public static async Task RunAsync(string swarmd, int rounds, Report report)
    {
        string[] programs = [.. LabImage.Postgres.Programs, $"{Programs}/pg_basebackup", $"{Programs}/pg_receivewal"];
        var image = LabImage.Postgres with { Programs = programs };
        await using var lab = await TestLab.StartAsync(new() { Images = [image], Swarmd = Path.GetFullPath(swarmd) });
        var load = new WalLoad(lab, report);
        await load.DeployAsync();
        await load.CompareRatesAsync(rounds);
        await load.CompareRestoresAsync(rounds: 3);
    }

    private static Task<string> ShellAsync(Host host, string line) =>
        host.RunAsync("env", "PGDATABASE=postgres", "bash", "-eo", "pipefail", "-c", line);

    private static async Task<double> NumberAsync(Host host, string line) =>
        double.Parse(await ShellAsync(host, line), CultureInfo.InvariantCulture);

    private string Login(int port) => $"-h {Server.Address} -p {port} -U postgres";

    private Task<string> SqlAsync(int port, string sql) => ShellAsync(lab.Client, $"psql {Login(port)} -Atc \"{sql}\"");

    private Task<double> RateAsync(int port) =>
        NumberAsync(lab.Client, $"pgbench {Login(port)} -nc4 -T10 | awk '/^tps/ {{ print $3 }}'");

    private async Task DeployAsync()
    {
        foreach (var port in (int[])[Ours, Bare])
        {
            await ShellAsync(lab.Hosts[0], $"""
                swarmctl service create --name db{port} --image postgres --constraint node.hostname==h1 --detach=false \
                  --mount type=volume,src=db{port},dst=/var/lib/postgresql/data \
                  --label swarmorleans.backup-trial=false \
                  --publish mode=host,target=5432,published={port} \
                  --label swarmorleans.backup={(port == Ours ? "live" : "off")}
                """);
            await Wait.UntilAsync("it answers", async () => await SqlAsync(port, "select 1") != "");
            await ShellAsync(lab.Client, $"pgbench {Login(port)} --initialize --quiet --scale 10");
        }

        await ShellAsync(
            Server, $"echo host replication all all trust >> /var/lib/docker/volumes/db{Bare}/_data/15/pg_hba.conf");
        await SqlAsync(Bare, "select pg_reload_conf()");
        await lab.Swarm.CtlAsync("node", "pause", "h0");
    }

    private async Task CompareRatesAsync(int rounds)
    {
        var before = await NumberAsync(Receiver, Memory);
        await ShellAsync(lab.Hosts[0], $"""
            mkdir {Target}
            echo benchmark > {Target}.password
            swarmctl backup enable {Target} --password-file {Target}.password --continuous
            """);
        var ratios = new List<double>();
        var peak = 0.0;
        report.Row("round", "ours, tps", "bare, tps", "added MiB");
        for (var round = 1; round <= rounds; round++)
        {
            var ours = await RateAsync(Ours);
            var added = await NumberAsync(Receiver, Memory) - before;
            var receive = $"exec {Programs}/pg_receivewal {Login(Bare)} --synchronous -D $(mktemp -dp .)";
            var receiver = await Receiver.StartAsync($"bare{round}", "sh", "-c", receive);
            const string IsCurrent = "select flush_lsn = pg_current_wal_lsn() from pg_stat_replication";
            await Wait.UntilAsync("it streams", async () => await SqlAsync(Bare, IsCurrent) == "t\n");
            var bare = await RateAsync(Bare);
            await receiver.KillAsync();
            ratios.Add(ours / bare);
            peak = Math.Max(peak, added);
            report.Row(round, ours, bare, added);
        }

        report.Line($"rate: {Report.Median(ratios):F2} of the bare receiver's; at most {peak:F1} MiB more on h2");
        report.Line(await lab.Swarm.CtlAsync("backup", "ls"));
    }

    private async Task CompareRestoresAsync(int rounds)
    {
        await ShellAsync(lab.Client, $"pgbench {Login(Ours)} --initialize --quiet --scale 66");
        await lab.Swarm.CtlAsync("backup", "run");
        await RateAsync(Ours);
        var rows = await SqlAsync(Ours, "select count(*) from pgbench_history");
        var time = TimeProvider.System.GetUtcNow().ToString("O", CultureInfo.InvariantCulture);

        // This uploads the WAL, which the restore by hand needs.
        await lab.Swarm.CtlAsync("backup", "verify", $"wal/volumes/db{Ours}");
        await ShellAsync(Server, $"cp -r {Target}/wal/volumes/db{Ours} {Target}.copy");
        await lab.Swarm.CtlAsync(
            "service", "update", $"db{Ours}", "--label-add", "swarmorleans.backup-continuous=false");
        var restic = $"export RESTIC_REPOSITORY={Target}.copy RESTIC_PASSWORD=benchmark";
        var restore = $"swarmctl volume restore db{Ours} --before {time} --force --discard-former";
        var ratios = new List<double>();
        report.Row("round", "ours, s", "its command", "by hand, s");
        for (var round = 1; round <= rounds; round++)
        {
            await SqlAsync(Ours, "truncate pgbench_history");
            var ours = await TimeAsync(lab.Hosts[0], restore, Ours, rows);
            var manual = await TimeAsync(Server, $"{restic}\n{ManualRestore}", ByHand, rows);
            await ShellAsync(Server, "docker rm -f manual; rm -r data");
            ratios.Add(ours.Answered / manual.Answered);
            report.Row(round, ours.Answered, ours.Returned, manual.Answered);
        }

        report.Line($"restore, until the rows are read back: {Report.Median(ratios):F2} of the time by hand");
    }

    private async Task<(double Answered, double Returned)> TimeAsync(Host host, string line, int port, string rows)
    {
        await ShellAsync(Server, "sync");
        var watch = Stopwatch.StartNew();
        var command = ShellAsync(host, line);
        var query = $"{Programs}/psql {Login(port)} -Atc 'select count(*) from pgbench_history'";
        await ShellAsync(
            lab.Client, $"until [ \"$({query})\" = {rows.Trim()} ]; do sleep 0.2; ((SECONDS < 200)); done");
        var answered = watch.Elapsed.TotalSeconds;
        await command;
        return (answered, watch.Elapsed.TotalSeconds);
    }
}
