using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Benchmarks.Micro.OverlayFigures;

/// <summary>An agent's mean cost for one changed task or node, without the programs that run its scripts.</summary>
internal static class ChangeFigures
{
    private static readonly int[] Sizes = [100, 1_000, 10_000];

    /// <param name="changes">Per figure. The default is enough for the largest files to be compacted.</param>
    public static void Run(int changes = 30_000)
    {
        var warmUp = new KnownTasks(100, 4, isShared: true);
        Measure(warmUp, warmUp.TaskChange, changes);
        Console.WriteLine("change                           tasks    CPU µs  allocated B  written B  script B");
        foreach (var size in Sizes)
        {
            var large = new KnownTasks(size, size, isShared: true);
            var small = new KnownTasks(size, 4, isShared: true);
            var published = new KnownTasks(size, size, isShared: false);
            Print("task of one service", size, Measure(large, large.TaskChange, changes));
            Print("task among services of four", size, Measure(small, small.TaskChange, changes));
            Print("task of one service, not shared", size, Measure(published, published.TaskChange, changes));
            Print("node", size, Measure(large, large.NodeChange, changes));
            Print("COMPLETE message", size, Measure(large, _ => large.Complete(), changes: 3));
        }
    }

    private static void Print(string what, int size, string figures) =>
        Console.WriteLine($"{what,-31} {size,6} {figures}");

    private static string Measure(KnownTasks known, Func<int, AssignmentsMessage> change, int changes)
    {
        using var path = new ChangePath();
        path.Apply(known.Complete());
        var messages = Enumerable.Range(0, changes).Select(change).ToList();
        GC.Collect();
        var before = Counters(path);
        foreach (var message in messages)
        {
            path.Apply(message);
        }

        var mean = Counters(path).Zip(before, (end, begin) => (end - begin) / changes).ToList();
        return string.Create(
            CultureInfo.InvariantCulture, $"{mean[0],9:F0} {mean[1],12:F0} {mean[2],10:F0} {mean[3],9:F0}");
    }

    private static double[] Counters(ChangePath path)
    {
        var written = File.ReadLines("/proc/self/io").First(l => l.StartsWith("wchar", StringComparison.Ordinal));
        return
        [
            Environment.CpuUsage.TotalTime.TotalMicroseconds,
            GC.GetTotalAllocatedBytes(precise: true),
            double.Parse(written.Split(' ')[1], CultureInfo.InvariantCulture),
            path.ScriptBytes,
        ];
    }
}
