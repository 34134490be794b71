using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using static SwarmOrleans.Control.Backups.RestoreWarningKind;

namespace SwarmOrleans.Control.Backups;

/// <summary>Chooses the snapshot that a volume is restored from (BAK-5). Pure.</summary>
/// <param name="Volume">For messages.</param>
/// <param name="Owners">The slots that it is restored for.</param>
/// <param name="Lineage">Of the data that is wanted; empty if that is not known.</param>
public sealed record SnapshotChoice(string Volume, IReadOnlyList<string> Owners, string Lineage)
{
    /// <summary>The word for the newest snapshot.</summary>
    public const string Latest = "latest";

    // What agents give a read-only directory that has no file.
    private const string EmptyLineage = "empty";
    private const int MaxListed = 5;
    private const long SettledSeconds = 7 * 24 * 60 * 60;

    /// <summary>Nobody has asked for this volume by name, so the data of another lineage or slot will not do.</summary>
    public bool IsStrict { get; init; }

    /// <summary>A restore has put that lineage in place, so it is wanted even if the volume once had another.</summary>
    public bool IsChosen { get; init; }

    /// <summary>The snapshots whose own file cannot be read, so that any of them may be the latest.</summary>
    public IReadOnlyList<string> UnreadableIds { get; init; } = [];

    /// <summary>The ID of the snapshot that the swarm knows to be the latest; empty if it knows none.</summary>
    public string LastGoodId { get; init; } = "";

    /// <summary>The fallback file backups whose dump has since passed a trial.</summary>
    public IReadOnlyList<string> NeedlessIds { get; init; } = [];

    /// <summary>The latest intact snapshot will do.</summary>
    public bool SkipsUnreadable { get; init; }

    /// <summary>The newest snapshot, if it is left out because a restore has replaced its content.</summary>
    public BackupSnapshot? Replaced { get; init; }

    /// <summary>How the user names a snapshot.</summary>
    public string Hint { get; init; } = $"\"swarmctl volume restore {Volume} --from-backup ID\"";

    // Users move the source of a bind mount themselves, and its lineage does not travel with it.
    private string FreshStart =>
        LocalMounts.IsBind(Volume) ? "started again empty, or been copied by hand" : "started again empty";

    /// <summary>Whether the user has written that word in place of an ID.</summary>
    public static bool IsLatest(string wanted) => Latest.Equals(wanted, StringComparison.OrdinalIgnoreCase);

    /// <param name="snapshots">The complete ones, oldest first.</param>
    /// <param name="wanted"><see cref="Latest"/>, or the start of an ID.</param>
    /// <exception cref="UseCaseException">None fits, or several do.</exception>
    public BackupSnapshot From(IReadOnlyList<BackupSnapshot> snapshots, string wanted)
    {
        if (snapshots.Count == 0)
        {
            var kind = UnreadableIds.Count > 0 ? "readable " : "";
            throw new UseCaseException(UseCaseError.NotFound, $"volume {Volume} has no {kind}backup");
        }

        if (!IsLatest(wanted))
        {
            return ById(snapshots, wanted);
        }

        var own = snapshots.Where(MayBeLatest).ToList();
        if (own.Count == 0)
        {
            throw Refusal("only backups of another swarm", snapshots.Reverse());
        }

        var newest = NewestOf(own);
        if (!IsStrict && EarlierCopies(own, newest) is { Count: > 0 } earlier && !HasOutgrown(newest, earlier[0]))
        {
            throw Refusal($"backups of an earlier copy, and has since {FreshStart}", earlier.Prepend(newest));
        }

        var intact = own.FindLast(snapshot => IsOfSameCopy(snapshot, newest) && !snapshot.IsDamaged)
            ?? throw UseCaseException.Precondition($"every backup of volume {Volume} is damaged");
        if (!IsStrict && !SkipsUnreadable && DamageAfter(own, intact) is { } damage)
        {
            throw UseCaseException.Precondition(
                $"{damage}; --skip-unreadable takes the latest intact one: {Describe(intact)}");
        }

        if (intact.Doubt != BackupDoubt.None && own.FindLast(s => IsSoundBefore(s, intact)) is { } sound)
        {
            throw UseCaseException.Precondition(
                $"the latest backup of volume {Volume} is doubtful, because {BackupDoubts.Describe(intact.Doubt)}; "
                + $"choose with {Hint} between the last good one, {Describe(sound)}, and {Describe(intact)}");
        }

        return intact;
    }

    /// <summary>Those from before a time.</summary>
    /// <exception cref="UseCaseException">There are none, or the user has also named one.</exception>
    public List<BackupSnapshot> Before(IEnumerable<BackupSnapshot> snapshots, Timestamp time, bool isLatest)
    {
        if (!isLatest)
        {
            throw UseCaseException.Invalid("--before: cannot be combined with the ID of a backup");
        }

        var earlier = snapshots.Where(snapshot => snapshot.Time <= time).ToList();
        if (earlier.Count == 0)
        {
            throw UseCaseException.Precondition($"volume {Volume} has no backup from before that time");
        }

        return earlier;
    }

    /// <summary>The fallback of a database's second volume is restored only with that of its first.</summary>
    public bool MayBeLatest(BackupSnapshot snapshot) =>
        snapshot is { IsForeign: false } and not { IsFallback: true, Contents: null }
        && !NeedlessIds.Contains(snapshot.Id);

