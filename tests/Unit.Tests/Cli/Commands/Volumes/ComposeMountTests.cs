using System.Formats.Tar;
using System.IO.Compression;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Secrets;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ComposeMountTests : ComposeTest
{
    private const string Database = "db: {image: x, restart: always, volumes: ['./data:/data', 'v:/v']}, backup: {image: x, restart: always, volumes: ['v:/v']}, web: {image: x, restart: always}";

    private readonly TestVolumes _volumes = new();

    public ComposeMountTests() => OtherServices.Add(_volumes);

    [Fact]
    public async Task ProjectOnANode_IsBoundThere_EvenAfterItsRemoval()
    {
        Directories.Root = "";
        Services(Database, "volumes: {v: }");

        Says("Mount ./data at /data in shop_db: bound on node n1", await DoAsync(Up));

        Assert.True(TaskOf("db").Container.Mounts[0].BindOptions.Createmountpoint);
        Assert.Equal(["node.id==node1", "node.id==node1", ""], Constraints("db", "backup", "web"));
        await DoAsync("stack", "rm", "shop");
        Directories.Root = "/another-machine";
        await FailsAsync($"it is bound from {Files.Root} on node n1", Up);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task ServicesOfARemovedNode_ArePinnedToTheNodeWithTheirDirectory(bool hasData)
    {
        Directories.Root = "";
        Services(Database, "volumes: {v: }");
        await DoAsync(Up);
        await ReplaceNodeAsync();
        Directories.Others.Add(new DirectoryReport { NodeId = "on-the-same-machine", HasDirectory = true });
        if (hasData)
        {
            Files.Write("data/rows", "1");
        }

        Says("bound on node n2", await DoAsync(Up));

        Says("node node1 was removed; pinning the services of project shop that ran there to node n2", LastError);
        Assert.Equal(!hasData, LastError.Contains($"n2 has no data in {Files.Root}/data", StringComparison.Ordinal));
        Assert.Equal(["node.id==node2", "node.id==node2", ""], Constraints("db", "backup", "web"));
        await DoAsync(Up);
        Assert.DoesNotContain("was removed", LastError, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "node rejoined has; run up there")]
    [InlineData("timed out", "node rejoined may have it, but cannot be asked: timed out")]
    public async Task ServicesOfARemovedNode_DoNotStartEmpty_IfAnotherNodeMayHaveTheirData(string error, string message)
    {
        Directories.Root = "";
        Services(Database, "volumes: {v: }");
        await DoAsync(Up);
        await ReplaceNodeAsync();
        string[] paths = error.Length == 0 ? [$"{Files.Root}/data"] : [];
        Directories.Others.Add(new DirectoryReport { NodeId = "rejoined", Error = error, DataPaths = { paths } });

        await FailsAsync(message, Up);

        Assert.Equal(["node.id==node1"], Constraints("db"));
    }

    [Fact]
    public async Task ServicesOfARemovedNode_StayPinned_IfNoNodeHasTheirDirectory()
    {
        Directories.Root = "";
        Services(Database, "volumes: {v: }");
        await DoAsync(Up);
        await ReplaceNodeAsync();
        Directories.Root = "/another-machine";

        await FailsAsync("--relocate-mounts", Up);

        Assert.Equal(["node.id==node1"], Constraints("db"));
    }

    [Fact]
    public async Task ServicesThatShareAHostPath_FollowItsData_AfterTheirNodeWasRemoved()
    {
        Services("a: {image: x, volumes: ['/srv/shared:/s']}, b: {image: x, volumes: ['/srv/shared:/s']}");
        await DoAsync(Up);
        await ReplaceNodeAsync();
        await DoAsync(Up);
        Says("must run on node node1, which was removed", LastError);

        Files.Write("machine/srv/shared/rows", "1");
        Directories.Root = $"{Files.Root}/machine";
        await DoAsync(Up);

        Assert.Equal(["node.id==node2", "node.id==node2"], Constraints("a", "b"));
    }

    [Fact]
    public async Task WritableDirectory_StaysAVolumeWithItsFirstSeed_UntilRelocated()
    {
        Services(Database, "volumes: {v: }");
        Files.Write("data/rows", "1");
        await DoAsync(Up);
        Files.Write("data/rows", "2");
        Directories.Root = "";

        Says("Nothing has changed.", await DoAsync(Up));

        Assert.Equal(("shop_data-eb6285d7", "1"), (TaskOf("db").Container.Mounts[0].Source, await File.ReadAllTextAsync($"{Unpack("db")}/rows", TestContext.Current.CancellationToken)));
        Says("bound on node n1", await DoAsync([.. Up, "--relocate-mounts"]));
    }

    [Fact]
    public async Task ReadOnlyDirectory_IsShippedWithModesAndLinks()
    {
        Services("web: {image: x, restart: always, volumes: ['./site:/site:ro']}");
        var (script, large) = (Files.Write("site/bin/run", ""), Noise(1 << 20));
        File.SetUnixFileMode(script, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        File.CreateSymbolicLink($"{Files.Root}/site/link", "..");
        Files.Write("site/.large", large);
        await DoAsync(Up);

        var copy = Unpack("web");

        Assert.Equal((File.GetUnixFileMode(script), ".."), (File.GetUnixFileMode($"{copy}/bin/run"), new FileInfo($"{copy}/link").LinkTarget));
        Assert.Equal(large, await File.ReadAllTextAsync($"{copy}/.large", TestContext.Current.CancellationToken));
        File.SetLastWriteTimeUtc(script, DateTime.UnixEpoch);
        Says("Nothing has changed.", await DoAsync(Up));
        Files.Write("site/.large", "");
        Says("Changed service shop_web", await DoAsync(Up));
        Services("web: {image: x, restart: always, volumes: ['./site:/site']}");
        await FailsAsync("would become a volume", Up);
    }

    [Fact]
    public async Task OverlappingSources_ShareOneVolume()
    {
        Services("a: {image: x, volumes: ['./data/in/new:/in:ro']}, b: {image: x, volumes: ['./data:/data']}");

        await DoAsync(Up);

        var inner = TaskOf("a").Container.Mounts.Single();
        Assert.Equal((TaskOf("b").Container.Mounts[0].Source, "in/new", true), (inner.Source, inner.VolumeOptions.Subpath, inner.Readonly));
        Assert.True(Directory.Exists($"{Unpack("a")}/in/new"));
    }

    [Fact]
    public async Task LaterMountOfAParent_DoesNotReplaceAVolume_AndOneOfAChildIsNotSeeded()
    {
        const string db = "db: {image: x, restart: always, volumes: ['./data/db:/db']}";
        Services(db);
        await DoAsync(Up);

        Services($"{db}, backup: {{image: x, volumes: ['./data:/data']}}");
        await FailsAsync("it would become part of a new one for ./data;", Up);
        Services($"{db}, backup: {{image: x, volumes: ['./data/db/wal:/wal']}}");
        Says("the path must exist in the volume", await DoAsync(Up));
    }

    [Theory]
    [InlineData("./sql:/sql")]
    [InlineData("./sql:/sql:ro")]
    public async Task NewScriptInABoundDirectory_RunsTheMigrationAgain(string mount)
    {
        Directories.Root = "";
        Services($"migrate: {{image: x, volumes: ['{mount}']}}, app: {{image: x, restart: always, depends_on: {{migrate: {{condition: service_completed_successfully}}}}}}");
        File.SetLastWriteTimeUtc(Files.Write("sql/1.sql", ""), DateTime.UnixEpoch.AddDays(1));
        await DoAsync(Up);
        Says("Nothing has changed.", await DoAsync(Up));

        Files.Write("sql/2.sql", "");

        Says("Changed service shop_migrate", await DoAsync(Up));
    }

    [Theory]
    [InlineData("/var/run/docker.sock:/s:ro", "node.id==node1", "mounts docker.sock")]
    [InlineData("/srv/shared:/s", "", "bound on node n1")]
    public async Task ServicesThatNeedOneHost_StayTogether(string mount, string others, string reason)
    {
        Services($"a: {{image: x, volumes: ['{mount}']}}, b: {{image: x, volumes: ['{mount}']}}, c: {{image: x, volumes: ['/etc/localtime:/etc/localtime']}}");

        Says(reason, await DoAsync(Up));

        Assert.Equal(["node.id==node1", "node.id==node1", others], Constraints("a", "b", "c"));
        Assert.False(TaskOf("a").Container.SwarmSocket);
    }

    [Theory]
    [InlineData("'./app.db:/db'", "it is writable and not a text file")]
    [InlineData("'./a:/a:ro', './a/b:/b'", "would not show what is written to ./a/b")]
    [InlineData("{type: bind, source: ./none, target: /n}", "the source does not exist")]
    [InlineData("'./large:/l'", "at most 16 MiB")]
    [InlineData("'./noise:/n:ro'", "exceed 4 MiB compressed")]
    [InlineData("'./broken:/b'", "is a broken symbolic link")]
    [InlineData("'./data:/d'", "node n1 has other data")]
    [InlineData("'./data:/d:ro'", "node n1 has other data")]
    public Task SourceThatCannotBeShipped_IsRefused(string mounts, string reason)
    {
        Services($"a: {{image: x, volumes: [{mounts}]}}");
        Files.Write("app.db", "SQLite\0");
        Files.Write("noise", mounts.Contains("noise", StringComparison.Ordinal) ? Noise(5 << 20) : "");
        Files.Write($"node{Files.Root}/data/rows", "1");
        File.CreateSymbolicLink($"{Files.Root}/broken", "unmounted");
        Directories.Root = $"{Files.Root}/node";
        using (var large = File.OpenWrite(Files.Write("large/file", "")))
        {
            large.SetLength(1L << 30);
        }

        return FailsAsync(reason, Up);
    }

    [Fact]
    public async Task HostDirectoryThatOneNodeHas_KeepsItsServiceThere()
    {
        Services("a: {image: x, volumes: ['/srv/media:/m:ro']}, b: {image: x, volumes: ['/srv/new:/n']}");
        Files.Write("node/srv/media/film", "");
        Directories.Root = $"{Files.Root}/node";

        await DoAsync(Up);

        Assert.Equal(["node.id==node1", ""], Constraints("a", "b"));
    }

    [Fact]
    public async Task BindMountOfAStack_IsNotReplacedByAVolume()
    {
        await DoAsync("stack", "deploy", "-d", "-c", Services(Database, "volumes: {v: }"), "shop");
        await FailsAsync("the running service binds", Up);
    }

    [Theory]
    [InlineData("content/../../out")]
    [InlineData("content/link/out")]
    [InlineData("content/link")]
    public void ArchiveThatLeadsOutside_IsRejected(string name)
    {
        using var archive = new MemoryStream();
        using (var tar = new TarWriter(new GZipStream(archive, CompressionLevel.Fastest)))
        {
            tar.WriteEntry(new GnuTarEntry(TarEntryType.Directory, "content"));
            tar.WriteEntry(new GnuTarEntry(TarEntryType.SymbolicLink, "content/link") { LinkName = Files.Root });
            tar.WriteEntry(new GnuTarEntry(TarEntryType.Directory, name));
        }

        Says("invalid path", Assert.Throws<TaskException>(() => ShippedFiles.Extract(archive.ToArray(), $"{Files.Root}/copy", TaskUsers.Same)).Message);
    }

    private static string Noise(int length)
    {
        var bytes = new byte[length];
        new Random(1).NextBytes(bytes);
        return Convert.ToBase64String(bytes);
    }

    private IEnumerable<string> Constraints(params string[] keys) => keys.Select(k => string.Concat(TaskOf(k).Placement.Constraints));

    private string Unpack(string key)
    {
        ShippedFiles.Extract([.. TaskOf(key).Container.Secrets.SelectMany(s => World.Store.Current.Find<Secret>(s.SecretId)!.Spec.Data)], $"{Files.Root}/copy", TaskUsers.Same);
        return $"{Files.Root}/copy/{ShippedArchive.Root}";
    }

    private async Task ReplaceNodeAsync()
    {
        var removed = World.Store.Current.Find<Node>("node1")!;
        Directories.NodeId = "node2";
        var successor = new Node(removed) { Id = Directories.NodeId, Meta = null };
        successor.Description.Hostname = "n2";
        await World.CommitAsync(new StoreTransaction().Remove(removed).Create(successor));
    }
}
