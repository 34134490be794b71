using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Finds the backups of the anonymous volumes that a slot had at a path before "down" or a renewal. Each has a name,
/// and so a repository, of its own. Pure.
/// </summary>
public static partial class EarlierVolumes
{
    private const int MaxPerPath = 10;
    private const int MaxRemembered = 500;
    private const int MaxRenewals = 10_000;

    /// <summary>The IDs of the records that outlive their volumes, since a target lists no repositories.</summary>
    /// <param name="view">The cluster state.</param>
    /// <param name="present">The IDs of the units that are backed up.</param>
    public static IEnumerable<string> Remembered(StoreView view, IReadOnlySet<string> present)
    {
        var volumes = RecordsIn(view).Select(match => view.Find<BackupRecord>(match.Value)!);

        // A read-only source has no claim, so nothing else keeps its record from "down" until the next "up".
        var binds = view.All<BackupRecord>()
            .Where(record => record.LastGood is not null && record.Id.StartsWith("binds/", StringComparison.Ordinal));
        return Latest(volumes).Concat(Latest(binds));

        IEnumerable<string> Latest(IEnumerable<BackupRecord> records) => records
            .Where(record => !present.Contains(record.Id))
            .OrderByDescending(record => record.AttemptedAt)
            .Take(MaxRemembered)
            .Select(record => record.Id);
    }

    /// <summary>The names of a row's earlier volumes, newest first.</summary>
    public static List<string> Of(StoreView view, VolumeRestore row)
    {
        if (row.Bind is not null || row.Progress?.BackupOf != row.Volume)
        {
            return [];
        }

        var names =
            from user in UsersOf(view, row)
            from record in RecordsIn(view)
            where record.Groups["slot"].Value == BackupUnits.OwnerOf(user.Claim)
            let name = record.Groups["name"].Value
            where name != row.Volume && IsAt(record, user.Mount!.Target)
            select name;
        return [.. names.Distinct().Take(MaxPerPath)];
    }

    /// <summary>Gives a row an earlier volume's backups if the user has named one, or it has none itself.</summary>
    /// <exception cref="UseCaseException">It has none, and several earlier volumes have some.</exception>
    public static RestoreCandidates Choose(
        StoreView view,
        RestoreCandidates own,
        List<RestoreCandidates> earlier,
        StartRestoreRequest wanted,
        List<RestoreWarning> warnings)
    {
        var row = own.Row;
        if (earlier.Count == 0 || own.HasNamed(wanted))
        {
            return own;
        }

        if (earlier.Find(other => other.HasNamed(wanted)) is { } named)
        {
            return Take(named, warnings);
        }

        var usable = earlier.FindAll(other => LatestOf(other) is not null);
        if (usable.Count == 0 || UsersOf(view, row).All(user => DataMounts.IsScratch(user.Mount!.Target)))
        {
            return own;
        }

        var choices = $"choose one with {own.Choice.Hint}: "
            + string.Join(", ", usable.Select(v => $"{SnapshotChoice.Describe(LatestOf(v)!)} of {v.Choice.Volume}"));
        if (LatestOf(own) is null && own.Choice.UnreadableIds.Count == 0)
        {
            // A volume that was left behind is still backed up, so the times do not tell which one was in use.
            if (usable.Count > 1)
            {
                throw UseCaseException.Precondition(
                    $"{row.Title()} has no backup, but earlier anonymous volumes at its path have; {choices}");
            }

            return Take(usable[0], warnings);
        }

        var lineage = LatestOf(own)?.Lineage ?? "";
        var wasRestored = lineage.Length > 0 && usable.Exists(other => LatestOf(other)!.Lineage == lineage);
        if (!wasRestored)
        {
            warnings.Add(new(
                OtherCopy,
                $"{row.Title()} gets its own backup; for the data of an earlier anonymous volume, {choices}"));
        }

        return own;

        BackupSnapshot? LatestOf(RestoreCandidates volume) => volume.Snapshots
            .Where(volume.Choice.MayBeLatest)
            .LastOrDefault(snapshot => snapshot.Time.Seconds <= (wanted.Before?.Seconds ?? long.MaxValue));
    }

    private static RestoreCandidates Take(RestoreCandidates earlier, List<RestoreWarning> warnings)
    {
        var name = earlier.Choice.Volume;
        warnings.Add(
            new(OtherCopy, $"{earlier.Row.Title()} gets a backup of the earlier anonymous volume at its path, {name}"));
        return earlier;
    }

    private static IEnumerable<MountUser> UsersOf(StoreView view, VolumeRestore row) =>
        row.ClaimsIn(view)
            .Select(claim => MountUser.Of(view, claim))
            .Where(user => user is { Mount.Readonly: false, IsGuest: false, Service.Spec.Task.Project: not null });

    private static IEnumerable<Match> RecordsIn(StoreView view) => view.All<BackupRecord>()
        .Where(record => record.LastGood is not null)
        .OrderByDescending(record => record.Meta.CreatedAt)
        .ThenBy(record => record.Id, StringComparer.Ordinal)
        .Select(record => RecordId().Match(record.Id))
        .Where(match => match.Success);

    // The words are only the end of the path. The hash has all of it, and a number of renewals that is not stored.
    private static bool IsAt(Match record, string target)
    {
        var words = $"}}.{record.Groups["words"].Value}-";
        var label = $"{words}{record.Groups["hash"].Value}.";
        return Has(0, words) && Enumerable.Range(0, MaxRenewals).Any(renewals => Has(renewals, label));

        bool Has(int renewals, string part) =>
            AnonymousVolumes.SourceOf(target, (ulong)renewals).Contains(part, StringComparison.Ordinal);
    }

    [GeneratedRegex(@"^volumes/(?<name>(?<slot>[^/]+)\.(?<words>[^./]*)-(?<hash>[0-9a-f]{6})\.[^./]+)/\k<slot>$")]
    private static partial Regex RecordId();
}
