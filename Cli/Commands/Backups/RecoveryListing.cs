using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary>What the loss of each volume's machine would cost, and the times that can be restored.</summary>
internal static class RecoveryListing
{
    public static void Write(TextWriter output, IEnumerable<BackupInfo> backups)
    {
        var volumes = backups.Where(backup => backup.RecoveryPoint is not null).ToList();
        if (volumes.Count == 0)
        {
            return;
        }

        var table = new TextTable("If lost", "Name", "Loses", "Restores to");
        foreach (var backup in volumes)
        {
            var point = backup.RecoveryPoint;
            var ranges = point.Ranges.Reverse().Select(RangeOf).DefaultIfEmpty(point.Time is null ? "" : "its backups");
            table.Add(backup.NodeName, backup.Volume, LossOf(point), ranges.First());
            foreach (var earlier in ranges.Skip(1))
            {
                table.Add("", "", "", earlier);
            }
        }

        output.WriteLine();
        table.WriteTo(output);
    }

    /// <summary>The start is rounded up, so that every time that is shown can be restored.</summary>
    public static string RangeOf(WalRange range)
    {
        var start = new Timestamp { Seconds = range.Start.Seconds + Math.Sign(range.Start.Nanos) };
        return $"{Text.Time(start)} to {(range.IsOpen ? "now" : Text.Time(range.End))}";
    }

    private static string LossOf(RecoveryPoint point) => point switch
    {
        { IsStreaming: true } => "about a second",
        { Time: { } time } => $"since {Text.Time(time)}",
        _ => "all data",
    };
}
