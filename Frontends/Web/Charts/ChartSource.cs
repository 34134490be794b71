using SwarmOrleans.GrainInterfaces;

namespace SwarmOrleans.Web.Charts;

/// <summary>The charts of one page, with a note for its heading.</summary>
public sealed record ChartSet(IReadOnlyList<ChartData> Charts, string Note = "")
{
    /// <summary>Null for live charts.</summary>
    public History.TimeRange? Range { get; init; }

    /// <summary>The Unix time that ages count from.</summary>
    public long End { get; init; }

    public IReadOnlyList<ChartMark> Marks { get; init; } = [];

    public IReadOnlyList<string> Warnings { get; init; } = [];
}

/// <summary>The start of a release or a problem, by its age in seconds.</summary>
public sealed record ChartMark(long Age, bool IsProblem, string Text);

/// <summary>Reads samples from the grains, through the client of this manager's silo.</summary>
internal sealed class ChartSource(Func<IClusterClient?> client, TimeProvider time)
{
    public UsageSource Current { get; } = new(client, time);

    public Task<ChartSet> OfServiceAsync(string id) => UsageAsync(g => g.GetGrain<IServiceUsageGrain>(id).GetUsageAsync());

    public Task<ChartSet> OfNodeAsync(string id) => UsageAsync(g => g.GetGrain<INodeUsageGrain>(id).GetUsageAsync());

    public Task<ChartSet> OfTaskAsync(string id) => UsageAsync(g => g.GetGrain<ITaskUsageGrain>(id).GetUsageAsync());

    public async Task<ChartSet> OfRouteAsync(string serviceId, string route)
    {
        var points = await client.TryAsync(g => g.GetGrain<IServiceUsageGrain>(serviceId).GetRequestsAsync(route), time) ?? [];
        var now = time.GetUtcNow().ToUnixTimeSeconds();
        ChartLine Line(string name, Func<RequestPoint, double> value) => new(name, Array.ConvertAll(points, p => (now - p.Second, value(p))));
        return new ChartSet(
        [
            new("Rate", ChartUnit.PerSecond, Line("", p => p.Requests)),
            new("Errors", ChartUnit.Percent, Line("", ErrorPercent)),
            new("Latency", ChartUnit.Milliseconds, Line("median", p => p.Median), Line("p99", p => p.P99)),
        ])
        { End = now };
    }

    /// <summary>NaN without requests. A rounding error above 100 would double the chart's axis.</summary>
    internal static double ErrorPercent(RequestPoint point) => Math.Min(100, 100.0 * point.Errors / point.Requests);

    private async Task<ChartSet> UsageAsync(Func<IGrainFactory, Task<UsageHistory>> read)
    {
        var (points, oomKills) = await client.TryAsync(read, time) ?? new UsageHistory([], 0);
        var now = time.GetUtcNow().ToUnixTimeSeconds();
        ChartLine Line(string name, Func<UsagePoint, double> value) => new(name, Array.ConvertAll(points, p => (now - p.Second, value(p))));
        ChartData[] charts =
        [
            new("CPU", ChartUnit.Percent, Line("", p => p.NanoCpus / 1e7)),
            new("Memory", ChartUnit.Bytes, Line("", p => p.MemoryBytes)),
            new("Network", ChartUnit.BytesPerSecond, Line("in", p => p.Received), Line("out", p => p.Sent)),
        ];
        return new ChartSet(charts, oomKills > 0 ? $"OOM kills: {oomKills}" : "") { End = now };
    }
}
