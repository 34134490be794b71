using System.Globalization;
using SwarmOrleans.Lab.Hosts;
using SwarmOrleans.Tests.EndToEnd.Harness;

namespace SwarmOrleans.Tests.EndToEnd.Ageing;

/// <summary>Something on a host that could grow.</summary>
/// <param name="Name">With its unit.</param>
/// <param name="Command">Prints its value.</param>
/// <param name="Noise">By how much it may rise in a third, because tasks move and buffers are pooled.</param>
/// <param name="Limit">A limit that the manual states, up to which it may grow.</param>
internal sealed record Gauge(string Name, string Command, long? Noise = null, long? Limit = null)
{
    /// <summary>It moves between hosts with their tasks, so only the sum of all hosts shows a leak.</summary>
    public bool FollowsTasks { get; init; }
}

internal sealed record Sample(Gauge Gauge, string Host, long Value);

/// <summary>What the check measures, and what counts as growth.</summary>
internal static class Gauges
{
    public const string MetricsAddress = "127.0.0.1:9324";

    private const string State = "/var/lib/swarmd";

    // A histogram counts once. There is a series for each type of exception that has ever occurred.
    private const string Series = $"curl -sf {MetricsAddress}/metrics | grep -vE '^#|_bucket|_sum|^dotnet_exceptions'";
    private const string InRouter = "nsenter --net=$(echo /run/netns/swarm-*)";

    private static readonly Gauge RaftLog = new("Raft log, MiB", $"du -sm {State}/raft", Limit: 160);

    private static readonly Gauge[] Heaps =
    [
        Heap(Daemon.Swarmd, noise: 6144),
        Heap(Daemon.Proxy, noise: 384),
        Heap(Daemon.Network, noise: 256),
    ];

    private static readonly Gauge[] Others =
    [
        .. Daemon.All.Select(Descriptors),
        new("disk, %", "df --output=pcent /var/lib | tr -dc 0-9", Limit: 85),
        new("image store, MiB", $"du -sm {State}/images", Limit: Team.QuotaMebibytes + 1),
        new("task database, MiB", $"du -cm {State}/worker/tasks.db* | tail -1", Limit: 5),
        new("other state, KiB", $"du -sk {State} --exclude={{images,raft,audit*,access*,tasks.db*}}", Noise: 512),
        new("engine without layers, MiB", "du -smx /var/lib/docker --exclude={overlay2,shop_data}", Noise: 10),
        OfTasks("files in /run and /dev/shm", "find /run /dev/shm -xdev -not -path '/run/docker/*'", noise: 15),
        Count("containers", "docker ps -aq", noise: 8),
        Count("images", "docker images -aq | sort -u", noise: 12),
        Count("volumes", "docker volume ls -q", noise: 2),
        Count("networks", "docker network ls -q", noise: 1),
        OfTasks("network interfaces", $"ip -o link; {InRouter} ip -o link", noise: 4),
        OfTasks("nftables rules", $"nft list ruleset 2> /dev/null; {InRouter} nft list ruleset", noise: 8),
        Count("metric series", Series, noise: 20),
        new("series of removed previews and silos", $"""{Series} | awk '/"(pr|S)[0-9]/' | wc -l""", Limit: 0),
        Count("secrets and configs", "swarmctl secret ls -q; swarmctl config ls -q", noise: 2),
        Count("tasks", "swarmctl task ls -aq", noise: 2),
    ];

    public static async Task<List<Sample>> ReadAsync(IReadOnlyList<Host> hosts)
    {
        var log = await ReadAsync(hosts, [RaftLog]);

        // The Raft log is in memory until the next snapshot, which a new data key causes.
        await Task.WhenAll(hosts.Select(host => host.ShellAsync("touch rotation")));
        await hosts[0].ShellAsync("swarmctl cluster update default --rotate-data-key");
        var findSnapshot = $"find {State}/raft/snapshots/current -newer rotation";
        await Task.WhenAll(hosts.Select(host => host.UntilPrintsAsync(findSnapshot, "^/")));

        // The runtime's pools drop the buffers that were idle at two collections a minute apart.
        await ReadAsync(hosts, Heaps);
        await Task.Delay(TimeSpan.FromSeconds(61), TestContext.Current.CancellationToken);
        return [.. await ReadAsync(hosts, [.. Heaps, .. Others]), .. log];
    }

    private static async Task<List<Sample>> ReadAsync(IReadOnlyList<Host> hosts, Gauge[] gauges)
    {
        var samples = new List<Sample>();
        foreach (var gauge in gauges)
        {
            foreach (var host in hosts)
            {
                // A command fails if a file vanishes under it.
                await Wait.UntilAsync($"{gauge.Name} on {host} is measured", async () =>
                {
                    var text = (await host.ShellAsync(gauge.Command)).Split()[0];
                    samples.Add(new Sample(gauge, host.Name, long.Parse(text, CultureInfo.InvariantCulture)));
                    return true;
                });
            }
        }

        return samples;
    }

    /// <summary>The samples that can be compared with those of another time.</summary>
    public static List<Sample> Comparable(List<Sample> samples)
    {
        var comparable = samples.FindAll(sample => !sample.Gauge.FollowsTasks);
        foreach (var row in samples.Where(sample => sample.Gauge.FollowsTasks).GroupBy(sample => sample.Gauge))
        {
            comparable.Add(new Sample(row.Key, "all hosts", row.Sum(sample => sample.Value)));
        }

        return comparable;
    }

    /// <summary>Null if the change is acceptable.</summary>
    public static string? Judge(Sample before, Sample after)
    {
        var gauge = after.Gauge;
        var allowed = gauge.Limit ?? (before.Value + gauge.Noise);
        return after.Value <= allowed
            ? null
            : $"{gauge.Name} on {after.Host}: from {before.Value} to {after.Value}, above {allowed}";
    }

    public static string Table(List<Sample> samples) => string.Join('\n', samples
        .GroupBy(sample => sample.Gauge.Name, sample => $"{sample.Value,8}")
        .Select(row => $"{row.Key,-40}{string.Concat(row)}"));

    private static Gauge Count(string name, string command, int noise) => new(name, $"({command}) | wc -l", noise);

    private static Gauge OfTasks(string name, string command, int noise) =>
        Count(name, command, noise) with { FollowsTasks = true };

    private static Gauge Descriptors(Daemon daemon)
    {
        var gauge = Count($"descriptors of the {daemon.Name}", $"ls /proc/$({daemon.Find})/fd", noise: 15);
        return gauge with { FollowsTasks = daemon.Name == "engine" };
    }

    private static Gauge Heap(Daemon daemon, int noise)
    {
        var command = $"""
            id=$({daemon.Find}); file=/dev/shm/heap-$id
            kill -WINCH $id
            timeout 60 sh -c "until [ -s $file ]; do sleep 0.1; done"
            echo $(($(cat $file) / 1024)); rm $file
            """;
        return new Gauge($"live heap of the {daemon.Name}, KiB", command, noise);
    }
}
