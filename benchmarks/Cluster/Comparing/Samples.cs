using SwarmOrleans.Benchmarks.ClusterLoad.Reporting;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Comparing;

/// <summary>One row's results of both builds. Pure.</summary>
internal sealed record Samples(List<double> Current, List<double> Earlier, bool IsRate)
{
    /// <summary>The wider of the two builds' ranges.</summary>
    public double Spread => Math.Max(Current.Max() - Current.Min(), Earlier.Max() - Earlier.Min());

    public bool IsWorse => Loss > Spread;

    public bool IsBetter => -Loss > Spread;

    private double Loss => (Report.Median(Current) - Report.Median(Earlier)) * (IsRate ? -1 : 1);
}
