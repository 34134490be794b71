using System.Globalization;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Contracts;
using SwarmOrleans.Lab;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Lab.Swarms;
using SwarmOrleans.Silo.History;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Footprint;

/// <summary>What the history costs a manager with 20 containers, and how long its longest chart takes.</summary>
internal static class HistoryLoad
{
    private const string Console = "127.0.0.1:4280";
    private const int Minutes = 14 * 24 * 60;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(150);
    private static readonly TimeSpan Duration = TimeSpan.FromSeconds(300);

    public static async Task RunAsync(string swarmd, string? earlier, Report report)
    {
        await using var lab = await StartAsync(swarmd);
        if (earlier is not null)
        {
            await using var peer = await StartAsync(earlier);
            await Task.Delay(WarmUp);
            report.Row("private MiB", "% of a core", "20 containers that write a line a second");
            await Task.WhenAll(
                MeasureAsync(lab, "swarmd --state-dir", "swarmd", report),
                MeasureAsync(peer, "swarmd --state-dir", "earlier swarmd", report),
                MeasureAsync(lab, "dockerd ", "dockerd", report),
                MeasureAsync(peer, "dockerd ", "dockerd of the earlier swarmd", report));
        }

        report.Row("services", "file MiB", "first ms", "median ms", "the page of one service for 14 days");
        await DrawAsync(lab, 50, report);
        await DrawAsync(lab, 500, report);
    }

    private static async Task<TestLab> StartAsync(string swarmd)
    {
        var options = new LabOptions { Hosts = 1, Swarmd = swarmd, SwarmdFlags = ["--listen-web", Console] };
        var lab = await TestLab.StartAsync(options);
        for (var service = 0; service < 10; service++)
        {
            await lab.Swarm.CtlAsync(
                "service", "create", "--detach", "--name", $"web{service}", "--replicas", "2", "tiny",
                "sh", "-c", "while sleep 1; do echo \"GET /cart?item=$RANDOM 200 $RANDOM us\"; done");
            await lab.Swarm.UntilRunningAsync($"web{service}", 2);
        }

        return lab;
    }

    private static async Task<double> NumberAsync(TestLab lab, string script) =>
        double.Parse(await lab.Hosts[0].RunAsync("sh", "-c", script), CultureInfo.InvariantCulture);

    private static async Task MeasureAsync(TestLab lab, string pattern, string name, Report report)
    {
        var process = $"/proc/$(pgrep -of '^[^ ]*{pattern}')";
        var ticks = $"awk '{{print $14 + $15}}' {process}/stat";
        var before = await NumberAsync(lab, ticks);
        var memory = new List<double>();
        for (var sample = 0; sample < 10; sample++)
        {
            await Task.Delay(Duration / 10);
            var sum = $"awk '/^Pss_(Anon|Shmem)/ {{n += $2}} END {{print n / 1024}}' {process}/smaps_rollup";
            memory.Add(await NumberAsync(lab, sum));
        }

        var percent = (await NumberAsync(lab, ticks) - before) / Duration.TotalSeconds;
        report.Row($"{Report.Median(memory):F1}", percent, name);
        report.Set($"{name}, MiB", Report.Median(memory));
        report.Set($"{name}, percent", percent);
    }

    private static async Task DrawAsync(TestLab lab, int services, Report report)
    {
        var host = lab.Hosts[0];
        var id = (await lab.Swarm.ServiceAsync("web0")).Id;
        var token = (await lab.Swarm.CtlAsync("access", "create", $"ana{services}")).Trim();
        var path = Path.Combine(lab.Directory, "minutes.db");
        await FillAsync(path, id, services);
        var size = new FileInfo(path).Length >> 20;
        await host.Swarmd.Process.StopAsync();
        await host.RunAsync("sh", "-c", $"mv {path} {Swarmd.StateDirectory}/history/*/");
        await host.Swarmd.StartAsync();
        await lab.Swarm.UntilReadyAsync(host);
        await Task.Delay(TimeSpan.FromSeconds(10));

        const string Curl = "curl -fsSL -b jar -c jar -o page -w '%{time_total}'";
        await NumberAsync(lab, $"{Curl} -d token={token} {Console}/login");
        var times = new List<double>();
        for (var round = 0; round < 11; round++)
        {
            var request = $"{Curl} {Console}/services/{id}?range=14d && grep -q Latency page";
            times.Add(1000 * await NumberAsync(lab, request));
        }

        report.Row(services, size, times[0], Report.Median(times));
        report.Set($"ms among {services}", Report.Median(times));
    }

    // The other services are copies of the first.
    private static async Task FillAsync(string path, string id, int services)
    {
        var random = new Random(1);
        var now = TimeProvider.System.GetUtcNow().ToUnixTimeSeconds() / 60;
        var batch = new MinuteBatch();
        for (var minute = now - Minutes; minute < now; minute++)
        {
            var usage = new MinuteUsage { Minute = minute, Samples = 12, MilliCpus = random.Next(9000) };
            usage.Requests = 800;
            usage.PeakMemoryBytes = random.Next();
            usage.LatencyBuckets.AddRange(Enumerable.Repeat(50ul, LatencyBuckets.Count));
            batch.Rows.Add(new MinuteBatch.Types.Row { Key = new() { Id = id, Name = "web0" }, Usage = usage });
        }

        await using (var store = new MinuteStore(path, TimeProvider.System, _ => { }))
        {
            await store.AddAsync(batch);
        }

        using var sql = new SqlSession(path);
        for (var number = 2; number <= services; number++)
        {
            sql.Execute("INSERT INTO series VALUES ($0, 0, $0, $0)", number);
            sql.Execute("INSERT INTO minutes SELECT $0, minute, data FROM minutes WHERE series = 1", number);
        }
    }
}
