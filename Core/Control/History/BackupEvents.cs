using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.History;

/// <summary>The ends of backups and of their verification, and the start and end of restores. Pure.</summary>
internal static class BackupEvents
{
    public static IEnumerable<TimelineEvent> Of(BackupRecord? old, BackupRecord record, StoreView view, Timestamp time)
    {
        old ??= new BackupRecord();
        if (record.LastGood?.Snapshot is { } snapshot && snapshot.Id != old.LastGood?.Snapshot?.Id)
        {
            yield return Event($"succeeded: snapshot {BackupNames.ShortId(snapshot)}", isFailure: false);
        }

        if (record.Error.Length > 0 && (record.Failures > old.Failures || record.Error != old.Error))
        {
            yield return Event($"failed: {record.Error}", isFailure: true);
        }

        var fault = record.VerifyError + record.LoadError;
        if (fault.Length > 0 && fault != old.VerifyError + old.LoadError)
        {
            yield return Event($"failed its verification: {fault}", isFailure: true);
        }

        TimelineEvent Event(string text, bool isFailure)
        {
            var happened = TimelineEvents.New(Kind.Backup, time, $"the backup of {record.Id} {text}", isFailure);
            var slot = record.Id[(record.Id.LastIndexOf('/') + 1)..];
            return WithServices(happened, view, slot.Contains('.') ? [slot[..slot.LastIndexOf('.')]] : []);
        }
    }

    public static IEnumerable<TimelineEvent> Of(VolumeRestore? old, VolumeRestore next, StoreView view, Timestamp time)
    {
        if (old is null)
        {
            var source = next.Snapshot is { Id.Length: > 0 } taken ? $" from backup {BackupNames.ShortId(taken)}" : "";
            yield return Event($"started{source}", isFailure: false);
        }

        if (next.Stage is Stage.Done or Stage.Failed && old?.Stage is not (Stage.Done or Stage.Failed))
        {
            var hasFailed = next.Stage == Stage.Failed || next.Error.Length > 0;
            var end = next switch
            {
                { Progress.Outcome: RestoreProgress.Types.Outcome.Cancelled } => "was cancelled",
                _ when hasFailed => $"failed: {next.Error}",
                { Note.Length: > 0 } => $"ended: {next.Note}",
                _ => "succeeded",
            };
            yield return Event(end, hasFailed);
        }

        TimelineEvent Event(string text, bool isFailure)
        {
            var what = next.Progress is { UndoesId.Length: > 0 } ? "the undo of the restore" : "the restore";
            var happened = TimelineEvents.New(Kind.Restore, time, $"{what} of {next.Volume} {text}", isFailure);
            var users = view.LocalVolumes.ClaimsOf(next.Volume).Select(claim => claim.Service).Distinct();
            return WithServices(happened.On(view.Find<Node>(next.TargetNodeId)), view, users);
        }
    }

    private static TimelineEvent WithServices(TimelineEvent happened, StoreView view, IEnumerable<string> names)
    {
        foreach (var service in names.Order(StringComparer.Ordinal).Select(view.FindByName<Service>).OfType<Service>())
        {
            happened.Of(service.Id, service.Spec.Annotations);
        }

        return happened;
    }
}
