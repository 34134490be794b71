using SwarmOrleans.Agent.Volumes;

namespace SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

/// <summary>The directory "data" is mounted at /srv/app.</summary>
public sealed class DataFileTests : IDisposable
{
    private readonly TestFiles _files = new();

    public void Dispose() => _files.Dispose();

    [Theory]
    [Covers("REL-30")]
    [InlineData("mysql/ibdata1", true)]
    [InlineData("uploads/photo.jpg", true)]
    [InlineData("catalog/app.db", true)]
    [InlineData("settings.json", true)]
    [InlineData("leveldb/000003.log", true)]
    [InlineData("ib_logfile0", true)]
    [InlineData("static/logo.png", false)]
    [InlineData("theme/site.css", false)]
    [InlineData("index.html", false)]
    [InlineData("logs/today", false)]
    [InlineData("error.log", false)]
    [InlineData("worker2.log.1", false)]
    [InlineData("postmaster.pid", false)]
    [InlineData("app.db-shm", false)]
    [InlineData("cache/page", false)]
    [InlineData("node_modules/left-pad/package.json", false)]
    public void File_ThatIsRewrittenOrDeleted_Counts_UnlessItIsStaticOrALogOrScratch(string name, bool isData)
    {
        var path = $"data/{name}";
        _files.Write(path);

        Assert.Equal(isData, Changes(() => _files.Write(path, "TEXT")));
        Assert.Equal(isData, Changes(() => File.Delete(_files[path])));
    }

    [Fact]
    public void File_ThatIsRenamedOrReplaced_Counts_AlsoWithItsFormerTime()
    {
        _files.Write("data/v1/table");
        var written = File.GetLastWriteTimeUtc(_files["data/v1/table"]);

        Assert.True(Changes(() => Directory.Move(_files["data/v1"], _files["data/v2"])));
        Assert.True(Changes(() => File.Move(_files["data/v2/table"], _files["data/table"])));
        Assert.True(Changes(() =>
        {
            _files.Write("data/next");
            File.SetLastWriteTimeUtc(_files["data/next"], written);
            File.Move(_files["data/next"], _files["data/table"], overwrite: true);
        }));
    }

    [Fact]
    public void NewFiles_Reads_AndNewPermissions_DoNotCount()
    {
        _files.Write("data/table");

        Assert.False(Changes(() => _files.Write("data/uploads/new.jpg")));
        Assert.False(Changes(() => File.ReadAllText(_files["data/table"])));
        Assert.False(Changes(() => File.SetAttributes(_files["data/table"], FileAttributes.ReadOnly)));
    }

    [Fact]
    public void WalOfSqlite_Counts_OnlyWithNewContent()
    {
        _files.Write("data/app.db");

        Assert.False(Changes(() => _files.Write("data/app.db-wal", "")));
        Assert.True(Changes(() => _files.Write("data/app.db-wal", "commit")));
        Assert.False(Changes(() => File.ReadAllText(_files["data/app.db-wal"])));
        Assert.True(Changes(() => File.AppendAllText(_files["data/app.db-wal"], "commit")));
    }

    [Fact]
    public void Link_Counts_ButNotWhatItPointsTo()
    {
        _files.Write("data/");
        _files.Write("outside/file");
        File.CreateSymbolicLink(_files["data/directory"], _files["outside"]);
        File.CreateSymbolicLink(_files["data/file"], _files["outside/file"]);

        Assert.False(Changes(() => _files.Write("outside/file", "other")));
        Assert.False(Changes(() => Directory.Delete(_files["outside"], recursive: true)));
        Assert.True(Changes(() => File.Delete(_files["data/file"])));
    }

    [Fact]
    public void BoundFile_CountsFromItsCreation_WithoutItsNeighbours()
    {
        Assert.False(Changes(() => _files.Write("data")));
        Assert.False(Changes(() => _files.Write("neighbour")));
        Assert.False(Changes(() => _files.Write("neighbour", "other")));
        Assert.True(Changes(() => _files.Write("data", "other")));
    }

    private bool Changes(Action container)
    {
        (string, string)[] roots = [("/srv/app", _files["data"])];
        var before = DataFiles.HashOf(roots);
        var start = _files.Tick();
        container();
        return Assert.NotNull(before) != Assert.NotNull(DataFiles.HashOf(roots, start));
    }
}
