using System.Globalization;
using System.Text.Json;
using System.Text.RegularExpressions;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Restic;

/// <summary>Reads what restic prints on its standard output.</summary>
internal static partial class ResticOutput
{
    /// <summary>The summary of <c>backup --json</c>.</summary>
    public static Upload UploadOf(string output)
    {
        var summary = output.Split('\n').LastOrDefault(l => l.Contains("\"snapshot_id\"", StringComparison.Ordinal));
        return Parse(summary ?? "", "the summary of a backup", root => new Upload(
            root.GetProperty("snapshot_id").GetString()!,
            root.GetProperty("total_files_processed").GetInt64(),
            root.GetProperty("total_bytes_processed").GetInt64(),
            root.GetProperty("data_added").GetInt64()));
    }

    /// <summary>The list of <c>snapshots --json</c>.</summary>
    public static SnapshotList SnapshotsOf(string output, bool isWhole = true) =>
        Parse(output, "a list of snapshots", root => ListOf(root, isWhole));

    /// <summary>What <c>forget --dry-run --json</c> would remove. Without snapshots, it prints nothing.</summary>
    public static List<string> ExpiredOf(string output) =>
        Parse(string.IsNullOrWhiteSpace(output) ? "[]" : output, "a retention plan", root => root.EnumerateArray()
            .Select(group => group.GetProperty("remove"))
            .Where(removed => removed.ValueKind == JsonValueKind.Array)
            .SelectMany(removed => removed.EnumerateArray())
            .Select(snapshot => snapshot.GetProperty("id").ToString())
            .ToList());

    /// <summary>Whether <c>tag</c> has changed a snapshot. It succeeds even if it has not.</summary>
    public static bool HasTagged(string output) => Tagged().IsMatch(output);

    /// <summary>The repository's ID, from <c>cat config</c>.</summary>
    public static string RepositoryIdOf(string output) =>
        Parse(output, "a configuration", root =>
            Convert.ToHexStringLower(Convert.FromHexString(root.GetProperty("id").ToString())));

    /// <summary>The ID of the key that the password has opened, from <c>key list --json</c>.</summary>
    public static string CurrentKeyOf(string output) => Parse(output, "a list of keys", root =>
        root.EnumerateArray().First(key => key.GetProperty("current").GetBoolean()).GetProperty("id").ToString());

    /// <summary>The lock of <c>cat lock</c>.</summary>
    public static RepositoryLock LockOf(string output) => Parse(output, "a lock", root => new RepositoryLock(
        root.GetProperty("hostname").ToString(), root.GetProperty("exclusive").GetBoolean())
    {
        ProcessId = root.GetProperty("pid").GetInt32(),
        Time = root.GetProperty("time").GetDateTimeOffset(),
    });

    private static SnapshotList ListOf(JsonElement root, bool isWhole)
    {
        List<BackupSnapshot> complete = [];
        List<string> incomplete = [];
        List<string> others = [];
        List<string> files = [];
        SortedSet<long> series = [];
        if (root.ValueKind == JsonValueKind.Null)
        {
            return new SnapshotList(complete, incomplete);
        }

        foreach (var element in root.EnumerateArray())
        {
            List<string> tags = [];
            if (element.TryGetProperty("tags", out var array) && array.ValueKind == JsonValueKind.Array)
            {
                tags.AddRange(array.EnumerateArray().Select(tag => tag.ToString()));
            }

            if (tags.Contains(SnapshotTags.Ours) || tags.Contains(SnapshotTags.SeriesMark))
            {
                series.Add(HostOf(element).Series);
            }

            if (!tags.Contains(SnapshotTags.Ours))
            {
                var kind = tags.Contains(DumpTags.Files) ? files : others;
                kind.Add(element.GetProperty("id").ToString());
                continue;
            }

            if (tags.Contains(SnapshotTags.Complete))
            {
                complete.Add(SnapshotOf(element, tags));
            }
            else
            {
                incomplete.Add(element.GetProperty("id").ToString());
            }
        }

        // An unreadable snapshot may be the dump that the other files belong to.
        var linked = DumpTags.Link(complete, files);
        others.AddRange(isWhole ? linked : files);
        incomplete.AddRange(files.Except(others));
        return new SnapshotList([.. complete.OrderBy(snapshot => snapshot.Time)], incomplete)
        {
            OtherIds = others,
            Series = [.. series.Where(start => start > 0)],
        };
    }

    private static (string Owner, long Series) HostOf(JsonElement element) =>
        BackupSeries.ParseHost(element.TryGetProperty("hostname", out var host) ? host.ToString() : "");

    private static BackupSnapshot SnapshotOf(JsonElement element, List<string> tags)
    {
        var mode = ValueOf(SnapshotTags.Mode);
        var size = ValueOf(SnapshotTags.Size);
        var minSize = ValueOf(SnapshotTags.MinSize);
        var doubt = ValueOf(SnapshotTags.Doubt);
        var host = HostOf(element);
        var isFallback = tags.Exists(tag => tag.StartsWith(SnapshotTags.FallbackOf, StringComparison.Ordinal));
        return new BackupSnapshot
        {
            Id = element.GetProperty("id").ToString(),
            Time = Timestamp.FromDateTimeOffset(element.GetProperty("time").GetDateTimeOffset()),
            Owner = host.Owner,
            Series = host.Series,
            Run = ValueOf(SnapshotTags.Run),
            Ownership = ValueOf(SnapshotTags.Ownership),
            Listeners = ValueOf(SnapshotTags.Listeners),
            NestedVolumes = { SnapshotTags.NestedVolumesIn(tags) },
            Lineage = ValueOf(isFallback ? SnapshotTags.FallbackOf : SnapshotTags.Lineage),
            IsFallback = isFallback,
            Contents = DumpTags.ContentsIn(tags),
            Wal = WalTags.SpanIn(tags),
            Mode = System.Enum.GetValues<BackupMode>().FirstOrDefault(m => BackupNames.WordOf(m) == mode),
            SizeBytes = long.TryParse(size, CultureInfo.InvariantCulture, out var bytes) ? bytes : 0,
            MinBytes = long.TryParse(minSize, CultureInfo.InvariantCulture, out var least) ? least : 0,
            Doubt = System.Enum.GetValues<BackupDoubt>().FirstOrDefault(kind => SnapshotTags.WordOf(kind) == doubt),
        };

        string ValueOf(string prefix) =>
            tags.Find(tag => tag.StartsWith(prefix, StringComparison.Ordinal))?[prefix.Length..] ?? "";
    }

    private static T Parse<T>(string json, string expected, Func<JsonElement, T> read)
    {
        try
        {
            using var document = JsonDocument.Parse(json);
            return read(document.RootElement);
        }
        catch (Exception e) when (e is JsonException or KeyNotFoundException or InvalidOperationException
            or FormatException)
        {
            throw new ResticException(ResticError.Other, $"restic: its output is not {expected}");
        }
    }

    [GeneratedRegex("modified (tags on )?1 snapshot")]
    private static partial Regex Tagged();
}
