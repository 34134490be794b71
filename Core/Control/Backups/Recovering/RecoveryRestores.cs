using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>Turns the plan for a volume of a recovery into its write. Pure.</summary>
public static class RecoveryRestores
{
    /// <exception cref="UseCaseException">The plan is refused, and a later attempt may succeed.</exception>
    public static StoreTransaction Begin(StoreView view, VolumeRestore waiting, OrderPlan plan)
    {
        if (plan.Refused is [{ HasNoBackup: true }])
        {
            var way = waiting.Bind is { IsReadOnly: true } ? "cancel" : "release";
            var error = $"it has no backup; to start empty, run \"swarmctl volume {way} {waiting.Volume}\"";
            return new StoreTransaction().Update(new VolumeRestore(waiting) { Error = error, HasNoBackup = true });
        }

        var (rows, warnings) = plan.OnlyRestore();
        var row = rows[0];
        var transaction = VolumeRestores.Begin(view, [.. rows.Skip(1)]).Update(row);
        foreach (var ofEarlierAttempt in RestoreFacts.GroupOf(view, waiting).Where(other => other.Id != row.Id))
        {
            transaction.Remove(ofEarlierAttempt);
        }

        var recovery = view.Find<Recovery>(Recovery.RowId);
        string[] losses = row.Progress.Loss.Length > 0 ? [$"{row.Volume} {row.Progress.Loss}"] : [];
        var notes = losses.Concat(warnings.Select(warning => warning.Text)).Except(recovery?.Notes ?? []).ToList();
        return recovery is null || notes.Count == 0
            ? transaction
            : transaction.Update(new Recovery(recovery) { Notes = { notes } });
    }
}
