using System.Globalization;
using Microsoft.Data.Sqlite;

namespace SwarmOrleans.Silo.History;

/// <summary>A connection that keeps its statements prepared. Their parameters are <c>$0</c>, <c>$1</c>, ...</summary>
internal sealed class SqlSession : IDisposable
{
    private readonly SqliteConnection _connection;
    private readonly Dictionary<string, SqliteCommand> _commands = [];
    private SqliteTransaction? _transaction;

    public SqlSession(string source)
    {
        var settings = new SqliteConnectionStringBuilder { DataSource = source, Pooling = false, DefaultTimeout = 1 };
        _connection = new SqliteConnection(settings.ToString());
        _connection.Open();
    }

    /// <summary>The file without its free pages, which later rows reuse.</summary>
    public long UsedBytes =>
        (Number("PRAGMA page_count") - Number("PRAGMA freelist_count")) * Number("PRAGMA page_size");

    public T InTransaction<T>(Func<SqlSession, T> work)
    {
        using var transaction = _connection.BeginTransaction(deferred: true);
        _transaction = transaction;
        var result = work(this);
        transaction.Commit();
        return result;
    }

    /// <returns>The number of changed rows.</returns>
    public int Execute(string sql, params object[] values) => Prepare(sql, values).ExecuteNonQuery();

    /// <summary>The first value of the result; 0 for none.</summary>
    public long Number(string sql, params object[] values) => Prepare(sql, values).ExecuteScalar() as long? ?? 0;

    /// <summary>The first column, read while it is enumerated.</summary>
    public IEnumerable<T> Column<T>(string sql, params object[] values)
    {
        using var reader = Prepare(sql, values).ExecuteReader();
        while (reader.Read())
        {
            yield return (T)reader.GetValue(0);
        }
    }

    public void Dispose()
    {
        foreach (var command in _commands.Values)
        {
            command.Dispose();
        }

        _connection.Dispose();
    }

    private SqliteCommand Prepare(string sql, object[] values)
    {
        if (!_commands.TryGetValue(sql, out var command))
        {
            command = new SqliteCommand(sql, _connection) { CommandTimeout = _connection.DefaultTimeout };
            for (var i = 0; i < values.Length; i++)
            {
                command.Parameters.AddWithValue(string.Create(CultureInfo.InvariantCulture, $"${i}"), values[i]);
            }

            _commands.Add(sql, command);
        }

        command.Transaction = _transaction;
        for (var i = 0; i < values.Length; i++)
        {
            command.Parameters[i].Value = values[i];
        }

        return command;
    }
}
