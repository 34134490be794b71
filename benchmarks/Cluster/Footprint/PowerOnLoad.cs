using System.Diagnostics;
using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Footprint;

/// <summary>The time from power-on until a machine serves its site. Only the measured machine is on.</summary>
internal static class PowerOnLoad
{
    public static async Task RunAsync(List<Product> products, double[] limits, int rounds, Report report)
    {
        var shops = await Task.WhenAll(products.Select(product => Shop.StartAsync(product, isSwarmMode: false)));
        try
        {
            await Task.WhenAll(shops.Select(shop => shop.Host.ShutDownAsync()));
            report.Row("cores", "seconds", "fastest", "slowest", "ours to it", "product");
            foreach (var cores in limits)
            {
                await CompareAsync(shops, cores, rounds, report);
            }
        }
        finally
        {
            await Task.WhenAll(shops.Select(shop => shop.DisposeAsync().AsTask()));
        }
    }

    private static async Task CompareAsync(Shop[] shops, double cores, int rounds, Report report)
    {
        var times = shops.ToDictionary(shop => shop, _ => new List<double>());
        for (var round = 0; round < rounds; round++)
        {
            foreach (var shop in shops)
            {
                times[shop].Add(await MeasureAsync(shop, cores));
            }
        }

        var ours = Report.Median(times[shops[0]]);
        foreach (var (shop, seconds) in times)
        {
            var median = Report.Median(seconds);
            report.Row(cores, median, seconds.Min(), seconds.Max(), ours / median, shop.Product.Name);
            report.Set($"{shop.Product.Name}, {cores} cores", median);
        }
    }

    private static async Task<double> MeasureAsync(Shop shop, double cores)
    {
        shop.Host.Limits!.SetCores(cores);
        var watch = Stopwatch.StartNew();
        var booted = shop.Host.PowerOnAsync();
        await shop.UntilServesAsync();
        var seconds = watch.Elapsed.TotalSeconds;

        shop.Host.Limits.SetCores(0);
        await booted;
        await shop.Host.PowerOffAsync();
        return seconds;
    }
}
