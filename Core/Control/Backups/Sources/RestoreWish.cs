using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Backups;

/// <summary>What a restore was asked for, in any form of the command. Pure.</summary>
public sealed class RestoreWish
{
    // The clocks of a client, a manager and a database differ.
    private static readonly TimeSpan MaxSkew = TimeSpan.FromMinutes(1);

    private RestoreWish(StartRestoreRequest request, DateTimeOffset now)
    {
        Request = request;
        Ids = [.. request.Snapshots.Where(id => !SnapshotChoice.IsLatest(id)).Distinct()];
        Before = request.Before?.ToDateTimeOffset() > now ? now.ToTimestamp() : request.Before;
        if (FutureOf(request.Before, now) is not { } future)
        {
            return;
        }

        if (request.RefusesFuture)
        {
            throw UseCaseException.Invalid($"{future}; check its time zone");
        }

        Warning = new(RestoreWarningKind.OtherTime, $"{future}, so the newest data is restored");
    }

    /// <summary>For a single volume, it has only the time, the backup and the flags.</summary>
    public StartRestoreRequest Request { get; }

    /// <summary>Null unless it is the restore of a single volume.</summary>
    public RestoreFromBackupRequest? OfVolume { get; private init; }

    /// <summary>The backups that are named.</summary>
    public IReadOnlyList<string> Ids { get; }

    /// <summary>The time that is named, or the present if that is earlier; null for none.</summary>
    public Timestamp? Before { get; }

    /// <summary>Null unless the time is in the future.</summary>
    public RestoreWarning? Warning { get; }

    /// <summary>Of a project or a lost node.</summary>
    /// <exception cref="UseCaseException">The time is in the future.</exception>
    public static RestoreWish Of(StartRestoreRequest request, DateTimeOffset now) => new(request, now);

    /// <summary>Of one volume or bind mount.</summary>
    /// <exception cref="UseCaseException">The time is in the future.</exception>
    public static RestoreWish Of(RestoreFromBackupRequest request, DateTimeOffset now)
    {
        var common = new StartRestoreRequest
        {
            Snapshots = { request.Snapshot },
            Before = request.Before,
            SkipsUnreadable = request.SkipsUnreadable,
            RefusesFuture = request.RefusesFuture,
        };
        return new RestoreWish(common, now) { OfVolume = request };
    }

    /// <summary>Of each volume of a recovered swarm.</summary>
    public static RestoreWish OfRecovery(StoreView view, DateTimeOffset now) =>
        new(new StartRestoreRequest { Newest = true, Before = view.Find<Recovery>(Recovery.RowId)?.Before }, now);

    /// <summary>Says that a time of --before is in the future; null if it is not.</summary>
    public static string? FutureOf(Timestamp? before, DateTimeOffset now)
    {
        var time = before?.ToDateTimeOffset();
        return time > now + MaxSkew ? $"--before: {time:u} is in the future" : null;
    }

    /// <summary>Whether a database gets every commit that has arrived, unless its backup is named.</summary>
    public bool WantsLastCommit(StoreView view, VolumeRestore row) =>
        Before is null && (Request.Newest || Request.LostNodeId.Length > 0 || VolumeKinds.IsLost(view, row));

    /// <summary>Whether the row's source can be a point in time, so that its WAL has to be read.</summary>
    public bool NeedsWal(StoreView view, VolumeRestore row, IReadOnlyList<BackupSnapshot> scheduled)
    {
        if (Ids.Any(id => scheduled.Any(snapshot => snapshot.Id.StartsWith(id, StringComparison.OrdinalIgnoreCase))))
        {
            return false;
        }

        return Before is not null || Ids.Count > 0 || scheduled.Count == 0 || WantsLastCommit(view, row);
    }

    /// <summary>The user's command, up to the ID of a backup that replaces the refused one.</summary>
    internal string CommandFor(StoreView view, string refusedId)
    {
        if (OfVolume is { } single)
        {
            return Join(
                $"volume restore {CommandWords.Quote(single.Volume)}",
                single.BackupOf.Length > 0 ? $"--backup-of {CommandWords.Quote(single.BackupOf)}" : "",
                NodeFlag(view, "--node", single.NodeId),
                NodeFlag(view, "--from", single.FromNodeId),
                single.Force ? "--force" : "",
                "--from-backup");
        }

        return Join(
            "backup restore",
            Request.Project,
            Request.BackupOf.Length > 0 ? $"--backup-of {CommandWords.Quote(Request.BackupOf)}" : "",
            NodeFlag(view, "--lost-node", Request.LostNodeId),
            NodeFlag(view, "--node", Request.NodeId),
            Flags("--only", Request.Only),
            Request.Before is null ? "" : $"--before {Request.Before.ToString().Trim('"')}",
            Request.Newest ? "--newest" : "",
            Flags("--backup", Request.Snapshots.Except([refusedId])),
            "--backup");
    }

    /// <summary>An option that is repeated for each value.</summary>
    internal static string Flags(string flag, IEnumerable<string> values) =>
        string.Join(' ', values.Select(value => $"{flag} {CommandWords.Quote(value)}"));

    private static string NodeFlag(StoreView view, string flag, string nodeId) =>
        nodeId.Length == 0 ? "" : $"{flag} {CommandWords.OfNode(view, nodeId)}";

    private static string Join(params string[] words) => string.Join(' ', words.Where(word => word.Length > 0));
}
