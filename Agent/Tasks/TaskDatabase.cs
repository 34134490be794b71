using Google.Protobuf;
using Microsoft.Data.Sqlite;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Tasks;

/// <summary>The task database in one SQLite file. A killed process loses nothing; a power cut may lose the last moments, which the managers then send again.</summary>
public sealed class TaskDatabase : ITaskDatabase
{
    /// <summary>Stands in the database for credentials that a manager has to send again.</summary>
    internal const string Withheld = "withheld";

    private const int IoError = 10;
    private const int DiskFull = 13;
    private const int CannotOpen = 14;

    private readonly string _file;
    private readonly SqliteConnection _connection;
    private readonly Lock _lock = new();

    // Kept, for a task changes its state many times, and parsing a statement takes longer than carrying it out.
    private readonly SqliteCommand _save;
    private readonly SqliteCommand _saveStatus;
    private readonly SqliteCommand _delete;

    /// <summary>Opens or makes the file.</summary>
    /// <exception cref="InvalidDataException">The file is not a task database.</exception>
    public TaskDatabase(string file)
    {
        Directory.CreateDirectory(Path.GetDirectoryName(Path.GetFullPath(file))!);
        _file = Path.GetFullPath(file);
        _connection = ConnectionTo(file);
        try
        {
            OpenIfThereIsRoom();
            _save = Prepare("INSERT INTO tasks (id, task) VALUES ($id, $content) ON CONFLICT (id) DO UPDATE SET task = excluded.task", new("$id", SqliteType.Text), new("$content", SqliteType.Blob));
            _saveStatus = Prepare("UPDATE tasks SET status = $content WHERE id = $id", new("$id", SqliteType.Text), new("$content", SqliteType.Blob));
            _delete = Prepare("DELETE FROM tasks WHERE id = $id", new SqliteParameter("$id", SqliteType.Text));
        }
        catch (SqliteException e)
        {
            _connection.Dispose();
            var problem = MayLackRoom(e) ? "cannot be opened; check that its disk has room" : "is not a task database";
            throw new InvalidDataException($"{file} {problem}: {e.Message}", e);
        }
    }

    private bool IsOpen => _connection.State == System.Data.ConnectionState.Open;

    /// <inheritdoc />
    public IReadOnlyList<SwarmTask> Load()
    {
        lock (_lock)
        {
            return IsOpen ? Read(_connection) : ReadWithoutLog();
        }
    }

    /// <inheritdoc />
    public void Save(IReadOnlyList<SwarmTask> tasks)
    {
        lock (_lock)
        {
            RequireOpen();
            using var transaction = _connection.BeginTransaction();
            _save.Transaction = transaction;
            foreach (var task in tasks)
            {
                Execute(_save, task.Id, WithoutCredentials(task));
            }

            transaction.Commit();
        }
    }

    /// <inheritdoc />
    public void SaveStatus(string taskId, SwarmTaskStatus status)
    {
        lock (_lock)
        {
            RequireOpen();
            Execute(_saveStatus, taskId, status);
        }
    }

    /// <inheritdoc />
    public void Delete(string taskId)
    {
        lock (_lock)
        {
            RequireOpen();
            Execute(_delete, taskId);
        }
    }

    /// <inheritdoc />
    public void Dispose()
    {
        _save.Dispose();
        _saveStatus.Dispose();
        _delete.Dispose();
        _connection.Dispose();
    }

    private static SqliteConnection ConnectionTo(string source)
    {
        try
        {
            return new(new SqliteConnectionStringBuilder { DataSource = source, Pooling = false }.ToString());
        }
        catch (TypeInitializationException e) when (e.GetBaseException() is DllNotFoundException)
        {
            throw new IOException($"cannot load SQLite: {e.GetBaseException().Message}", e);
        }
    }

    private static List<SwarmTask> Read(SqliteConnection connection)
    {
        using var command = connection.CreateCommand();
        command.CommandText = "SELECT task, status FROM tasks";
        using var reader = command.ExecuteReader();
        var tasks = new List<SwarmTask>();
        while (reader.Read())
        {
            var task = SwarmTask.Parser.ParseFrom((byte[])reader[0]);
            if (reader[1] is byte[] status)
            {
                task.Status = SwarmTaskStatus.Parser.ParseFrom(status);
            }

            tasks.Add(task);
        }

        return tasks;
    }

    private static bool MayLackRoom(SqliteException error) =>
        error.SqliteErrorCode is IoError or DiskFull or CannotOpen;

    // They are for pulling the image. A task that still has to when the agent was restarted waits for them.
    private static SwarmTask WithoutCredentials(SwarmTask task)
    {
        task = task.Prefetch is null ? task : new SwarmTask(task) { Prefetch = null };
        if (task.Spec?.Container?.PullOptions is not { RegistryAuth.Length: > 0 })
        {
            return task;
        }

        var stored = task.Clone();
        stored.Spec.Container.PullOptions.RegistryAuth = Withheld;
        return stored;
    }

    private static void Execute(SqliteCommand command, string id, IMessage? content = null)
    {
        command.Parameters["$id"].Value = id;
        if (content is not null)
        {
            command.Parameters["$content"].Value = content.ToByteArray();
        }

        command.ExecuteNonQuery();
    }

    // Without a free inode there is no write-ahead log. The file is then complete, and each write tries again.
    private void OpenIfThereIsRoom()
    {
        try
        {
            RequireOpen();
        }
        catch (SqliteException e) when (MayLackRoom(e) && !HasLog())
        {
            ReadWithoutLog();
        }
    }

    private bool HasLog() => new FileInfo($"{_file}-wal") is { Exists: true, Length: > 0 };

    private List<SwarmTask> ReadWithoutLog()
    {
        using var connection = ConnectionTo($"file:{Uri.EscapeDataString(_file)}?immutable=1");
        connection.Open();
        return Read(connection);
    }

    private void RequireOpen()
    {
        if (IsOpen)
        {
            return;
        }

        try
        {
            Open("NORMAL");
        }
        catch (SqliteException e) when (MayLackRoom(e))
        {
            // With an exclusive lock the index of the write-ahead log is in memory, so a full disk can be read.
            Open("EXCLUSIVE");
        }
    }

    private void Open(string lockingMode)
    {
        try
        {
            _connection.Open();
            Execute($"PRAGMA locking_mode={lockingMode}");
            Execute("PRAGMA journal_mode=WAL");
            Execute("PRAGMA synchronous=NORMAL");
            Execute("CREATE TABLE IF NOT EXISTS tasks "
                + "(id TEXT PRIMARY KEY, task BLOB NOT NULL, status BLOB) WITHOUT ROWID");
        }
        catch (SqliteException)
        {
            _connection.Close();
            throw;
        }
    }

    private void Execute(string sql)
    {
        using var command = Prepare(sql);
        command.ExecuteNonQuery();
    }

    private SqliteCommand Prepare(string sql, params SqliteParameter[] parameters)
    {
        var command = _connection.CreateCommand();
#pragma warning disable CA2100 // Only constants come here.
        command.CommandText = sql;
#pragma warning restore CA2100
        command.Parameters.AddRange(parameters);
        return command;
    }
}
