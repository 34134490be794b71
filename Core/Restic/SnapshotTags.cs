using SwarmOrleans.Contracts;

namespace SwarmOrleans.Restic;

/// <summary>The tags of swarmd's snapshots. restic takes several as one list with commas.</summary>
internal static class SnapshotTags
{
    public const string Ours = "swarmorleans";
    public const string Complete = "complete";
    public const string Mode = "mode=";
    public const string Lineage = "lineage=";
    public const string Size = "size=";
    public const string Run = "run=";
    public const string Ownership = "ownership=";
    public const string Listeners = "listeners=";
    public const string Doubt = "doubt=";
    public const string MinSize = "min-size=";
    public const string SeriesMark = "swarmorleans-series";

    // Takes the place of the lineage, so that no release's retention selects the snapshot.
    public const string FallbackOf = "fallback-of=";

    // Followed by VOLUME:PATH. The path is percent-encoded, because it may have commas.
    private const string Lacks = "lacks=";

    public static string OfUpload(BackupSnapshot snapshot)
    {
        var mode = snapshot.Mode == BackupMode.Unspecified ? "" : $",{Mode}{BackupNames.WordOf(snapshot.Mode)}";
        var run = snapshot.Run.Length == 0 ? "" : $",{Run}{snapshot.Run}";
        var ownership = snapshot.Ownership.Length == 0 ? "" : $",{Ownership}{snapshot.Ownership}";
        var listeners = snapshot.Listeners.Length == 0 ? "" : $",{Listeners}{snapshot.Listeners}";
        var doubt = snapshot.Doubt == BackupDoubt.None ? "" : $",{Doubt}{WordOf(snapshot.Doubt)}";
        var minSize = snapshot.MinBytes == 0 ? "" : $",{MinSize}{snapshot.MinBytes}";
        var nested = snapshot.NestedVolumes.Select(pair => $",{Lacks}{pair.Value}:{Uri.EscapeDataString(pair.Key)}");

        // A later tag would need the exclusive lock, which the upload of a base backup can block for hours.
        var wal = snapshot.Mode == BackupMode.Wal ? $",{Complete}{WalTags.Of(snapshot.Wal)}" : "";
        return Ours + mode + LineageOf(snapshot) + run + ownership + listeners + string.Concat(nested)
            + doubt + minSize + DumpTags.Of(snapshot.Contents) + wal;
    }

    public static string WordOf(BackupDoubt doubt) => doubt switch
    {
        BackupDoubt.ServerFails => "server-fails",
        BackupDoubt.Emptied => "emptied",
        BackupDoubt.Unsaved => "unsaved",
        _ => "",
    };

    public static Dictionary<string, string> NestedVolumesIn(IEnumerable<string> tags)
    {
        var volumes = new Dictionary<string, string>();
        foreach (var tag in tags.Where(tag => tag.StartsWith(Lacks, StringComparison.Ordinal)))
        {
            if (tag[Lacks.Length..].Split(':') is [var volume, var path])
            {
                volumes[Uri.UnescapeDataString(path)] = LocalMounts.IsVolumeName(volume) ? volume : "";
            }
        }

        return volumes;
    }

    public static string OfCompletion(Upload upload) =>
        $"{Complete},{Size}{upload.SizeBytes + (upload.OtherFiles?.SizeBytes ?? 0)}"
        + DumpTags.OfFiles(upload.OtherFiles) + WalTags.Of(upload.Wal);

    public static string OfRetention(BackupSnapshot newest) => $"{Ours},{Complete}{LineageOf(newest)}";

    // A volume has the tag even if its lineage is empty. Otherwise its retention would select every lineage.
    private static string LineageOf(BackupSnapshot snapshot)
    {
        var hasNone = snapshot.Lineage.Length == 0 && snapshot.Mode == BackupMode.Unspecified;
        var key = snapshot.IsFallback ? FallbackOf : Lineage;
        return hasNone ? "" : $",{key}{snapshot.Lineage}";
    }
}
