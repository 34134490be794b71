using System.Diagnostics;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Lab;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Releases;

/// <summary>From one changed file on a laptop until a machine serves it, beside Docker with a registry.</summary>
internal sealed class ReleaseLoad(Report report)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    public required string Swarmd { get; init; }

    public required bool IsContainerd { get; init; }

    public required int BaseMebibytes { get; init; }

    public required bool HasPeer { get; init; }

    public async Task RunAsync(int rounds)
    {
        await using var lab = await TestLab.StartAsync(new LabOptions { Hosts = 2, Managers = 0 });
        using var site = new ReleaseSite(lab, Path.GetFullPath(Swarmd));
        await site.SetUpAsync(IsContainerd, BaseMebibytes);
        bool[] sides = HasPeer ? [true, false] : [true];
        var times = sides.ToDictionary(side => side, _ => new List<double>());
        await site.ChangeAsync("first");
        foreach (var isOurs in sides)
        {
            await site.ReleaseAsync(isOurs, "first");
        }

        await lab.Client.RunAsync("sync");
        report.Row("round", "product", "seconds");
        for (var round = 1; round <= rounds; round++)
        {
            foreach (var isOurs in sides)
            {
                var name = isOurs ? "ours" : "docker";
                times[isOurs].Add(await MeasureAsync(site, isOurs, $"{name}{round}"));
                report.Row(round, name, times[isOurs][^1]);
            }
        }

        report.Set("secondsToServed", Report.Median(times[true]));
        report.Line($"median {Report.Median(times[true]):F2} s");
        if (HasPeer)
        {
            var ratios = times[true].Zip(times[false], (ours, theirs) => ours / theirs).ToList();
            report.Set("ratio", Report.Median(ratios));
            report.Line($"Docker {Report.Median(times[false]):F2} s; "
                + $"ratio {Report.Median(ratios):F2} ({ratios.Min():F2} to {ratios.Max():F2})");
        }
    }

    private static async Task<double> MeasureAsync(ReleaseSite site, bool isOurs, string version)
    {
        await site.ChangeAsync(version);
        var watch = Stopwatch.StartNew();
        var release = site.ReleaseAsync(isOurs, version);
        using var limit = new CancellationTokenSource();
        var timing = release.ContinueWith(_ => limit.CancelAfter(Limit), TaskScheduler.Default);
        while (!release.IsFaulted && !await site.ServesAsync(isOurs, version))
        {
            await Task.Delay(PollInterval, limit.Token);
        }

        var seconds = watch.Elapsed.TotalSeconds;
        await Task.WhenAll(release, timing);
        return seconds;
    }
}
