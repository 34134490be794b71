using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Text.RegularExpressions;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// Sums up the data files below some paths in one number. It stays the same until one of them is rewritten, renamed or
/// deleted (REL-30). Failures are <see cref="IOException"/>s.
/// </summary>
internal static partial class DataFiles
{
    private const int MaxEntries = 1_000_000;

    /// <summary>Null if there are too many files.</summary>
    /// <param name="roots">Files or directories, by their path in the container.</param>
    /// <param name="before">In Unix microseconds. Files that were created or written since are left out.</param>
    public static ulong? HashOf(IEnumerable<(string Target, string Path)> roots, long? before = null)
    {
        var sum = 0UL;
        var count = 0;
        foreach (var (target, path) in roots.Where(root => Path.Exists(root.Path)))
        {
            var isDirectory = Directory.Exists(path);
            using var root = Entry.OpenRoot(isDirectory ? path : Path.GetDirectoryName(path)!);
            foreach (var entry in isDirectory ? FileTrees.EntriesOf(path) : [(Path.GetFileName(path), false)])
            {
                if (++count > MaxEntries)
                {
                    return null;
                }

                var name = isDirectory ? Path.Join(target, entry.Path) : target;
                if (!entry.IsDirectory && IsData(name) && Counts(root, entry.Path, before))
                {
                    sum += XxHash3.HashToUInt64(MemoryMarshal.AsBytes(name.AsSpan()));
                }
            }
        }

        return sum;
    }

    /// <summary>False for static files, logs and scratch files, by their path in the container.</summary>
    public static bool IsData(string path) => !NoData().IsMatch(path) && !DataMounts.IsScratch(path);

    private static bool Counts(Entry root, string path, long? before)
    {
        var isJournal = path.EndsWith("-wal", StringComparison.Ordinal);
        if (before is null && !isJournal)
        {
            return true;
        }

        // Only a name that is not UTF-8 has no status while it is listed.
        if (root.StatusOf(path) is not { } status)
        {
            return true;
        }

        var isOld = before is null || Math.Max(status.BornAt, status.ModifiedAt) < before;
        if (!isJournal)
        {
            return isOld;
        }

        // SQLite commits to its WAL, and leaves the database file alone. So a WAL with new content changes the sum.
        return before is not null && !isOld && status.Size > 0;
    }

    // The journals of LevelDB and Kafka end with .log too, but their names are numbers.
    [GeneratedRegex(
        """
        /(static|staticfiles|assets|logs?)/
        | \.(css|m?js|map|html|woff2?|ttf|eot|pyc|pid|lock|sock)$
        | -shm$
        | [^0-9/][0-9]*\.log([.-][^/]*)?$
        """,
        RegexOptions.IgnorePatternWhitespace | RegexOptions.ExplicitCapture)]
    private static partial Regex NoData();
}
