using System.IO.Enumeration;
using SwarmOrleans.Agent.Linux;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Reads the files below a directory, and follows no link. Failures are <see cref="IOException"/>s.</summary>
internal static class FileTrees
{
    private const int MaxEntries = 1000;

    private static readonly EnumerationOptions Recursive =
        new() { RecurseSubdirectories = true, AttributesToSkip = 0, IgnoreInaccessible = false };

    /// <summary>Each entry with its relative path. Only directories cost a system call of their own.</summary>
    public static IEnumerable<(string Path, bool IsDirectory)> EntriesOf(string directory)
    {
        return new FileSystemEnumerable<(string, bool)>(directory, Describe, Recursive)
        {
            ShouldRecursePredicate = IsRealDirectory,
        };

        static (string, bool) Describe(ref FileSystemEntry entry)
        {
            var parent = entry.Directory[entry.RootDirectory.Length..].TrimStart('/');
            return (Path.Join(parent, entry.FileName), IsRealDirectory(ref entry));
        }
    }

    /// <summary>
    /// When a file at or below a path last changed, in Unix microseconds. It is 0 without a file, and the largest value
    /// if there are too many entries to tell.
    /// </summary>
    /// <param name="path">A file or directory.</param>
    /// <param name="enough">The search ends at the first later time.</param>
    /// <param name="isIgnored">Leaves files out, by their relative path.</param>
    public static long LastChangeOf(string path, long enough = long.MaxValue, Func<string, bool>? isIgnored = null)
    {
        if (!Directory.Exists(path))
        {
            using var parent = Entry.OpenRoot(Path.GetDirectoryName(path)!);
            return parent.StatusOf(Path.GetFileName(path))?.ChangedAt ?? 0;
        }

        using var root = Entry.OpenRoot(path);
        var last = 0L;
        foreach (var (index, entry) in EntriesOf(path).Index())
        {
            if (index >= MaxEntries)
            {
                return long.MaxValue;
            }

            if (entry.IsDirectory || isIgnored?.Invoke(entry.Path) == true)
            {
                continue;
            }

            // A name that is not UTF-8 has no status here, and counts as a change.
            last = Math.Max(last, root.StatusOf(entry.Path)?.ChangedAt ?? long.MaxValue);
            if (last > enough)
            {
                break;
            }
        }

        return last;
    }

    /// <summary>When an entry was last added to, or removed from, a directory or one below it.</summary>
    public static DateTimeOffset LastRearrangementOf(string directory) => EntriesOf(directory)
        .Take(MaxEntries)
        .Where(entry => entry.IsDirectory)
        .Select(entry => Path.Join(directory, entry.Path))
        .Append(directory)
        .Max(Directory.GetLastWriteTimeUtc);

    private static bool IsRealDirectory(ref FileSystemEntry entry) =>
        entry.IsDirectory && !entry.Attributes.HasFlag(FileAttributes.ReparsePoint);
}
