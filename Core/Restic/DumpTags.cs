using System.Globalization;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Restic;

/// <summary>The tags that say what a dump stands for. Each is KEY=FIRST:SECOND, with percent-encoded parts.</summary>
internal static class DumpTags
{
    /// <summary>
    /// The only tag of the snapshot with the files beside a dump. Earlier releases take that for a user's, and keep it.
    /// </summary>
    public const string Files = "swarmorleans-files";

    /// <summary>Each with a comma before it.</summary>
    public static string Of(DumpContents? contents)
    {
        if (contents is null)
        {
            return "";
        }

        var extensions = contents.Extensions.Select(extension => extension.Split('=', 2));
        return TagOf("server", contents.Preset, contents.ServerVersion)
            + string.Concat(extensions.Select(parts => TagOf("extension", parts[0], parts[^1])))
            + string.Concat(contents.Directories.Select(directory => TagOf("data", directory.Mount, directory.Path)))
            + string.Concat(contents.Omitted.Select(name => TagOf("omits", "", name)))
            + string.Concat(contents.Rounded.Select(name => TagOf("rounds", "", name)));
    }

    public static string OfFiles(Upload? files) =>
        files is null ? "" : TagOf("files", files.SnapshotId, files.SizeBytes.ToString(CultureInfo.InvariantCulture));

    /// <summary>Null if the snapshot has none of these tags.</summary>
    public static DumpContents? ContentsIn(IEnumerable<string> tags)
    {
        var contents = new DumpContents();
        foreach (var tag in tags)
        {
            if (tag.Split('=', ':') is [var key, var first, var second])
            {
                Add(contents, key, Uri.UnescapeDataString(first), Uri.UnescapeDataString(second));
            }
        }

        return contents.CalculateSize() == 0 ? null : contents;
    }

    /// <summary>Gives each dump the whole ID of its files, and marks one whose files are gone as damaged.</summary>
    /// <returns>Those of the IDs that a dump has.</returns>
    public static List<string> Link(List<BackupSnapshot> snapshots, List<string> filesIds)
    {
        var linked = new List<string>();
        foreach (var dump in snapshots.Where(snapshot => snapshot.Contents is { FilesId.Length: > 0 }))
        {
            var found = filesIds.Find(id => id.StartsWith(dump.Contents.FilesId, StringComparison.Ordinal));
            dump.Contents.FilesId = found ?? "";
            dump.IsDamaged = found is null;
            if (found is not null)
            {
                linked.Add(found);
            }
        }

        return linked;
    }

    private static void Add(DumpContents contents, string key, string first, string second)
    {
        switch (key)
        {
            case "server":
                contents.Preset = first;
                contents.ServerVersion = second;
                break;
            case "extension":
                contents.Extensions.Add($"{first}={second}");
                break;
            case "data":
                contents.Directories.Add(new DataDirectory { Mount = first, Path = second });
                break;
            case "omits":
                contents.Omitted.Add(second);
                break;
            case "rounds":
                contents.Rounded.Add(second);
                break;
            case "files" when long.TryParse(second, CultureInfo.InvariantCulture, out var bytes):
                contents.FilesId = first;
                contents.FilesBytes = bytes;
                break;
        }
    }

    private static string TagOf(string key, string first, string second) =>
        $",{key}={Uri.EscapeDataString(first)}:{Uri.EscapeDataString(second)}";
}
