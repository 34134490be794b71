using System.Text.RegularExpressions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>
/// The journal of an ended container, beside its SQLite file on the host (BAK-133). It has a name that SQLite ignores
/// until it is known to fit, and the container's end as its time. Only SQLite and the user delete it.
/// </summary>
/// <param name="Database">The SQLite file.</param>
/// <param name="Target">The path at which SQLite reads it.</param>
/// <param name="Owner">The container's short ID, or <see cref="Begun"/>.</param>
internal sealed partial record UnappliedJournal(string Database, string Target, string Owner)
{
    // An empty file with this name says that the journal has moved to its target, and may be applied in part.
    private const string Begun = "begun";

    public string Location => $"{Target}.unapplied-{Owner}";

    // A container that binds the directory could put a link there.
    private bool IsInPlace => File.Exists(Database) && VolumeFiles.RealPath(Database) == Database;

    /// <summary>Applies those of a SQLite file, or of the files directly in a directory.</summary>
    /// <returns>Why one is left, and what the user can do; null if none is.</returns>
    public static string? ApplyAll(string source) =>
        Find(source).Select(journal => journal.TryApply()).FirstOrDefault(obstacle => obstacle is not null);

    /// <summary>Those of a SQLite file, or of the files directly in a directory, in the order to apply them.</summary>
    public static List<UnappliedJournal> Find(string source)
    {
        var path = VolumeFiles.RealPath(source) ?? source;
        var isDirectory = Directory.Exists(path);
        var directory = isDirectory ? path : Path.GetDirectoryName(path);
        if (!Directory.Exists(directory))
        {
            return [];
        }

        return
        [
            .. Directory.EnumerateFiles(directory, "*.unapplied-*", new EnumerationOptions { AttributesToSkip = 0 })
                .Select(file => Name().Match(file))
                .Where(name => name.Success && (isDirectory || name.Groups["file"].Value == path))
                .Select(name => new UnappliedJournal(
                    name.Groups["file"].Value, name.Groups["target"].Value, name.Groups["owner"].Value))
                .OrderBy(journal => (journal.Owner != Begun, File.GetLastWriteTimeUtc(journal.Location))),
        ];
    }

    /// <summary>A journal fits only the content that it was written for.</summary>
    public bool Fits()
    {
        var endedAt = (File.GetLastWriteTimeUtc(Location) - DateTime.UnixEpoch).Ticks / TimeSpan.TicksPerMicrosecond;
        return FileTrees.LastChangeOf(Database) <= endedAt;
    }

    /// <summary>Why it cannot be applied now, and what the user can do; null if it can.</summary>
    public string? FindObstacle()
    {
        if (!IsInPlace)
        {
            return Describe(Location, "the file has been moved; move that journal into the file's new directory");
        }

        if (!Fits())
        {
            return Describe(
                Location,
                "the file has been changed since their container ended; move that journal away to go on without them, "
                + "or touch it to apply them if only the file's owner, mode or place has changed");
        }

        if (SqliteFiles.IsInUse(Database))
        {
            return Describe(Location, "another program has the file open; close it, and they are applied");
        }

        return SqliteFiles.JournalsOf(Database).FirstOrDefault(SqliteFiles.IsJournal) is { } other
            ? Describe(Location, $"another program has left the journal {other}; move one of the two away")
            : null;
    }

    [GeneratedRegex("^(?<target>(?<file>.+)-(wal|journal))\\.unapplied-(?<owner>[0-9a-f]{12}|" + Begun + ")$")]
    private static partial Regex Name();

    private string? TryApply()
    {
        var mark = (this with { Owner = Begun }).Location;
        try
        {
            if (Owner != Begun)
            {
                if (FindObstacle() is { } obstacle)
                {
                    return obstacle;
                }

                File.Open(mark, FileMode.CreateNew).Dispose();
                File.Move(Location, Target, overwrite: true);
                DurableFile.FlushDirectory(Path.GetDirectoryName(Target)!);
            }

            if (IsInPlace && SqliteFiles.IsJournal(Target))
            {
                SqliteFiles.Recover(Database);
            }

            File.Delete(mark);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var place = Owner != Begun && File.Exists(Location) ? Location : Target;
            return Describe(place, $"they cannot be applied yet: {e.Message}");
        }
    }

    private string Describe(string place, string cause) =>
        $"the last commits of the SQLite file {Database} are only in {place}: {cause}";
}
