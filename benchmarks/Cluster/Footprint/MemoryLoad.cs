using System.Globalization;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Footprint;

/// <summary>The daemons' memory on a manager's host, before and after use. All products work at once.</summary>
internal static class MemoryLoad
{
    private const string Ours = "three of swarmd";

    private static readonly TimeSpan Rest = TimeSpan.FromSeconds(45);

    private static readonly (string Name, string Pattern)[] Daemons =
    [
        ("swarmd", "swarmd --state-dir"),
        ("proxy", "swarmd ingress-proxy"),
        ("network daemon", "swarmd network-daemon"),
        (Ours, "swarmd "),
        ("dockerd and containerd", "(dockerd|containerd) "),
    ];

    public static async Task RunAsync(List<Product> products, int releases, int backups, Report report)
    {
        var shops = await Task.WhenAll(products.Select(product => Shop.StartAsync(product, isSwarmMode: true)));
        try
        {
            await ReportAsync(shops, "after one release", report);
            await Task.WhenAll(shops.Select(shop => WorkAsync(shop, releases, backups)));
            await ReportAsync(shops, $"after {releases} releases and {backups} backups", report);
        }
        finally
        {
            await Task.WhenAll(shops.Select(shop => shop.DisposeAsync().AsTask()));
        }
    }

    private static async Task WorkAsync(Shop shop, int releases, int backups)
    {
        var made = 0;
        for (var release = 1; release <= releases; release++)
        {
            await shop.ReleaseAsync();
            for (; made < backups * release / releases; made++)
            {
                await shop.BackUpAsync();
            }
        }
    }

    private static async Task ReportAsync(Shop[] shops, string moment, Report report)
    {
        await Task.Delay(Rest);
        report.Row("private MiB", "PSS MiB", moment);
        var totals = new List<Usage>();
        foreach (var shop in shops)
        {
            foreach (var (name, pattern) in Daemons)
            {
                var usage = await ReadAsync(shop, pattern);
                if (usage.Pss == 0)
                {
                    continue;
                }

                report.Row(usage.Private, usage.Pss, $"{shop.Product.Name}: {name}");
                report.Set($"{moment}, {shop.Product.Name}, {name}", usage.Private);
                if (name == Ours)
                {
                    totals.Add(usage);
                }
            }
        }

        if (totals is [var now, var earlier])
        {
            report.Row(now.Private / earlier.Private, now.Pss / earlier.Pss, "this build to the earlier one");
        }
    }

    // The runtime keeps the code that it compiles in shared memory.
    private static async Task<Usage> ReadAsync(Shop shop, string pattern)
    {
        var script = $"for id in $(pgrep -f '^[^ ]*{pattern}'); do cat /proc/$id/smaps_rollup; done";
        var text = await shop.ShellAsync(script);
        var lines = text.Split('\n').Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)).ToList();
        return new Usage(Sum("Pss_Anon:") + Sum("Pss_Shmem:"), Sum("Pss:"));

        double Sum(string field) => lines.Where(words => words.FirstOrDefault() == field)
            .Sum(words => double.Parse(words[1], CultureInfo.InvariantCulture)) / 1024;
    }

    private sealed record Usage(double Private, double Pss);
}
