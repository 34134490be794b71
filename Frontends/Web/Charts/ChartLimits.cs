using SwarmOrleans.Contracts;

namespace SwarmOrleans.Web.Charts;

/// <summary>Adds the present limits to the charts of CPU and memory. The history keeps no earlier ones.</summary>
internal static class ChartLimits
{
    /// <summary>For the sum of so many tasks.</summary>
    public static ChartSet WithLimitsOf(this ChartSet set, TaskSpec? spec, ulong tasks = 1) =>
        With(set, "present limit", spec?.Resources?.Limits ?? new(), Math.Max(1, tasks));

    public static ChartSet WithCapacity(this ChartSet set, Resources capacity) => With(set, "capacity", capacity, 1);

    private static ChartSet With(ChartSet set, string name, Resources resources, ulong count)
    {
        return set with { Charts = [.. set.Charts.Select(Limited)] };

        ChartData Limited(ChartData chart)
        {
            var each = chart.Title switch
            {
                "CPU" => resources.NanoCpus / 1e7,
                "Memory" => resources.MemoryBytes,
                _ => 0,
            };
            var text = $"{name} {(count > 1 ? $"{count} × " : "")}{chart.Unit.Format(each)}";
            return each > 0 ? chart.WithLimit(new ChartLimit(each * count, text)) : chart;
        }
    }
}
