using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.Backups;

/// <summary>What a recovery remembers and says of the base backups that it cannot replay (BAK-103). Pure.</summary>
internal static class ReplayFaults
{
    /// <summary>The faults that unfinished recoveries have met.</summary>
    public static List<ReplayFault> In(StoreView view) =>
        [.. view.All<VolumeRestore>().Where(row => row.Stage != Stage.Done).SelectMany(row => row.ReplayFaults)];

    /// <summary>Adds a node's report to a row, and returns the note about it.</summary>
    public static string Add(VolumeRestore row, ReplayFault reported)
    {
        var first = row.Snapshot.Replay.Base;
        var fault = new ReplayFault(reported) { BaseId = first.Id, Wanted = row.Snapshot.Time };

        // Each attempt asks for less than the one before, so the attempts end.
        if (fault.Reachable?.CompareTo(fault.Wanted) >= 0 || row.Snapshot.Replay.End == 0)
        {
            fault.Reachable = null;
        }

        row.ReplayFaults.Add(fault);
        return $"{row.Title()}: base backup {BackupNames.ShortId(first)} cannot be replayed up to "
            + $"{fault.Wanted.ToDateTimeOffset():u}, so the next best backup is tried: {fault.Error}";
    }

    /// <summary>What the faults have cost a row that is restored; null if it had none.</summary>
    public static string? CostOf(VolumeRestore row)
    {
        if (row.ReplayFaults.Max(fault => fault.Wanted) is not { } wanted)
        {
            return null;
        }

        var result = $"{row.Title()} has backup {BackupNames.ShortId(row.Snapshot)} instead";
        return row.Snapshot.Time >= wanted
            ? $"{result}, which loses nothing more"
            : $"{result}, which loses what was written from {row.Snapshot.Time.ToDateTimeOffset():u} "
                + $"to {wanted.ToDateTimeOffset():u}";
    }
}
