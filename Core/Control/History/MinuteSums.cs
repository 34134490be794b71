using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.History;

/// <summary>Adds up the usage of minutes. Pure.</summary>
public static class MinuteSums
{
    // About one for each pixel of a chart.
    private const int MaxSteps = 360;

    /// <summary>For how long minutes are kept.</summary>
    public static TimeSpan Retention { get; } = TimeSpan.FromDays(14);

    /// <summary>The most minutes that one point of the result may have.</summary>
    public static long StepOf(MinuteQuery query) => ((query.Until.Seconds - query.Since.Seconds) / 60 / MaxSteps) + 1;

    /// <summary>Adds samples and requests to a sum, whose time stays.</summary>
    public static void Add(MinuteUsage sum, MinuteUsage more)
    {
        sum.Samples += more.Samples;
        sum.MilliCpus += more.MilliCpus;
        sum.PeakMemoryBytes = Math.Max(sum.PeakMemoryBytes, more.PeakMemoryBytes);
        sum.Requests += more.Requests;
        sum.Errors += more.Errors;
        if (more.HasDiskPermille)
        {
            sum.DiskPermille = Math.Max(sum.DiskPermille, more.DiskPermille);
        }

        for (var i = 0; i < more.LatencyBuckets.Count; i++)
        {
            if (i == sum.LatencyBuckets.Count)
            {
                sum.LatencyBuckets.Add(0);
            }

            sum.LatencyBuckets[i] += more.LatencyBuckets[i];
        }
    }

    /// <summary>Sums the rows of each step, which come in order. No point spans a missing minute.</summary>
    public static List<MinuteUsage> Downsample(IEnumerable<MinuteUsage> rows, long step)
    {
        var points = new List<MinuteUsage>();
        MinuteUsage? point = null;
        foreach (var row in rows)
        {
            if (point is null || row.Minute / step != point.Minute / step || row.Minute > point.Minute + point.Minutes)
            {
                point = new MinuteUsage { Minute = row.Minute };
                points.Add(point);
            }

            point.Minutes = (int)(row.Minute - point.Minute + 1);
            Add(point, row);
        }

        return points;
    }

    /// <summary>Takes each step from the manager whose copy has most of it.</summary>
    public static IEnumerable<MinuteUsage> Merge(IEnumerable<MinuteList> copies, long step) => copies
        .SelectMany(copy => copy.Points.GroupBy(point => point.Minute / step))
        .GroupBy(points => points.Key)
        .OrderBy(versions => versions.Key)
        .SelectMany(versions => versions.MaxBy(Coverage)!);

    private static (int Minutes, double Counts) Coverage(IEnumerable<MinuteUsage> points) =>
        (points.Sum(point => point.Minutes), points.Sum(point => point.Samples + (double)point.Requests));
}
