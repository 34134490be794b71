using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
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
        if (!NodeCapabilities.ContinuousBackups.IsSupportedBy(node))
        {
            return $"node {view.NodeName(nodeId)} cannot replay WAL; upgrade its swarmd";
        }

        var needed = point.Wal.Server.Architecture;
        return WalReceivers.ArchitectureOf(node) == needed
            ? null
            : $"its WAL needs the architecture {needed}, and {view.NodeName(nodeId)} has another; choose another node";
    }

    /// <summary>Refuses a point that needs missing WAL.</summary>
    /// <param name="row">That of the restore.</param>
    /// <param name="chosen">Any snapshot or point.</param>
    /// <param name="command">The user's, up to the ID of a backup.</param>
    public static void RequireReachable(VolumeRestore row, BackupSnapshot chosen, string command)
    {
        if (chosen.Replay is not { Obstacle.Length: > 0 } replay)
        {
            return;
        }

        var way = replay.Alternative is { } last
            ? $"the last reachable point is {last.Time.ToDateTimeOffset():u}: "
                + $"swarmctl {command} {BackupNames.ShortId(last)}"
            : $"see \"swarmctl backup ls {CommandWords.Quote(row.Progress?.BackupOf ?? row.Volume)}\"";
        throw UseCaseException.Precondition($"{row.Title()} cannot be restored: {replay.Obstacle}; {way}");
    }

    /// <summary>The command of a request, up to the ID of a backup that replaces the refused one.</summary>
    public static string CommandOf(StoreView view, StartRestoreRequest request, string refusedId) => Join(
        "backup restore",
        request.Project,
        NodeFlag(view, "--lost-node", request.LostNodeId),
        NodeFlag(view, "--node", request.NodeId),
        request.Before is null ? "" : $"--before {request.Before.ToString().Trim('"')}",
        request.Newest ? "--newest" : "",
        Join([.. request.Snapshots.Except([refusedId]).Select(id => $"--backup {CommandWords.Quote(id)}")]),
        "--backup");

    /// <summary>The same for one volume.</summary>
    public static string CommandOf(StoreView view, RestoreFromBackupRequest request) => Join(
        $"volume restore {CommandWords.Quote(request.Volume)}",
        request.BackupOf.Length > 0 ? $"--backup-of {CommandWords.Quote(request.BackupOf)}" : "",
        NodeFlag(view, "--node", request.NodeId),
        NodeFlag(view, "--from", request.FromNodeId),
        request.Force ? "--force" : "",
        "--from-backup");

    /// <summary>Says so if a row has got a scheduled backup unasked, although it has continuous ones.</summary>
    public static void NoteUnused(StoreView view, VolumeRestore row, StartRestoreRequest request, RestorePlan plan)
    {
        var isNamed = request.Snapshots.Any(id => row.Snapshot.Id.StartsWith(id, StringComparison.OrdinalIgnoreCase));
        var stream = StreamsOf(view, row.Progress?.BackupOf ?? "").Find(other => other.Owner == row.Snapshot.Owner);
        var newest = stream is null ? null : WalStatus.NewestWithout(view, stream, nodeId: "");
        if (isNamed || row.Snapshot.Replay is { End: > 0 } || newest is null || newest.Time <= row.Snapshot.Time)
        {
            return;
        }

        var result = $"{row.Title()} gets its backup of {row.Snapshot.Time.ToDateTimeOffset():u}";
        if (request.Before is not null)
        {
            plan.Warnings.Add($"{result}, because its continuous backups do not include that time");
            return;
        }

        if (newest.Lineage.Length > 0 && row.Snapshot.Lineage.Length > 0 && newest.Lineage != row.Snapshot.Lineage)
        {
            plan.Warnings.Add($"{result}; its newest commits are of another copy, as after a start on an empty volume");
            return;
        }

        row.Progress!.NewestTime = newest.Time;
        plan.Warnings.Add($"{result}; its continuous backups have later commits, which --before TIME takes");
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

    /// <summary>Restored data begins a new chain, which protects nothing until it has a base backup.</summary>
    internal static void NoteInterruption(StoreView view, List<VolumeRestore> rows, RestorePlan plan)
    {
        foreach (var row in rows)
        {
            var streams = StreamsOf(view, row.Volume).Where(stream => row.ClaimIds.Contains(stream.ClaimId));
            if (streams.Any(stream => stream.OpenChain() is not null))
            {
                plan.NextSteps.Add(
                    $"New commits in {row.Title()} have no continuous backup until \"swarmctl backup ls\" "
                    + "shows that as streaming.");
            }
        }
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

    private static string NodeFlag(StoreView view, string flag, string nodeId) =>
        nodeId.Length == 0 ? "" : $"{flag} {CommandWords.OfNode(view, nodeId)}";

    private static string Join(params string[] words) => string.Join(' ', words.Where(word => word.Length > 0));
}
