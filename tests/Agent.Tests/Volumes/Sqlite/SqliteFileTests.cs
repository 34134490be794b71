using Microsoft.Data.Sqlite;
using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

/// <summary>Real databases, copied while a connection has them open.</summary>
public sealed class SqliteFileTests : IDisposable
{
    private const string Fill = "create table t(n); insert into t values (1), (2), (3);";

    private readonly string _root = Directory.CreateTempSubdirectory("sqlite").FullName;

    private string Live => Path.Join(_root, "live.db");

    private string Copy => Path.Join(_root, "copy.db");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("-wal", $"pragma journal_mode = wal; {Fill}")]
    [InlineData("-journal", $"{Fill} pragma cache_size = 1; begin; update t set n = zeroblob(1000000);")]
    public async Task Copy_HasTheCommittedRows_OnceItsJournalIsApplied(string suffix, string statements)
    {
        using var live = Open(Live);
        Run(live, statements);
        File.Copy(Live, Copy);
        await using var journal = new FileStream(Live + suffix, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);

        await SqliteFiles.WriteJournalAsync(Copy + suffix, journal, TestContext.Current.CancellationToken);
        SqliteFiles.Apply(Copy, Copy + suffix);

        Assert.Equal([Copy], Directory.GetFiles(_root, "copy*"));
        Assert.True(SqliteFiles.Is(Copy));
        using var copy = Open(Copy);
        Assert.Equal(6L, Run(copy, "select sum(n) from t"));
    }

    [Fact]
    public void DatabaseThatIsOpen_IsLeftAlone()
    {
        using var live = Open(Live);
        Run(live, $"pragma journal_mode = wal; {Fill}");

        Assert.Throws<UnusableDatabaseException>(() => SqliteFiles.Recover(Live));
        Assert.Equal(6L, Run(live, "select sum(n) from t"));
    }

    [Fact]
    public void OtherFiles_AreNoDatabases()
    {
        File.WriteAllText(Live, "SQLite");

        Assert.DoesNotContain([Live, Copy, _root, "/dev/zero"], SqliteFiles.Is);
    }

    private static SqliteConnection Open(string path)
    {
        var connection = new SqliteConnection($"Data Source={path};Pooling=false");
        connection.Open();
        return connection;
    }

    // It returns the first value of the last statement.
    private static object? Run(SqliteConnection connection, string statements)
    {
        object? value = null;
        foreach (var statement in statements.Split(';', StringSplitOptions.RemoveEmptyEntries))
        {
            using var command = connection.CreateCommand();
            command.CommandText = statement;
            value = command.ExecuteScalar();
        }

        return value;
    }
}
