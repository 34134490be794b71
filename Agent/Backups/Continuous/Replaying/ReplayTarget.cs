using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Backups;

/// <summary>
/// Where a replay stops. Without an explicit target, PostgreSQL takes a missing segment for the end (BAK-93). A target
/// time would fail after the last commit, and would still replay a DROP DATABASE, which deletes before it commits.
/// </summary>
/// <param name="LastRecord">The last record to replay; null for the end of the base backup.</param>
/// <param name="NeedsLibraries">Some record is an extension's.</param>
internal sealed record ReplayTarget(WalRecord? LastRecord, bool NeedsLibraries)
{
    // An interrupted DROP DATABASE must not block the restores of other databases, so an older one is a warning.
    private static readonly TimeSpan MaxDropTime = TimeSpan.FromMinutes(10);

    /// <summary>If a DROP DATABASE may be under way at the target, the last point before it. Otherwise empty.</summary>
    public string EarlierPoint { get; init; } = "";

    public string Setting => LastRecord is { } record
        ? $"recovery_target_lsn={WalLayout.Format(record.Start)}"
        : "recovery_target=immediate";

    /// <exception cref="BackupException">WAL that it needs is missing or damaged.</exception>
    public static ReplayTarget Find(ISegments wal, WalReplay replay, CancellationToken cancellationToken)
    {
        var span = replay.Base.Wal;
        var before = replay.Before?.ToDateTimeOffset();
        var reader = new WalReader(wal, new WalLayout(span.Server), span.Start);
        WalRecord? last = null;
        DateTimeOffset? lastCommit = null;
        var needsLibraries = false;
        var isMarked = false;
        var earlierPoint = "";
        while (reader.Next < Math.Max(replay.End, span.End))
        {
            cancellationToken.ThrowIfCancellationRequested();
            var record = reader.Read() ?? throw Missing(replay, reader.Next, lastCommit);
            needsLibraries |= record.IsCustom;
            if (record.End <= span.End)
            {
                continue;
            }

            if (record.CommitTime >= before)
            {
                break;
            }

            isMarked |= record.MarksDatabase;
            if (isMarked && record.CommitTime is { } time)
            {
                earlierPoint = before - time < MaxDropTime ? PointOf(replay, time) : "";
                isMarked = false;
            }

            lastCommit = record.CommitTime ?? lastCommit;
            last = before is null || record.CommitTime is not null ? record : last;
        }

        return new ReplayTarget(last, needsLibraries) { EarlierPoint = earlierPoint };
    }

    private static string PointOf(WalReplay replay, DateTimeOffset? before) =>
        before >= replay.Base.Wal.Until.ToDateTimeOffset()
            ? $"{WalPointIds.Of(replay.Base.Id, before)} of {before:u}"
            : $"{BackupNames.ShortId(replay.Base)} of {replay.Base.Time.ToDateTimeOffset():u}";

    private static BackupException Missing(WalReplay replay, ulong position, DateTimeOffset? lastCommit)
    {
        var reachable = PointOf(replay, lastCommit);
        var error = $"the WAL is missing or damaged at {WalLayout.Format(position)}";
        return new BackupException(
            $"{error}; the last reachable point is {reachable}, which --backup and --from-backup accept")
        {
            Fault = new ReplayFault { Error = error, Reachable = lastCommit?.ToTimestamp() ?? replay.Base.Time },
        };
    }
}
