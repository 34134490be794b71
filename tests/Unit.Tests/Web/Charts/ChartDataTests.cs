using SwarmOrleans.Contracts;
using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Web.Charts;
using SwarmOrleans.Web.Swarm;

namespace SwarmOrleans.Tests.Unit.Web.Charts;

public sealed class ChartDataTests
{
    [Fact]
    public void Limit_IsThatOfAllTasks_AndOnTheAxis()
    {
        var line = new ChartLine("", [(10, double.NaN), (5, 1 << 20)]);
        var set = new ChartSet([new("CPU", ChartUnit.Percent, line), new("Memory", ChartUnit.Bytes, line)]);
        var spec = new TaskSpec { Resources = new() { Limits = new() { MemoryBytes = 64 << 20 } } };

        var charts = set.WithLimitsOf(spec, 2).Charts;

        Assert.Null(charts[0].Limit);
        Assert.Equal(new ChartLimit(128 << 20, "present limit 2 × 64 MiB"), charts[1].Limit);
        Assert.Equal(200 << 20, charts[1].Top);
        Assert.Equal("""[[5,5,"1 MiB"]]""", charts[1].ReadingsOf(line));
    }

    [Theory]
    [InlineData("a", "1 KiB")]
    [InlineData("a b", "2 KiB")]
    [InlineData("a c", "≥ 1 KiB")]
    [InlineData("c", "–")]
    public void Usage_IsOfTheTasksThatRun_AndALowerBoundWithoutAllSamples(string running, string memory)
    {
        var point = new UsagePoint(0, 0, 1024);
        var usage = new CurrentUsage(null, [new("a", point, 0), new("b", point, 0)], 0);
        var usages = new ServiceUsages(new Dictionary<string, CurrentUsage?> { ["s"] = usage });
        var tasks = running.Split(' ').Select(id => new SwarmTask { Id = id });
        var service = new ServiceSummary(new() { Id = "s" }, new()) { LiveTasks = [.. tasks] };

        Assert.Equal(memory, usages.Of(service).Memory);
    }

    [Fact]
    public void MissingSamples_BreakTheLine_AndLeaveNoCurrentValue()
    {
        var line = new ChartLine("", [(120, 10), (114, 20), (108, double.NaN), (60, 35)]);
        var chart = new ChartData("CPU", ChartUnit.Percent, line);
        Assert.Equal((2, "M0 75h0L5 50M50 12.5h0", "–"), (chart.Minutes, chart.PathOf(line), chart.Unit.Format(line.Current)));
    }

    [Fact]
    public void ErrorAxis_EndsAt100Percent_WhenEveryRequestFails()
    {
        for (var requests = 1; requests < 1000; requests++)
        {
            var rate = requests / 15f;
            var percent = ChartSource.ErrorPercent(new RequestPoint(0, rate, rate, 0, 0));
            Assert.Equal(100, ChartUnit.Percent.RoundUp(percent));
        }
    }

    [Theory]
    [InlineData(0, "1 B")]
    [InlineData(1024, "1 KiB")]
    [InlineData(150 << 20, "200 MiB")]
    public void Axis_EndsAtARoundNumber(double highest, string top) => Assert.Equal(top, ChartUnit.Bytes.Format(ChartUnit.Bytes.RoundUp(highest)));
}