    /// <summary>Why what was taken for <see cref="Latest"/> may not be what the user expects.</summary>
    public IEnumerable<RestoreWarning> DoubtsAbout(IReadOnlyList<BackupSnapshot> snapshots, BackupSnapshot latest)
    {
        var own = snapshots.Where(MayBeLatest).ToList();
        if (DamageAfter(own, latest) is { } damage)
        {
            yield return new(UnsoundBackup, $"{damage}; the latest intact one is {Describe(latest)}");
        }

        if (latest.Doubt != BackupDoubt.None)
        {
            yield return new(
                UnsoundBackup,
                $"backup {BackupNames.ShortId(latest)} of volume {Volume} is doubtful, because "
                + $"{BackupDoubts.Describe(latest.Doubt)}; there is no better one");
        }

        if (Replaced is not null)
        {
            yield return new(
                OtherTime,
                $"the newer backup {Describe(Replaced)} of volume {Volume} is skipped, "
                + "because a restore has replaced its content");
        }

        if (EarlierCopies(own, latest) is [var earlier, ..])
        {
            yield return new(
                OtherCopy, $"volume {Volume} had {FreshStart}; its last backup before that is {Describe(earlier)}");
        }
    }

    // Such a fresh start was meant, so a warning is enough.
    private static bool HasOutgrown(BackupSnapshot latest, BackupSnapshot earlier) =>
        latest.Time.Seconds - earlier.Time.Seconds > SettledSeconds && latest.SizeBytes > earlier.SizeBytes;

    private static bool IsSoundBefore(BackupSnapshot snapshot, BackupSnapshot doubtful) =>
        snapshot is { Doubt: BackupDoubt.None, IsDamaged: false }
        && snapshot.Owner == doubtful.Owner
        && snapshot.Time <= doubtful.Time;

    private static bool IsOfSameCopy(BackupSnapshot first, BackupSnapshot second) =>
        first.Owner == second.Owner && first.Lineage == second.Lineage;

    internal static string Describe(BackupSnapshot snapshot) =>
        $"{BackupNames.ShortId(snapshot)} ({snapshot.Owner}, {snapshot.Time.ToDateTimeOffset():u}, "
        + $"{snapshot.SizeBytes} bytes)";

    // The last snapshot of each lineage that its slot had before this one, newest first.
    private List<BackupSnapshot> EarlierCopies(List<BackupSnapshot> snapshots, BackupSnapshot latest)
    {
        if (IsChosen && latest.Lineage == Lineage)
        {
            return [];
        }

        var earlier = snapshots
            .TakeWhile(snapshot => snapshot.Lineage != latest.Lineage)
            .Where(s => IsKnownData(s) && (s.Owner == latest.Owner || Owners.Contains(s.Owner)));
        return [.. earlier.Reverse().DistinctBy(snapshot => snapshot.Lineage)];
    }

    // A bound file has no lineage, and neither has a read-only directory with files.
    private bool IsKnownData(BackupSnapshot snapshot) =>
        LocalMounts.IsBind(Volume) ? snapshot.Lineage != EmptyLineage : snapshot.Lineage.Length > 0;

    private string? DamageAfter(List<BackupSnapshot> snapshots, BackupSnapshot intact)
    {
        if (snapshots.FindLast(snapshot => IsOfSameCopy(snapshot, intact)) is { IsDamaged: true } damaged)
        {
            return $"backup {BackupNames.ShortId(damaged)} of volume {Volume} is damaged";
        }

        return UnreadableIds.Count > 0 && intact.Id != LastGoodId && intact.Replay is null
            ? $"volume {Volume} has a backup that cannot be read, and may be its latest"
            : null;
    }

    private BackupSnapshot NewestOf(List<BackupSnapshot> snapshots)
    {
        var related = snapshots.Where(snapshot => Lineage.Length > 0 && snapshot.Lineage == Lineage).ToList();
        if (related.Count > 0)
        {
            return related.FindLast(snapshot => Owners.Contains(snapshot.Owner)) ?? related[^1];
        }

        var own = snapshots.Where(snapshot => Owners.Contains(snapshot.Owner)).ToList();
        if (LocalMounts.IsBind(Volume) && Lineage.Length == 0 && own is [.., { Lineage.Length: 0 } last])
        {
            return last;
        }

        var newest = (own.Count > 0 ? own : snapshots)
            .AsEnumerable()
            .Reverse()
            .DistinctBy(snapshot => (own.Count > 0 ? "" : snapshot.Owner, snapshot.Lineage))
            .ToList();
        var isOtherData = IsStrict && (own.Count == 0 || (Lineage.Length > 0 && newest[0].Lineage.Length > 0));
        if (newest.Count == 1 && !isOtherData)
        {
            return newest[0];
        }

        throw Refusal("backups of other copies, as after a start on an empty volume", newest);
    }

    private UseCaseException Refusal(string finding, IEnumerable<BackupSnapshot> choices) =>
        UseCaseException.Precondition(
            $"volume {Volume} has {finding}; choose one with {Hint}: "
            + string.Join(", ", choices.Take(MaxListed).Select(Describe)));

    private BackupSnapshot ById(IReadOnlyList<BackupSnapshot> snapshots, string prefix)
    {
        var matches = snapshots.Where(s => s.Id.StartsWith(prefix, StringComparison.OrdinalIgnoreCase)).ToList();
        if (matches.Count != 1 || prefix.Length == 0)
        {
            throw UseCaseException.Invalid(
                $"--from-backup: \"{prefix}\" must be latest, "
                + $"or the ID of one backup in \"swarmctl backup ls {Volume}\"");
        }

        return matches[0];
    }
}
