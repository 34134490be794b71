using System.Globalization;

namespace SwarmOrleans.Web.Charts;

/// <summary>Formats the values of a chart.</summary>
/// <param name="step">The factor between two suffixes.</param>
/// <param name="suffixes">From the smallest unit up.</param>
public sealed class ChartUnit(double step, params string[] suffixes)
{
    private static readonly int[] RoundFactors = [1, 2, 4, 6, 10];

    public static ChartUnit Percent { get; } = new(1000, "%");

    public static ChartUnit Bytes { get; } = new(1024, " B", " KiB", " MiB", " GiB", " TiB");

    public static ChartUnit BytesPerSecond { get; } = new(1024, " B/s", " KiB/s", " MiB/s", " GiB/s");

    public static ChartUnit PerSecond { get; } = new(1000, "/s", "k/s");

    public static ChartUnit PerMinute { get; } = new(1000, "/min", "k/min");

    public static ChartUnit Count { get; } = new(1000, "", "k", "M");

    public static ChartUnit Milliseconds { get; } = new(1000, " ms", " s");

    public string Format(double value) => double.IsFinite(value) ? string.Create(CultureInfo.InvariantCulture, $"{value / Math.Pow(step, RankOf(value)):0.#}{suffixes[RankOf(value)]}") : "–";

    /// <summary>The next round number in the unit that the value is shown in; at least 1.</summary>
    public double RoundUp(double value)
    {
        var unit = Math.Pow(step, RankOf(value));
        var decade = unit * Math.Pow(10, Math.Floor(Math.Log10(Math.Max(1, value / unit))));
        return decade * RoundFactors.FirstOrDefault(factor => decade * factor >= value, RoundFactors[^1]);
    }

    private int RankOf(double value) => Math.Min((int)Math.Log(Math.Max(1, value), step), suffixes.Length - 1);
}
