using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;
using SwarmOrleans.Lab.Traffic;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Outages;

/// <summary>Counts the calls that fail while a machine goes and returns. Both products run at the same time.</summary>
internal static class OutageLoad
{
    private const string Ours = "SwarmOrleans";
    private const string Theirs = "swarm mode";

    // By round: the machine returns after its node is DOWN, around that time, or before.
    private static readonly int[] SecondsOff = [45, 5, 20, 10, 15];
    private static readonly TimeSpan Margin = TimeSpan.FromSeconds(3);

    public static async Task RunAsync(int rounds, string? swarmd, bool encrypts, Report report)
    {
        var sides = await Task.WhenAll(
            MeasureAsync(Ours, rounds, swarmd, encrypts, report), MeasureAsync(Theirs, rounds, null, false, report));
        report.Row("calls", "failed", "worst round", "slowest, s", "event, product and path");
        var results = sides.SelectMany(side => side).OrderBy(result => result.Outage);
        foreach (var group in results.GroupBy(result => $"{result.Outage}, {result.Product}, {result.Path}"))
        {
            var calls = group.SelectMany(result => result.Calls).ToList();
            var failed = calls.Count(call => call.HasFailed);
            var worst = group.Max(result => result.Calls.Count(call => call.HasFailed));
            var slowest = calls.Where(call => !call.HasFailed).Select(call => call.Seconds).DefaultIfEmpty().Max();
            report.Row(calls.Count, failed, worst, slowest, group.Key);
            report.Set(group.Key, failed);
        }

        var allFailed = sides[0].Sum(result => result.Calls.Count(call => call.HasFailed));
        report.Set("failedByName", FailedByName(sides[0]));
        report.Set("failedByOtherPaths", allFailed - FailedByName(sides[0]));
        var ratio = (double)FailedByName(sides[0]) / FailedByName(sides[1]);
        report.Line($"{OutageSite.RoundRobin}: {ratio:F2} times the failed calls of {Theirs}");
    }

    private static int FailedByName(List<Result> results) =>
        results.Where(r => r.Path == OutageSite.RoundRobin).Sum(r => r.Calls.Count(call => call.HasFailed));

    private static async Task<List<Result>> MeasureAsync(
        string product, int rounds, string? swarmd, bool encrypts, Report report)
    {
        await using var site = await OutageSite.StartAsync(isSwarmMode: product == Theirs, swarmd);
        if (encrypts)
        {
            await site.EncryptTrafficAsync();
        }

        var results = new List<Result>();
        for (var round = 0; round < rounds; round++)
        {
            foreach (var outage in Enum.GetValues<Outage>())
            {
                await Task.Delay(Margin);
                results.AddRange(await RunRoundAsync(site, product, outage, round, report));
            }
        }

        return results;
    }

    private static async Task<List<Result>> RunRoundAsync(
        OutageSite site, string product, Outage outage, int round, Report report)
    {
        var victim = await site.VictimOfAsync(outage, round);
        var loads = await site.StartCallsAsync(victim);
        await Task.Delay(Margin);
        var begin = CallLoad.Now;
        await (outage == Outage.Shutdown ? victim.ShutDownAsync() : victim.PowerOffAsync());
        await Task.Delay(TimeSpan.FromSeconds(SecondsOff[round % SecondsOff.Length]));
        await victim.PowerOnAsync();
        await site.UntilHealthyAsync();
        await Task.Delay(Margin);

        var results = await Task.WhenAll(
            loads.Select(async load => new Result(product, outage, load.Key, await load.Value.StopAsync())));
        report.Line($"{product}, round {round + 1}, {outage} of {victim}: {CallLoad.Now - begin:F0} s");
        foreach (var result in results)
        {
            foreach (var failed in result.Calls.Where(call => call.HasFailed).GroupBy(call => call.Error))
            {
                var starts = failed.Select(call => call.Start - begin).Order().Select(start => $"{start:F2}");
                report.Line($"  {result.Path}: calls that began at {string.Join(' ', starts)} s: {failed.Key}");
            }
        }

        return [.. results];
    }

    private sealed record Result(string Product, Outage Outage, string Path, List<WgetCall> Calls);
}
