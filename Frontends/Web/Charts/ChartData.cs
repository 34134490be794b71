using System.Globalization;
using System.Text;
using System.Text.Json.Nodes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Web.Charts;

/// <summary>One line of a chart: values by their age in seconds, oldest first. NaN is a gap.</summary>
public sealed record ChartLine(string Name, IReadOnlyList<(long Age, double Value)> Points)
{
    /// <summary>NaN unless the newest point is recent.</summary>
    public double Current => Points is [.., var last] && last.Age <= UsageSampling.MaxAge.TotalSeconds ? last.Value : double.NaN;

    /// <summary>What the caption shows in the place of the current value.</summary>
    public double? Summary { get; init; }

    /// <summary>How the summary is made, such as <c>max</c>.</summary>
    public string SummaryName { get; init; } = "";
}

/// <summary>A horizontal line of a chart, and its caption.</summary>
public sealed record ChartLimit(double Value, string Text);

/// <summary>The geometry of a line chart, in a box of 100 by 100.</summary>
public sealed class ChartData(string title, ChartUnit unit, params ChartLine[] lines)
{
    private static readonly int[] Spans = [1, 2, 5, 10, 15];

    private readonly double _highest =
        lines.SelectMany(line => line.Points).Select(p => p.Value).Where(double.IsFinite).DefaultIfEmpty().Max();

    public string Title => title;

    public ChartUnit Unit => unit;

    public IReadOnlyList<ChartLine> Lines => lines;

    public bool HasValues => lines.Any(l => l.Points.Any(p => double.IsFinite(p.Value)));

    /// <summary>The width of the time axis, which grows with the data.</summary>
    public int Minutes { get; } = Spans.FirstOrDefault(minutes => lines.All(l => l.Points.All(p => p.Age <= minutes * 60)), Spans[^1]);

    /// <summary>The width of a fixed time axis, on which only NaN is a gap; null for a live chart.</summary>
    public long? RangeSeconds { get; init; }

    public long Seconds => RangeSeconds ?? Minutes * 60;

    /// <summary>The top of the value axis, which starts at zero.</summary>
    public double Top => unit.RoundUp(Math.Max(_highest, Limit?.Value ?? 0));

    public ChartLimit? Limit { get; private init; }

    public ChartData WithLimit(ChartLimit limit) =>
        new(title, unit, lines) { RangeSeconds = RangeSeconds, Limit = limit };

    /// <summary>For the pointer, as JSON: the ages at which each value starts and ends, and its text.</summary>
    public string ReadingsOf(ChartLine line)
    {
        var points = line.Points.Where(point => point.Age <= Seconds && double.IsFinite(point.Value));

        // A stored value has a point at each of its ends.
        var values = points.Chunk(RangeSeconds is null ? 1 : 2);
        var readings = values.Select(ends => new JsonArray(ends[0].Age, ends[^1].Age, unit.Format(ends[0].Value)));
        return new JsonArray([.. readings]).ToJsonString();
    }

    public string YOf(double value) => (100 - (value * 100 / Top)).ToString("0.#", CultureInfo.InvariantCulture);

    public string XOf(long age) =>
        (100 - (Math.Max(0, age) * 100.0 / Seconds)).ToString("0.##", CultureInfo.InvariantCulture);

    /// <summary>SVG path data. Missing samples break the line, and a lone one is a dot.</summary>
    public string PathOf(ChartLine line)
    {
        var (path, previous) = (new StringBuilder(), (long?)null);
        var maxPause = RangeSeconds ?? UsageSampling.MaxAge.TotalSeconds;
        foreach (var (age, value) in line.Points.Where(p => p.Age <= Seconds))
        {
            if (!double.IsFinite(value))
            {
                previous = null;
                continue;
            }

            var point = $"{XOf(age)} {YOf(value)}";
            path.Append(previous - age <= maxPause ? $"L{point}" : $"M{point}h0");
            previous = age;
        }

        return path.ToString();
    }
}
