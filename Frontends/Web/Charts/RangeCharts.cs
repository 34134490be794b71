using SwarmOrleans.Contracts;
using SwarmOrleans.Web.History;
using Kind = SwarmOrleans.Contracts.SeriesKey.Types.Kind;

namespace SwarmOrleans.Web.Charts;

/// <summary>Charts of stored minutes. Each point is a level over its minutes, and a missing minute is a gap.</summary>
internal static class RangeCharts
{
    public static ChartSet Of(Kind kind, MinuteList list, TimeRange range)
    {
        var seconds = range.To.Seconds - range.From!.Seconds;
        List<ChartData> charts =
        [
            Chart("CPU", ChartUnit.Percent, Line("max", p => p.MilliCpus / 10.0 / p.Samples)),
            Chart("Memory", ChartUnit.Bytes, Line("peak", p => p.PeakMemoryBytes > 0 ? p.PeakMemoryBytes : double.NaN)),
            Chart("Fullest disk", ChartUnit.Percent, Line("max", DiskPercent)),
        ];
        if (kind == Kind.Route || list.Points.Any(point => point.Requests > 0))
        {
            var errors = Line("in all", p => p.Errors) with { Summary = list.Points.Sum(p => (double)p.Errors) };
            var median = Line("max", p => LatencyBuckets.Quantile(p.LatencyBuckets, 0.5), "median");
            var slowest = Line("max", p => LatencyBuckets.Quantile(p.LatencyBuckets, 0.99), "p99");
            charts.Add(Chart("Requests", ChartUnit.PerMinute, Line("max", p => (double)p.Requests / p.Minutes)));
            charts.Add(Chart("Errors", ChartUnit.Count, errors));
            charts.Add(Chart("Latency", ChartUnit.Milliseconds, median, slowest));
        }

        return new ChartSet(charts) { Range = range, End = range.To.Seconds, Warnings = list.Warnings };

        ChartData Chart(string title, ChartUnit unit, params ChartLine[] lines) =>
            new(title, unit, lines) { RangeSeconds = seconds };

        ChartLine Line(string summaryName, Func<MinuteUsage, double> value, string name = "")
        {
            var points = new List<(long Age, double Value)>();
            long? next = null;
            foreach (var point in list.Points)
            {
                if (next < point.Minute)
                {
                    points.Add((AgeOf(next.Value), double.NaN));
                }

                next = point.Minute + point.Minutes;
                var level = value(point);
                points.Add((AgeOf(point.Minute), level));
                points.Add((AgeOf(next.Value), level));
            }

            var values = points.Select(point => point.Value).Where(double.IsFinite);
            var highest = values.DefaultIfEmpty(double.NaN).Max();
            return new ChartLine(name, points) { Summary = highest, SummaryName = summaryName };
        }

        long AgeOf(long minute) => Math.Clamp(range.To.Seconds - (minute * 60), 0, seconds);
    }

    private static double DiskPercent(MinuteUsage point) =>
        point.HasDiskPermille ? point.DiskPermille / 10.0 : double.NaN;
}
