using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;

namespace SwarmOrleans.Control.Backups;

/// <summary>What a restore refuses and says about a point in time. Pure.</summary>
internal static class ReplayChecks
{
    /// <summary>The warnings of a row that has its point.</summary>
    /// <exception cref="UseCaseException">Its node or its running server does not fit the point.</exception>
    public static List<RestoreWarning> Of(StoreView view, VolumeRestore row)
    {
        if (ReplayRules.ObstacleOn(view, row.TargetNodeId, row.Snapshot) is { } obstacle)
        {
            throw UseCaseException.Precondition($"{row.Title()} cannot be restored: {obstacle}");
        }

        var own = ReplayRules.StreamsOf(view, row.Volume).Find(stream => row.ClaimIds.Contains(stream.ClaimId));
        var ofPoint = WarningsOf(view, row, own).Select(each => each with { Text = $"{row.Title()}: {each.Text}" });
        return RequireSameServer(view, row, own) is { } other ? [other, .. ofPoint] : [.. ofPoint];
    }

    private static IEnumerable<RestoreWarning> WarningsOf(StoreView view, VolumeRestore row, WalStream? own)
    {
        var point = row.Snapshot;
        var origin = ReplayRules.StreamsOf(view, row.Progress.BackupOf).Find(stream => stream.Owner == point.Owner);
        var isOfOpenChain = origin?.OpenChain()?.Id == point.Wal.ChainId;
        var server = isOfOpenChain ? origin!.Server : point.Wal.Server;
        foreach (var omission in ReplayRules.OmissionsOf(server, point.Replay.Base))
        {
            yield return new(IncompleteBackup, omission);
        }

        var former = point.Replay.Base?.Wal?.Server?.CLibrary ?? "";
        if (former.Length > 0 && own?.Server is { CLibrary.Length: > 0 } present && present.CLibrary != former)
        {
            yield return new(
                OtherVersion,
                $"its base backup was made with {former}, and its server now has {present.CLibrary}, so indexes on "
                + "text can miss rows; rebuild them at once, as \"swarmctl status\" then says, "
                + "or with reindexdb --all");
        }

        var time = point.Time.ToDateTimeOffset();
        if (point.Replay.Warning.Length > 0)
        {
            yield return new(OtherTime, $"it goes back to {time:u}, because {point.Replay.Warning}");
        }

        if (point.Replay is { End: > 0, Before: null } && origin is { EndReason.Length: > 0 } && !isOfOpenChain)
        {
            // The reason may be that of a later chain, which has never had a base backup.
            var isLater = origin.EndedAt?.Seconds - point.Time.Seconds > TimeSpan.SecondsPerMinute;
            var later = isLater ? $", and were last interrupted at {origin.EndedAt!.ToDateTimeOffset():u}" : "";
            yield return new(OtherTime, $"its continuous backups end at {time:u}{later}: {origin.EndReason}");
        }

        if (origin is not null && WalFacts.RecordOf(view, origin) is { VerifyError.Length: > 0 } record)
        {
            yield return new(
                UnsoundBackup, $"the last verification of its continuous backups has failed: {record.VerifyError}");
        }
        else if (origin?.FailedBaseIds.Contains(point.Replay.Base?.Id ?? "") == true)
        {
            yield return new(UnsoundBackup, "the replay of that base backup has failed a verification");
        }
    }

    // The present server would fail on these files, or start empty beside them.
    private static RestoreWarning? RequireSameServer(StoreView view, VolumeRestore row, WalStream? own)
    {
        var wanted = row.Snapshot.Wal.Server;
        if (own?.Server is not { } present || (present.Major == wanted.Major && present.DataPath == wanted.DataPath))
        {
            return null;
        }

        var gap = $"that point of {row.Title()} has PostgreSQL {wanted.Major} in /{wanted.DataPath}, "
            + $"and {own.Service} has last run version {present.Major} in /{present.DataPath}";
        var step = $"deploy {wanted.Image} with the mount and PGDATA of that time";
        if (!row.IsRecovery && view.FindByName<Service>(own.Service) is { } service && !MountUser.IsAtRest(service))
        {
            throw UseCaseException.Precondition(
                $"{gap}; run \"swarmctl service stop {own.Service}\", restore again, and then {step}");
        }

        return new(OtherVersion, $"{gap}; before you start it, {step}");
    }
}
