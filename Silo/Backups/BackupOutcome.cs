using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>How the backup of one unit has ended.</summary>
/// <param name="Result">Null if it has failed.</param>
/// <param name="Message">The error, or with a result a warning.</param>
/// <param name="IsTransient">It is retried before its next due time.</param>
internal sealed record BackupOutcome(BackupResult? Result, string Message = "", bool IsTransient = true)
{
    /// <summary>The file backup that has followed a dump. Its failure is not the dump's.</summary>
    public BackupOutcome? Fallback { get; init; }

    /// <summary>The failures that a target, a node or the state of the swarm can cause.</summary>
    public static bool IsExpected(Exception error) =>
        error is IOException or UnauthorizedAccessException or NodeStreamException or UseCaseException
            or NotLeaderException;

    public static BackupOutcome Of(Exception error) =>
        new(null, error.Message, error is not NodeStreamException { IsTransient: false });

    public BackupRecord ApplyTo(BackupRecord stored, DateTimeOffset now)
    {
        var record = new BackupRecord(stored) { IsRunning = false, RetryAt = null };
        if (Fallback is not null)
        {
            record.Fallback = new BackupFallback
            {
                AttemptedAt = now.ToTimestamp(),
                LastGood = Fallback.Result?.Snapshot ?? stored.Fallback?.LastGood,
                Error = Fallback.Result is null ? Fallback.Message : "",
            };
        }

        if (Result is not null)
        {
            var isSameKind = stored.LastGood?.Snapshot.Mode == Result.Snapshot.Mode
                && stored.LastGood.Dump?.Preset == Result.Dump?.Preset;
            record.Trial = isSameKind ? record.Trial : null;
            record.LastGood = Result;
            record.Warning = Message;
            record.Error = "";
            record.Failures = 0;
            record.IsAccepted &= record.IsRequested;

            // Any other failed verification may have a cause that the new backup shares.
            var wasDamage = record.VerifiedAt is null || record.Health?.DamagedAt?.Seconds >= record.VerifiedAt.Seconds;
            record.VerifyError = wasDamage ? "" : record.VerifyError;
            record.LoadError = Result.Snapshot.Mode == BackupMode.Command ? record.LoadError : "";
            return record;
        }

        record.Error = Message;
        record.Failures++;
        record.RetryAt = IsTransient ? BackupTimes.RetryAt(record.Failures, now) : null;
        return record;
    }
}
