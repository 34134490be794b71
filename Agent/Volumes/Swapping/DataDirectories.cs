using System.Text.RegularExpressions;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Databases;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>The directories of database servers in a volume. Paths are relative; an empty one is the volume.</summary>
internal static partial class DataDirectories
{
    private const int MaxDepth = 4;
    private const int MaxVisited = 20_000;

    private static readonly string[] LogFiles =
        ["archive_status", "ib_logfile0", "#innodb_redo", "undo001", "undo_001"];

    private static readonly EnumerationOptions NoLinks = new() { AttributesToSkip = FileAttributes.ReparsePoint };

    /// <summary>Recognizes them by their files, for a dump that does not name them.</summary>
    public static List<string> Find(string root) => Search(root, IsOfServer);

    /// <summary>The server whose data directory this is; null for none.</summary>
    public static DatabaseKind? KindOf(string directory) => DatabaseKind.All
        .FirstOrDefault(kind => kind.DataFiles?.All(name => Path.Exists(Path.Join(directory, name))) == true);

    /// <summary>Recognizes the logs and tablespaces outside those.</summary>
    public static List<string> FindAuxiliary(string root) => Search(root, IsAuxiliary);

    /// <summary>What a dump replaces in the present content. If nothing tells, that is all of it. Pure.</summary>
    /// <param name="found">Those that the content has.</param>
    /// <param name="known">Where the server has had its data, or will have it.</param>
    public static List<string> Choose(List<string> found, IList<string> known)
    {
        var own = found.Exists(known.Contains) ? found.FindAll(known.Contains) : found;

        // The server has moved into a subdirectory since, so other files may be beside it now.
        var current = known.Where(path => !own.Exists(inner => inner != path && IsWithin(inner, path)));
        List<string> chosen = [.. own.Union(current)];
        return chosen.Count == 0 ? [""] : chosen;
    }

    /// <summary>Removes those of a layout from a content. It follows no symbolic link.</summary>
    public static void Remove(string root, DumpLayout layout)
    {
        using var directory = Entry.OpenRoot(root);
        foreach (var path in layout.Directories)
        {
            var names = path.Split('/', StringSplitOptions.RemoveEmptyEntries);
            if (names.Any(name => name is "." or ".." || name.Contains('\0')))
            {
                throw new BackupException($"the data directory \"{path}\" must be a path within the volume");
            }

            Remove(directory, names, layout.MountedPaths.Contains(path));
        }
    }

    /// <summary>Removes what an interrupted load has left. Its server may have chosen another directory.</summary>
    public static void RemoveLoaded(string content, DumpLayout layout)
    {
        var created = Find(content).Except(layout.OtherServers);
        Remove(content, new DumpLayout(layout) { Directories = { created } });
    }

    private static List<string> Search(string root, Func<string, bool> matches)
    {
        var found = new List<string>();
        List<string> paths = Directory.Exists(root) ? [""] : [];
        for (var i = 0; i < paths.Count; i++)
        {
            var path = paths[i];
            var directory = Path.Join(root, path);
            if (matches(directory))
            {
                found.Add(path);
            }
            else if (path.Split('/').Length < MaxDepth && !IsOfServer(directory))
            {
                var names = SubdirectoriesOf(directory, MaxVisited - paths.Count);
                paths.AddRange(names.Select(name => Path.Join(path, name)));
            }
        }

        return found;
    }

    private static bool IsAuxiliary(string directory) => !IsOfServer(directory)
        && (Tablespace().IsMatch(directory) || LogFiles.Any(name => Path.Exists(Path.Join(directory, name))));

    [GeneratedRegex("/PG_[0-9.]+_[0-9]{9}$")]
    private static partial Regex Tablespace();

    private static bool IsWithin(string path, string outer) =>
        outer.Length == 0 || path.StartsWith($"{outer}/", StringComparison.Ordinal);

    private static bool IsOfServer(string directory) => KindOf(directory) is not null;

    private static List<string> SubdirectoriesOf(string directory, int limit)
    {
        try
        {
            return [.. new DirectoryInfo(directory).EnumerateDirectories("*", NoLinks).Take(limit).Select(d => d.Name)];
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private static void Remove(Entry directory, string[] names, bool isMounted)
    {
        if (names.Length == 0)
        {
            foreach (var name in directory.Names().ToList())
            {
                directory.Remove(name);
            }

            return;
        }

        var first = Entry.NameOf(names[0]);
        using var child = directory.Find(first);
        if (names.Length == 1 && !isMounted)
        {
            directory.Remove(first);
        }
        else if (child is { Status.Kind: FileKind.Directory })
        {
            Remove(child, names[1..], isMounted);
        }
    }
}
