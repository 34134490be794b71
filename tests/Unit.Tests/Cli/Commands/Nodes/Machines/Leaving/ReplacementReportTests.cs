using SwarmOrleans.Cli.Commands.Backups;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ReplacementReportTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void UndoToTheOldNode_IsOffered_UnlessThatIsAboutToBeRemoved(bool removesSource)
    {
        var progress = new RestoreProgress { Outcome = RestoreProgress.Types.Outcome.Succeeded, SourceNodeName = "m2" };
        var row = new VolumeRestore { Id = "restore-of-data", Volume = "data", Plan = new(), Progress = progress };
        using var output = new StringWriter();

        RestoreReport.WriteResult(output, [row], removesSource);

        Assert.Equal(!removesSource, output.ToString().Contains("backup undo", StringComparison.Ordinal));
    }
}
