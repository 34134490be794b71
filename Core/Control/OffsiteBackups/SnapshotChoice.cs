using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.OffsiteBackups;

/// <summary>Chooses the snapshot that a volume is restored from (BAK-5). Pure.</summary>
/// <param name="Volume">For messages.</param>
/// <param name="Owners">The slots that it is restored for.</param>
/// <param name="Lineage">Of the data that is wanted; empty if that is not known.</param>
public sealed record SnapshotChoice(string Volume, IReadOnlyList<string> Owners, string Lineage)
{
    /// <summary>The word for the newest snapshot.</summary>
    public const string Latest = "latest";

    private const int MaxListed = 5;

    /// <summary>Nobody has asked for this volume by name, so the data of another lineage or slot will not do.</summary>
    public bool IsStrict { get; init; }

    /// <param name="snapshots">The complete ones, oldest first.</param>
    /// <param name="wanted"><see cref="Latest"/>, or the start of an ID.</param>
    /// <exception cref="UseCaseException">None fits, or several do.</exception>
    public BackupSnapshot From(IReadOnlyList<BackupSnapshot> snapshots, string wanted)
    {
        ArgumentNullException.ThrowIfNull(snapshots);
        if (snapshots.Count == 0)
        {
            throw new UseCaseException(UseCaseError.NotFound, $"volume {Volume} has no backup");
        }

        if (!Latest.Equals(wanted, StringComparison.OrdinalIgnoreCase))
        {
            return ById(snapshots, wanted);
        }

        var related = snapshots.Where(snapshot => Lineage.Length > 0 && snapshot.Lineage == Lineage).ToList();
        if (related.Count > 0)
        {
            return related.FindLast(snapshot => Owners.Contains(snapshot.Owner)) ?? related[^1];
        }

        var own = snapshots.Where(snapshot => Owners.Contains(snapshot.Owner)).ToList();
        var newest = (own.Count > 0 ? own : snapshots)
            .Reverse()
            .DistinctBy(snapshot => (snapshot.Owner, snapshot.Lineage))
            .ToList();
        var isOtherData = IsStrict && (own.Count == 0 || (Lineage.Length > 0 && newest[0].Lineage.Length > 0));
        if (newest.Count == 1 && !isOtherData)
        {
            return newest[0];
        }

        var choices = newest.Take(MaxListed).Select(
            s => $"{BackupNames.ShortId(s)} ({s.Owner}, {s.Time.ToDateTimeOffset():u}, {s.SizeBytes} bytes)");
        throw UseCaseException.Precondition(
            $"volume {Volume} has backups of other copies, as after a start on an empty volume; choose one with "
            + $"\"swarmctl volume restore {Volume} --from-backup ID\": {string.Join(", ", choices)}");
    }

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
