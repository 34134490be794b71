using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>What a restore refuses and says about a point in time. Pure.</summary>
public static class ReplayRules
{
    /// <summary>The streams of a volume or bind mount.</summary>
    public static List<WalStream> StreamsOf(StoreView view, string volume) =>
        [.. view.All<WalStream>().Where(row => row.Volume == volume).OrderBy(row => row.Id, StringComparer.Ordinal)];

    /// <summary>Why a node cannot replay a point; null if it can.</summary>
    public static string? ObstacleOn(StoreView view, string nodeId, BackupSnapshot point)
    {
        var node = view.Find<Node>(nodeId);
        if (!node.RunsSwarmd())
        {
            return $"node {view.NodeName(nodeId)} does not run swarmd, so it cannot replay WAL";
        }

        var needed = point.Wal.Server.Architecture;
        return WalReceivers.ArchitectureOf(node) == needed
            ? null
            : $"its WAL needs the architecture {needed}, and {view.NodeName(nodeId)} has another; choose another node";
    }

    /// <summary>Checks a row that has its point, and adds the warnings.</summary>
    internal static void Check(StoreView view, VolumeRestore row, RestorePlan plan)
    {
        var point = row.Snapshot;
        if (ObstacleOn(view, row.TargetNodeId, point) is { } obstacle)
        {
            throw UseCaseException.Precondition($"{row.Title()} cannot be restored: {obstacle}");
        }

        var own = StreamsOf(view, row.Volume).Find(stream => row.ClaimIds.Contains(stream.ClaimId));
        RequireSameServer(view, row, own, plan);
        var origin = StreamsOf(view, row.Progress.BackupOf).Find(stream => stream.Owner == point.Owner);
        var isOfOpenChain = origin?.OpenChain()?.Id == point.Wal.ChainId;
        var warnings = OmissionsOf(isOfOpenChain ? origin!.Server : point.Wal.Server, point.Replay.Base).ToList();
        var former = point.Replay.Base?.Wal?.Server?.CLibrary ?? "";
        if (former.Length > 0 && own?.Server is { CLibrary.Length: > 0 } present && present.CLibrary != former)
        {
            warnings.Add(
                $"its base backup was made with {former}, and its server now has {present.CLibrary}, so indexes on "
                + "text can miss rows; rebuild them at once, as \"swarmctl status\" then says, "
                + "or with reindexdb --all");
        }

        if (point.Replay.Warning.Length > 0)
        {
            warnings.Add($"it goes back to {point.Time.ToDateTimeOffset():u}, because {point.Replay.Warning}");
        }

        if (point.Replay is { End: > 0, Before: null } && origin is { EndReason.Length: > 0 } && !isOfOpenChain)
        {
            // The reason may be that of a later chain, which has never had a base backup.
            var isLater = origin.EndedAt?.Seconds - point.Time.Seconds > TimeSpan.SecondsPerMinute;
            var later = isLater ? $", and were last interrupted at {origin.EndedAt!.ToDateTimeOffset():u}" : "";
            warnings.Add($"its continuous backups end at {point.Time.ToDateTimeOffset():u}{later}: {origin.EndReason}");
        }

        if (origin is not null && WalFacts.RecordOf(view, origin) is { VerifyError.Length: > 0 } record)
        {
            warnings.Add($"the last verification of its continuous backups has failed: {record.VerifyError}");
        }
        else if (origin?.FailedBaseIds.Contains(point.Replay.Base?.Id ?? "") == true)
        {
            warnings.Add("the replay of that base backup has failed a verification");
        }

        plan.Warnings.AddRange(warnings.Select(warning => $"{row.Title()}: {warning}"));
    }

    /// <summary>What a replay does not bring back.</summary>
    internal static IEnumerable<string> OmissionsOf(PostgresServer? server, BackupSnapshot? first)
    {
        if (server?.UnloggedTables.Count > 0)
        {
            yield return $"unlogged tables return empty from WAL: {string.Join(", ", server.UnloggedTables)}";
        }

        if (first?.Contents?.FilesBytes > 0)
        {
            yield return $"the files outside its data directory return as of {first.Time.ToDateTimeOffset():u}";
        }
    }

    // The present server would fail on these files, or start empty beside them.
    private static void RequireSameServer(StoreView view, VolumeRestore row, WalStream? own, RestorePlan plan)
    {
        var wanted = row.Snapshot.Wal.Server;
        if (own?.Server is not { } present || (present.Major == wanted.Major && present.DataPath == wanted.DataPath))
        {
            return;
        }

        var gap = $"that point of {row.Title()} has PostgreSQL {wanted.Major} in /{wanted.DataPath}, "
            + $"and {own.Service} has last run version {present.Major} in /{present.DataPath}";
        var step = $"deploy {wanted.Image} with the mount and PGDATA of that time";
        if (!row.IsRecovery && view.FindByName<Service>(own.Service) is { } service && !MountUser.IsAtRest(service))
        {
            throw UseCaseException.Precondition(
                $"{gap}; run \"swarmctl service stop {own.Service}\", restore again, and then {step}");
        }

        plan.Warnings.Add($"{gap}; before you start it, {step}");
    }
}
