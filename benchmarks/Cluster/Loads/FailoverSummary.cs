using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Loads;

/// <summary>The figures of <see cref="FailoverLoad"/>, by fault.</summary>
internal static class FailoverSummary
{
    public static void Write(IReadOnlyList<FailoverRound> results, Report report)
    {
        var byFault = results.ToLookup(round => round.Fault);
        foreach (var rounds in byFault)
        {
            WriteFault(rounds.Key, [.. rounds], report);
        }

        if (byFault.Contains(LeaderFault.HungDisk) && byFault.Contains(LeaderFault.Suspended))
        {
            var silent = Report.Median(byFault[LeaderFault.Suspended].Select(round => round.WriteSeconds));
            var ratios = byFault[LeaderFault.HungDisk].Select(round => round.WriteSeconds / silent).ToList();
            var within = ratios.Count(ratio => ratio <= 2);
            report.Line(
                $"a hung disk took at most twice the median of a suspended leader in {within} of {ratios.Count} rounds;"
                + $" highest ratio {ratios.Max():F2}");
            report.Set("hungDiskMaxRatioToSilent", ratios.Max());
        }
    }

    private static void WriteFault(LeaderFault fault, List<FailoverRound> rounds, Report report)
    {
        var (name, movedName, downName) = NamesOf(fault);
        var writes = rounds.ConvertAll(round => round.WriteSeconds);
        var median = Report.Median(writes);
        var etcd = Report.Median(rounds.Select(round => round.EtcdSeconds));
        report.Line(
            $"{fault}: write accepted again: median {median:F2} s, longest {writes.Max():F2} s;"
            + $" etcd {etcd:F2} s; ratio {median / etcd:F2}");
        report.Set($"{name}WriteP50Seconds", median);
        report.Set($"{name}WriteMaxSeconds", writes.Max());
        report.Set($"{name}RatioToEtcd", median / etcd);
        report.Set(movedName, rounds.Sum(round => round.TasksMoved));
        report.Set(downName, rounds.Sum(round => round.NodesDown));

        var sessions = rounds.Select(round => round.SessionsSeconds).OfType<double>().ToList();
        if (sessions.Count > 0)
        {
            report.Line(
                $"{fault}: every agent has a session again: median {Report.Median(sessions):F2} s,"
                + $" longest {sessions.Max():F2} s");
            report.Set($"{name}SessionsMaxSeconds", sessions.Max());
        }
    }

    private static (string Prefix, string TasksMoved, string NodesDown) NamesOf(LeaderFault fault) => fault switch
    {
        LeaderFault.Killed => ("failover", "tasksMoved", "nodesDown"),
        LeaderFault.Suspended => ("silentFailover", "silentTasksMoved", "silentNodesDown"),
        _ => ("hungDiskFailover", "hungDiskTasksMoved", "hungDiskNodesDown"),
    };
}
