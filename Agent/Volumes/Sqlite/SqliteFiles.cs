using System.Buffers.Binary;
using Microsoft.Data.Sqlite;
using SwarmOrleans.Agent.Linux;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Applies a journal to a SQLite file, with SQLite's own recovery.</summary>
internal static class SqliteFiles
{
    private const int Corrupt = 11;
    private const int NotADatabase = 26;
    private const int VersionOffset = 18;
    private const int WalVersion = 2;
    private const int MinPageSize = 512;
    private const int WalHeaderLength = 32;
    private const int WalPageSizeOffset = 8;

    // Where SQLite's connections lock a database, and the index of its WAL.
    private const long DatabaseLocks = 1 << 30;
    private const int DatabaseLocksLength = 512;
    private const long IndexLock = 128;

    private static ReadOnlySpan<byte> Header => "SQLite format 3\0"u8;

    private static ReadOnlySpan<byte> WalHeader => [0x37, 0x7f, 0x06];

    private static ReadOnlySpan<byte> RollbackHeader => [0xd9, 0xd5, 0x05, 0xf9, 0x20, 0xa1, 0x63, 0xd7];

    public static string WalOf(string database) => $"{database}-wal";

    /// <summary>The paths of a database's WAL and of its rollback journal.</summary>
    public static string[] JournalsOf(string database) => [WalOf(database), $"{database}-journal"];

    /// <summary>Whether it has SQLite's header or, like an encrypted or damaged database, only whole pages.</summary>
    public static bool MayBe(string path)
    {
        var (start, length) = ReadStart(path);
        return start.StartsWith(Header) || (length > 0 && length % MinPageSize == 0);
    }

    /// <summary>Whether it is a database in WAL mode; null if it lacks the header that would tell.</summary>
    public static bool? UsesWal(string path)
    {
        var start = ReadStart(path).Start;
        return start.StartsWith(Header) ? start[VersionOffset] == WalVersion : null;
    }

    /// <summary>Whether it is a journal with pages. Encryption leaves its header readable.</summary>
    public static bool IsJournal(string path)
    {
        var (start, length) = ReadStart(path);
        return length > WalHeaderLength && (start.StartsWith(WalHeader) || start.StartsWith(RollbackHeader));
    }

    /// <summary>Whether another process is in a transaction, or has the database open in WAL mode.</summary>
    public static bool IsInUse(string database) => IsLocked(database, DatabaseLocks, DatabaseLocksLength);

    /// <summary>Whether another process uses the WAL at this path, and not one in a container's layer.</summary>
    public static bool IsWalInUse(string database) => IsLocked($"{database}-shm", IndexLock, 1);

    /// <summary>Creates a journal whole or not at all, and replaces no file.</summary>
    /// <returns>False if the content is no journal with pages; nothing is created then.</returns>
    public static async Task<bool> WriteJournalAsync(
        string path, Stream content, DateTimeOffset? writtenAt, CancellationToken cancellationToken)
    {
        var partial = Path.Join(Path.GetDirectoryName(path), $".{Path.GetFileName(path)}.partial");
        var options = new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = 0,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        };
        try
        {
            File.Delete(partial);
            await using (var file = new FileStream(partial, options))
            {
                await content.CopyToAsync(file, cancellationToken);
                if (writtenAt is { } time)
                {
                    File.SetLastWriteTimeUtc(file.SafeFileHandle, time.UtcDateTime);
                }

                file.Flush(flushToDisk: true);
            }

            if (!IsJournal(partial))
            {
                return false;
            }

            File.Move(partial, path);
            DurableFile.FlushDirectory(Path.GetDirectoryName(path)!);
            return true;
        }
        finally
        {
            File.Delete(partial);
        }
    }

    /// <summary>Moves the commits of the database's WAL into it, or rolls an unfinished transaction back.</summary>
    /// <exception cref="IOException">The journal is still there, and may be applied in part.</exception>
    public static void Recover(string database)
    {
        var settings = new SqliteConnectionStringBuilder
        {
            DataSource = database,
            Mode = SqliteOpenMode.ReadWrite,
            Pooling = false,
            DefaultTimeout = 1,
        };
        var cause = "SQLite has not applied the journal";
        try
        {
            // The exclusive lock fails while any other program has the database open in WAL mode.
            using var connection = new SqliteConnection(settings.ToString());
            connection.Open();
            using var command = connection.CreateCommand();
            command.CommandText = $"pragma page_size = {PageSizeOf(WalOf(database))}; "
                + "pragma locking_mode = exclusive; begin exclusive; commit; pragma wal_checkpoint(truncate);";
            command.ExecuteNonQuery();
        }
        catch (SqliteException e) when (e.SqliteErrorCode is Corrupt or NotADatabase)
        {
            // SQLite copies a journal's pages without reading them: a WAL's when it closes the file. So this works
            // for an encrypted or damaged file too, and only the journal that it leaves tells of a failure.
            cause = e.Message;
        }
        catch (SqliteException e)
        {
            throw new IOException(e.Message, e);
        }

        if (JournalsOf(database).Any(IsJournal))
        {
            throw new IOException(cause);
        }
    }

    // SQLite needs it for a file whose header it cannot read. It ignores 0.
    private static int PageSizeOf(string wal)
    {
        var start = ReadStart(wal).Start;
        return start.StartsWith(WalHeader) ? BinaryPrimitives.ReadInt32BigEndian(start.AsSpan(WalPageSizeOffset)) : 0;
    }

    private static bool IsLocked(string path, long offset, int length)
    {
        if (!OperatingSystem.IsLinux() || ReadStart(path).Length == 0)
        {
            return false;
        }

        using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        try
        {
            file.Lock(offset, length);
            return false;
        }
        catch (IOException)
        {
            return true;
        }
    }

    // Nothing if the path is no regular file, is too short, or cannot be read.
    private static (byte[] Start, long Length) ReadStart(string path)
    {
        try
        {
            if (!File.Exists(path) || VolumeFiles.RealPath(path) is not { } real)
            {
                return ([], 0);
            }

            // Opening a pipe or a device could block, or have effects.
            using var parent = Entry.OpenRoot(Path.GetDirectoryName(real)!);
            using var entry = parent.Find(Entry.NameOf(Path.GetFileName(real)));
            using var file = entry is { Status.Kind: FileKind.Regular } ? entry.OpenContent() : null;
            var start = new byte[WalHeaderLength];
            var isRead = file is not null && RandomAccess.Read(file, start, 0) == start.Length;
            return isRead ? (start, RandomAccess.GetLength(file!)) : ([], 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return ([], 0);
        }
    }
}
