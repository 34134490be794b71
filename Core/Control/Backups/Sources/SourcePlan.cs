using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;

namespace SwarmOrleans.Control.Backups;

/// <summary>Where each volume of a restore gets its data from, and what it loses.</summary>
/// <param name="Sources">One for each volume, in the order of the catalogs.</param>
/// <param name="Warnings">What the user should know first.</param>
/// <param name="UnknownIds">The backups that the user has named, and that none of these volumes has.</param>
public sealed record SourcePlan(
    IReadOnlyList<VolumeSource> Sources, IReadOnlyList<RestoreWarning> Warnings, IReadOnlyList<string> UnknownIds)
{
    /// <exception cref="UseCaseException">The first refusal of a volume.</exception>
    public void RequireAccepted()
    {
        if (Sources.FirstOrDefault(source => source.Refusal is not null) is { } refused)
        {
            throw refused.Refusal!;
        }
    }
}

/// <summary>The source of one volume.</summary>
/// <param name="Row">The volume's row, unchanged.</param>
/// <param name="BackupOf">The name that the snapshot was backed up under.</param>
public sealed record VolumeSource(VolumeRestore Row, string BackupOf)
{
    /// <summary>A snapshot or a point in time; null if the volume has none.</summary>
    public BackupSnapshot? Snapshot { get; init; }

    /// <summary>The source that would lose the least; null if that is <see cref="Snapshot"/>.</summary>
    public BackupSnapshot? Newer { get; init; }

    /// <summary>Set if the restore cannot go on unless the user chooses.</summary>
    public UseCaseException? Refusal { get; init; }

    /// <summary>What the source lacks, as the predicate of a sentence about the volume.</summary>
    public string Loss => Snapshot switch
    {
        null => "loses all its data",
        { Replay: { End: > 0, Before: null, Warning: "" } } =>
            $"gets every commit that has arrived, and loses at most {WrittenSince(Snapshot)}",
        _ => $"loses {WrittenSince(Snapshot)}",
    };

    /// <summary>False for a copy of another volume's data, and for a read-only bind mount.</summary>
    public bool HasLoss => !Row.IsReadOnly() && (Row.Progress?.BackupOf ?? Row.Volume) == Row.Volume;

    /// <summary>The data that a source lacks.</summary>
    public static string WrittenSince(BackupSnapshot snapshot) =>
        $"what was written since {snapshot.Time.ToDateTimeOffset():u}";
}
