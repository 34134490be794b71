using Microsoft.Data.Sqlite;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Applies a journal to a SQLite file, with SQLite's own recovery.</summary>
internal static class SqliteFiles
{
    private const int DiskError = 10;
    private const int DiskFull = 13;
    private const int VersionOffset = 18;
    private const int WalVersion = 2;

    private static ReadOnlySpan<byte> Header => "SQLite format 3\0"u8;

    /// <summary>The paths of a database's WAL and of its rollback journal.</summary>
    public static string[] JournalsOf(string database) => [$"{database}-wal", $"{database}-journal"];

    /// <summary>False too if the path cannot be read.</summary>
    public static bool Is(string path) => VersionOf(path) > 0;

    /// <summary>Whether it is a database in WAL mode.</summary>
    public static bool UsesWal(string path) => VersionOf(path) == WalVersion;

    // The file format's write version; 0 for any other file.
    private static int VersionOf(string path)
    {
        try
        {
            if (!File.Exists(path) || VolumeFiles.RealPath(path) is not { } real)
            {
                return 0;
            }

            // Opening a pipe or a device could block, or have effects.
            using var parent = Entry.OpenRoot(Path.GetDirectoryName(real)!);
            using var entry = parent.Find(Entry.NameOf(Path.GetFileName(real)));
            using var file = entry is { Status.Kind: FileKind.Regular } ? entry.OpenContent() : null;
            Span<byte> start = stackalloc byte[VersionOffset + 1];
            var isRead = file is not null && RandomAccess.Read(file, start, 0) == start.Length;
            return isRead && start.StartsWith(Header) ? start[VersionOffset] : 0;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    /// <summary>Creates a journal whole or not at all, and replaces no file.</summary>
    public static async Task WriteJournalAsync(string path, Stream content, CancellationToken cancellationToken)
    {
        var partial = $"{path}.swarmorleans";
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        try
        {
            File.Delete(partial);
            await using (var file = new FileStream(partial, options))
            {
                await content.CopyToAsync(file, cancellationToken);
                file.Flush(flushToDisk: true);
            }

            File.Move(partial, path);
            DurableFile.FlushDirectory(Path.GetDirectoryName(path)!);
        }
        finally
        {
            File.Delete(partial);
        }
    }

    /// <summary>Applies a journal beside the database. The journal stays only if it may be applied in part.</summary>
    /// <exception cref="IOException">The disk has failed, or the database is unusable.</exception>
    public static void Apply(string database, string journal)
    {
        try
        {
            Recover(database);
        }
        catch (UnusableDatabaseException)
        {
            File.Delete(journal);
            throw;
        }

        // SQLite leaves a journal that has no transaction.
        File.Delete(journal);
    }

    /// <summary>Moves the commits of the database's WAL into it, or rolls an unfinished transaction back.</summary>
    /// <exception cref="IOException">The disk has failed, or the database is unusable.</exception>
    public static void Recover(string database)
    {
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = database,
            Mode = SqliteOpenMode.ReadWrite,
            Pooling = false,
            DefaultTimeout = 1,
        };
        try
        {
            // The exclusive lock fails while any other program has the database open in WAL mode.
            using var connection = new SqliteConnection(settings.ToString());
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = "pragma locking_mode = exclusive; begin exclusive; commit;";
            command.ExecuteNonQuery();
            command.CommandText = "pragma wal_checkpoint(truncate)";
            if (command.ExecuteScalar() is not 0L)
            {
                throw new IOException("SQLite has not completed the checkpoint");
            }
        }
        catch (SqliteException e) when (e.SqliteErrorCode is DiskError or DiskFull)
        {
            throw new IOException(e.Message, e);
        }
        catch (SqliteException e)
        {
            throw new UnusableDatabaseException(e.Message, e);
        }
    }
}
