using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;

namespace SwarmOrleans.Tests.Simulation.Restores;

/// <summary>
/// Writes the plan of every restore that a test asks for to a file of that test, in the directory RESTORE_PLANS. A diff
/// of two such directories shows what a change does to the plans.
/// </summary>
internal static class PlanRecords
{
    private static readonly string? Root = Environment.GetEnvironmentVariable("RESTORE_PLANS");
    private static readonly Lock Gate = new();

    public static async Task<List<VolumeRestore>> RecordAsync(Task<VolumeRestoreList> planning)
    {
        try
        {
            var rows = (await planning).Volumes.ToList();
            Write(rows.SelectMany(LinesOf));
            return rows;
        }
        catch (UseCaseException refusal)
        {
            Write([$"refused: {refusal.Message}"]);
            throw;
        }
    }

    private static IEnumerable<string> LinesOf(VolumeRestore row)
    {
        var progress = row.Progress;
        var backup = row.Snapshot is { } snapshot ? $"{snapshot.Mode} {snapshot.Id} {snapshot.Time}" : "no backup";
        var plan = row.Plan ?? new RestorePlan();
        return
        [
            $"{row.Volume} from {progress.SourceNodeName} to {row.TargetNodeName}: {progress.Source} {backup}",
            $"  of {progress.BackupOf}, loads {progress.LoadsDump}, replaces {progress.ReplacesData}, {progress.Loss}",
            .. plan.Pins.Select(pin => $"  pin: {pin.Former} to {pin.Next}"),
            .. plan.Warnings.Order(StringComparer.Ordinal).Select(warning => $"  warning: {warning}"),
            .. plan.NextSteps.Select(step => $"  next: {step}"),
        ];
    }

    private static void Write(IEnumerable<string> lines)
    {
        if (Root is null || TestContext.Current.Test is not { } test)
        {
            return;
        }

        var name = string.Concat(test.TestDisplayName.Select(letter => char.IsLetterOrDigit(letter) ? letter : '_'));
        lock (Gate)
        {
            File.AppendAllLines(Path.Combine(Directory.CreateDirectory(Root).FullName, name), lines.Append(""));
        }
    }
}
