using Microsoft.Data.Sqlite;
using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

/// <summary>Real databases, copied while a connection has them open.</summary>
public sealed class SqliteFileTests : IDisposable
{
    private const string Fill = "create table t(n); insert into t values (1), (2), (3);";
    private const string Wal = $"pragma journal_mode = wal; {Fill}";

    private readonly string _root = Directory.CreateTempSubdirectory("sqlite").FullName;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string Live => Path.Join(_root, "live.db");

    private string Copy => Path.Join(_root, "copy.db");

    public void Dispose() => Directory.Delete(_root, recursive: true);

    [Theory]
    [InlineData("-wal", Wal)]
    [InlineData("-journal", $"{Fill} pragma cache_size = 1; begin; update t set n = zeroblob(1000000);")]
    public async Task Copy_HasTheCommittedRows_OnceItsJournalIsApplied(string suffix, string statements)
    {
        await EndAsync(suffix, statements);

        Assert.Null(UnappliedJournal.ApplyAll(Copy));

        Assert.Equal([Copy], Directory.GetFiles(_root, "*copy*"));
        Assert.Equal(6L, SumOfCopy());
    }

    // As with encryption, SQLite cannot read the header, nor the size of the pages in it.
    [Theory]
    [InlineData(1024)]
    [InlineData(4096)]
    public async Task FileWithoutAReadableHeader_GetsItsWal(int pageSize)
    {
        const string Statements = "pragma journal_mode = wal; create table t(n); pragma wal_checkpoint(truncate);"
            + "insert into t values (6);";
        var journal = await EndAsync("-wal", $"pragma page_size = {pageSize}; {Statements}");
        var header = File.ReadAllBytes(Copy)[..32];
        Overwrite([.. header.Select(value => (byte)~value)]);
        File.SetLastWriteTimeUtc(journal.Location, DateTime.UtcNow);
        Assert.True(SqliteFiles.MayBe(Copy));

        Assert.Null(UnappliedJournal.ApplyAll(_root));

        Overwrite(header);
        Assert.Equal(6L, SumOfCopy());

        void Overwrite(byte[] start)
        {
            using var file = File.OpenWrite(Copy);
            file.Write(start);
        }
    }

    [Fact]
    public async Task JournalOfAFileThatHasChanged_Stays_UntilTheUserMovesIt()
    {
        var journal = await EndAsync("-wal", Wal);
        File.SetLastWriteTimeUtc(journal.Location, DateTime.UtcNow.AddMinutes(-1));

        Assert.Contains($"only in {journal.Location}: the file has been changed", UnappliedJournal.ApplyAll(Copy));
        Assert.NotNull(UnappliedJournal.ApplyAll(_root));
        Assert.Null(UnappliedJournal.ApplyAll(Live));

        File.Move(journal.Location, Path.Join(_root, "kept"));
        Assert.Null(UnappliedJournal.ApplyAll(Copy));
    }

    [Fact]
    public async Task Link_GetsNoJournal()
    {
        var journal = await EndAsync("-wal", Wal);
        File.Delete(Copy);
        File.CreateSymbolicLink(Copy, Live);
        File.SetLastWriteTimeUtc(journal.Location, DateTime.UtcNow);

        Assert.Contains("the file has been moved", UnappliedJournal.ApplyAll(_root));
    }

    [Fact]
    public async Task JournalOfAnotherProgram_IsNotReplaced()
    {
        var journal = await EndAsync("-wal", Wal);
        File.Copy(journal.Location, journal.Target);

        Assert.Contains("another program has left", UnappliedJournal.ApplyAll(Copy));

        Assert.Equal(3, Directory.GetFiles(_root, "*copy*").Length);
    }

    [Fact]
    public async Task AttemptThatWasCutOff_IsCompleted_ThoughItHasChangedTheFile()
    {
        var journal = await EndAsync("-wal", Wal);
        File.SetLastWriteTimeUtc(journal.Location, DateTime.UtcNow.AddMinutes(-1));
        File.Move(journal.Location, journal.Target);
        File.WriteAllText($"{journal.Target}.unapplied-begun", "");

        Assert.Null(UnappliedJournal.ApplyAll(Copy));

        Assert.Equal([Copy], Directory.GetFiles(_root, "*copy*"));
        Assert.Equal(6L, SumOfCopy());
    }

    [Fact]
    public void DatabaseThatIsOpen_IsLeftAlone()
    {
        using var live = Open(Live);
        Run(live, Wal);

        Assert.Throws<IOException>(() => SqliteFiles.Recover(Live));
        Assert.Equal(6L, Run(live, "select sum(n) from t"));
    }

    [Fact]
    public async Task OtherFiles_AreNeitherDatabasesNorJournals()
    {
        File.WriteAllText(Live, new string('x', 100));
        using var content = new MemoryStream(new byte[4096]);

        Assert.DoesNotContain([Live, Copy, _root, "/dev/zero"], SqliteFiles.MayBe);
        Assert.False(await SqliteFiles.WriteJournalAsync($"{Live}-journal", content, writtenAt: null, Stop));
        Assert.Equal([Live], Directory.GetFiles(_root));
    }

    // The copy and its journal are as a container leaves them that is killed after the statements.
    private async Task<UnappliedJournal> EndAsync(string suffix, string statements)
    {
        using var live = Open(Live);
        Run(live, statements);
        File.Copy(Live, Copy);
        var journal = new UnappliedJournal(Copy, Copy + suffix, "0123456789ab");
        await using var content = new FileStream(Live + suffix, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
        Assert.True(await SqliteFiles.WriteJournalAsync(journal.Location, content, DateTimeOffset.UtcNow, Stop));
        return journal;
    }

    private object? SumOfCopy()
    {
        using var copy = Open(Copy);
        return Run(copy, "select sum(n) from t");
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
