using Docker.DotNet.Models;
using SwarmOrleans.Agent.Lifecycle;
using SwarmOrleans.Contracts;
using Health = Docker.DotNet.Models.Health;

namespace SwarmOrleans.Tests.Unit.Agent;

public sealed class InspectionTests
{
    [Fact]
    public void Processes_AreBoundedInBytes_AndTheRestIsCounted()
    {
        var inspection = new TaskInspection();
        string[] row = ["root", "1", "0", "0", "10:00", "?", "00:00:00", new string('é', 100_000)];

        ProcessTable.Add(inspection, Enumerable.Repeat(row, 1000));

        Assert.InRange(inspection.CalculateSize(), 100_000, 170_000);
        Assert.Equal(1000, inspection.Processes.Count + inspection.OmittedProcesses);
        Assert.EndsWith("é…", inspection.Processes[0].Command);
    }

    [Fact]
    public void OtherColumns_AreAnError_NotAnEmptyList()
    {
        var inspection = new TaskInspection();

        ProcessTable.Add(inspection, [["1", "root", "0:00", "sleep"]]);

        Assert.Contains("procps", inspection.ProcessesError);
    }

    [Theory]
    [InlineData(true, 3, "unhealthy")]
    [InlineData(true, 0, "starting")]
    [InlineData(false, 3, "")]
    public void Container_IsUnhealthy_OnlyWhileItRunsAndItsChecksFail(bool isRunning, int failures, string health)
    {
        var check = new HealthcheckResult { ExitCode = 1, Output = "\e[31mno\e[0m\r\ndb\n" };
        var checks = new Health { Status = "unhealthy", FailingStreak = failures, Log = [check] };

        var inspection = ContainerInspection.Of(new() { State = new() { Running = isRunning, Health = checks } });

        Assert.Equal((health, "no\ndb"), (inspection.Health, inspection.HealthChecks[0].Output));
    }
}
