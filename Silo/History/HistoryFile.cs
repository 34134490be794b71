using Google.Protobuf;
using Microsoft.Data.Sqlite;
using SwarmOrleans.Contracts;
using SwarmOrleans.Disks;

namespace SwarmOrleans.Silo.History;

/// <summary>A SQLite file that is opened on first use. If it is damaged, it is set aside and starts empty.</summary>
/// <param name="path">Null for a database in memory.</param>
/// <param name="schema">Creates the tables that are missing.</param>
/// <param name="report">Is told of damage.</param>
internal sealed class HistoryFile(string? path, string schema, Action<string> report) : IAsyncDisposable
{
    private const int Corrupt = 11;
    private const int NotADatabase = 26;

    // The Raft log shares the disk.
    private const long MinFreeBytes = 16 << 20;

    private const string Settings = """
        PRAGMA locking_mode = EXCLUSIVE;
        PRAGMA journal_mode = WAL;
        PRAGMA synchronous = FULL;
        PRAGMA cache_size = -512;
        PRAGMA wal_autocheckpoint = 32;
        PRAGMA journal_size_limit = 163840;
        """;

    private readonly KeyedGate _turn = new();
    private SqlSession? _session;
    private bool _isDisposed;

    /// <summary>How often the file was set aside.</summary>
    public int Replacements { get; private set; }

    /// <summary>Runs work in one transaction, after all earlier work. It is repeated on a new file.</summary>
    /// <exception cref="IOException">The file cannot be used now.</exception>
    public async Task<T> RunAsync<T>(Func<SqlSession, T> work)
    {
        T result = default!;
        await _turn.RunAsync("", () => Task.Run(() => result = RunOrReplace(work)), CancellationToken.None);
        return result;
    }

    /// <exception cref="IOException">The disk is nearly full.</exception>
    public void RequireRoom()
    {
        if (path is not null && FileSystemUsage.Of(path)?.FreeBytes < MinFreeBytes)
        {
            throw new IOException($"{path}: less than {MinFreeBytes >> 20} MiB of its disk are free");
        }
    }

    public async ValueTask DisposeAsync()
    {
        _isDisposed = true;
        await _turn.RunAsync("", () => Task.Run(Close), CancellationToken.None);
    }

    // SQLite has no checksums, so damage may also show as a value that cannot be read.
    private static bool IsDamage(Exception error) =>
        error is SqliteException { SqliteErrorCode: Corrupt or NotADatabase }
            or InvalidProtocolBufferException or InvalidDataException or InvalidCastException;

    private T RunOrReplace<T>(Func<SqlSession, T> work)
    {
        try
        {
            try
            {
                return Run(work);
            }
            catch (Exception e) when (IsDamage(e) && path is not null)
            {
                Close();
                File.Move(path, $"{path}.damaged", overwrite: true);
                File.Delete($"{path}-wal");
                Replacements++;
                report($"{Path.GetFileName(path)} was damaged, and is set aside as {path}.damaged");
                return Run(work);
            }
        }
        catch (Exception e) when (e is SqliteException or UnauthorizedAccessException)
        {
            Close();
            throw new IOException($"{path}: {e.Message}", e);
        }
    }

    private T Run<T>(Func<SqlSession, T> work)
    {
        if (_isDisposed)
        {
            throw new IOException("the manager is stopping");
        }

        if (_session is null)
        {
            if (Path.GetDirectoryName(path) is { } directory)
            {
                var ownerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
                Directory.CreateDirectory(directory, ownerOnly);
            }

            _session = new SqlSession(path ?? ":memory:");
            _session.Execute(Settings);
            _session.InTransaction(session => session.Execute(schema));
        }

        return _session.InTransaction(work);
    }

    private void Close()
    {
        _session?.Dispose();
        _session = null;
    }
}
