using System.Net.Http.Json;
using System.Text.Json;
using System.Text.RegularExpressions;
using CliWrap;
using CliWrap.Buffered;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Metrics;

/// <summary>What <c>deploy/</c> has for Prometheus and Grafana, on a real swarm with Debian's Prometheus.</summary>
public sealed partial class PrometheusTests : IDisposable
{
    // As moby's and SwarmKit's sources have them.
    private static readonly string[] NamesOfOthers =
    [
        "swarm_manager_nodes", "swarm_manager_tasks_total", "swarm_manager_services_total", "swarm_manager_networks_total", "swarm_manager_secrets_total",
        "swarm_manager_configs_total", "swarm_manager_leader", "swarm_node_manager", "swarm_node_info", "swarm_raft_transaction_latency_seconds_bucket",
        "swarm_store_write_tx_latency_seconds_bucket", "swarm_dispatcher_scheduling_delay_seconds_bucket", "engine_daemon_container_states_containers",
        "engine_daemon_engine_cpus_cpus", "engine_daemon_engine_memory_bytes", "engine_daemon_engine_info", "process_cpu_seconds_total",
        "process_resident_memory_bytes", "process_open_fds", "process_start_time_seconds",
    ];

    private readonly string _directory = Directory.CreateTempSubdirectory("prometheus-").FullName;

    private static string Deploy => Path.Combine(new DirectoryInfo(AppContext.BaseDirectory).Parent!.Parent!.Parent!.Parent!.FullName, "deploy");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task Dashboard_HasDataInEveryQuery_AndRulesAreValid()
    {
        Assert.SkipUnless(File.Exists("/usr/bin/prometheus"), "needs Debian's prometheus");
        var addresses = new Dictionary<string, string>();
        await using var swarm = new TestSwarm
        {
            // Elections are not what is tested here.
            ArgumentsOf = name =>
            [
                "--election-timeout", "3000", "--listen-metrics", addresses.TryGetValue(name, out var address) ? address : addresses[name] = TestSwarm.FreeAddress(),
            ],
        };
        await swarm.StartAsync(managers: 3, workers: 2);
        using var key = System.Security.Cryptography.RSA.Create(2048);
        var keyFile = Path.Combine(_directory, "backup.pub");
        await File.WriteAllTextAsync(keyFile, key.ExportSubjectPublicKeyInfoPem(), Stop);
        await swarm.DoAsync("cluster", "update", "default", "--data-limit", "1g", "--backup-public-key", keyFile);
        await swarm.DoAsync("service", "create", "--name", "web", "--image", "none", "--replicas", "5", "--command", "sleep", "--args", "1000");
        await swarm.DoAsync("service", "create", "--name", "large", "--image", "none", "--reserve-memory", "9999g", "--command", "sleep", "--args", "1000");
        await swarm.DoAsync("service", "create", "--name", "broken", "--image", "none", "--restart-delay", "1s", "--command", "false");

        var (prometheus, client) = await StartAsync(addresses.Values);
        try
        {
            using var dashboard = JsonDocument.Parse(await File.ReadAllTextAsync(Path.Combine(Deploy, "grafana", "swarm.json"), Stop));
            var queries = dashboard.RootElement.GetProperty("panels").EnumerateArray().SelectMany(p => p.GetProperty("targets").EnumerateArray())
                .Select(t => t.GetProperty("expr").GetString()!.Replace("$__rate_interval", "10s", StringComparison.Ordinal)).ToList();
            Assert.True(queries.Count > 15);
            foreach (var query in queries.Concat(NamesOfOthers).Append("swarm_backup_age_seconds < swarm_backup_interval_seconds"))
            {
                await swarm.UntilAsync($"data for {query}", async () => await ResultsAsync(client, query) > 0);
            }

            // On a busy machine, a scrape can miss its timeout of one second.
            await swarm.UntilAsync("five nodes are scraped", async () => await ResultsAsync(client, "up == 1") == 5);
            foreach (Match rule in Expressions().Matches(await File.ReadAllTextAsync(Path.Combine(Deploy, "prometheus", "swarm.rules.yml"), Stop)))
            {
                await ResultsAsync(client, rule.Groups[1].Value);
            }
        }
        finally
        {
            client.Dispose();
            await prometheus.StopAsync();
            prometheus.Dispose();
        }

        var check = await Cli.Wrap("promtool").WithArguments(["test", "rules", Path.Combine(Deploy, "prometheus", "swarm.rules.test.yml")])
            .WithValidation(CommandResultValidation.None).ExecuteBufferedAsync(Stop);
        Assert.True(check.ExitCode == 0, check.StandardOutput + check.StandardError);
    }

    private async Task<(NodeProcess Process, HttpClient Client)> StartAsync(IEnumerable<string> targets)
    {
        var (configuration, address) = (Path.Combine(_directory, "prometheus.yml"), TestSwarm.FreeAddress());
        await File.WriteAllTextAsync(
            configuration,
            $$"""
            global: { scrape_interval: 1s }
            scrape_configs:
              - job_name: swarm
                static_configs: [{ targets: [{{string.Join(", ", targets.Select(t => $"'{t}'"))}}] }]
            """,
            Stop);
        var process = NodeProcess.Start(
            "prometheus", $"--config.file={configuration}", $"--storage.tsdb.path={Path.Combine(_directory, "data")}", $"--web.listen-address={address}");
        return (process, new HttpClient { BaseAddress = new Uri($"http://{address}") });
    }

    // How many series a query gives; none while Prometheus starts.
    private static async Task<int> ResultsAsync(HttpClient client, string query)
    {
        try
        {
            using var response = await client.GetAsync($"/api/v1/query?query={Uri.EscapeDataString(query)}", Stop);
            using var answer = await response.Content.ReadFromJsonAsync<JsonDocument>(Stop);
            Assert.True(answer!.RootElement.GetProperty("status").GetString() == "success", $"{query}: {answer.RootElement}");
            return answer.RootElement.GetProperty("data").GetProperty("result").GetArrayLength();
        }
        catch (Exception e) when (e is HttpRequestException or JsonException)
        {
            return 0;
        }
    }

    [GeneratedRegex("^ +expr: (.*)$", RegexOptions.Multiline)]
    private static partial Regex Expressions();
}
