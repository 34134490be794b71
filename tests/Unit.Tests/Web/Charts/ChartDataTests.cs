using SwarmOrleans.GrainInterfaces;
using SwarmOrleans.Web.Charts;

namespace SwarmOrleans.Tests.Unit.Web.Charts;

public sealed class ChartDataTests
{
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
