using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Sessions;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Compose.Shipping;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Deploying;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.Agent.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.CommandLine;

/// <summary>The client, the manager and the agent, with a directory as the volume of ./conf.</summary>
public sealed class ReseedTests : ComposeTest, INodeStreams
{
    private static readonly string Volume = MountShipper.NameOf("shop", "./conf");

    private bool _isNodeDown;

    public ReseedTests() => OtherServices.Add(new SeededVolumeService(World.Store, this, World.Time));

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task ChangedFiles_AreNamedByEveryUp_UntilItsCommandDeliversThem(bool isFromOldClient, bool wasRemoved)
    {
        await DeployAsync(isFromOldClient);
        Files.Write("volume/state", "by a task");
        Says("Nothing has changed.", await DoAsync(Up));
        Assert.DoesNotContain("./conf", LastError, StringComparison.Ordinal);
        if (wasRemoved)
        {
            await World.CommitAsync(new StoreTransaction().Remove(Stored("web")));
        }

        Files.Write("conf/a", "2");
        Files.Write("conf/new/c", "3");
        await DoAsync(Up);
        await DoAsync(Up);
        Says($"./conf has changes that its volume {Volume} lacks: a, new/c;", LastError);
        var remedy = RemedyIn(LastError);
        await RunAsync("", exitCode: 2, [.. remedy, "--dry-run"]);
        Assert.Equal("1", Read("a"));

        Says("Changed service shop_web", await DoAsync(remedy));

        Assert.Equal(["2", "3", "by a task"], [Read("a"), Read("new/c"), Read("state")]);
        Says("Nothing has changed.", await DoAsync(remedy));
        Says("Nothing has changed.", await DoAsync(Up));
        Assert.DoesNotContain("./conf", LastError, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ReseedThatLosesData_NeedsForce()
    {
        await DeployAsync();
        Files.Write("volume/a", "by a task");
        Files.Write("conf/a", "2");
        Directory.Delete($"{Files.Root}/conf/sub", recursive: true);
        Files.Write("conf/sub", "a file now");

        await FailsAsync("deletes sub/b and overwrites the volume's own changes to a", [.. Up, "--reseed", "conf/"]);
        Assert.Equal("by a task", Read("a"));
        await DoAsync(RemedyIn(LastError));

        Assert.Equal(["2", "a file now"], [Read("a"), Read("sub")]);
    }

    [Fact]
    public async Task ServiceThatIsRolledBackAfterAReseed_IsReplacedByTheNextUp()
    {
        await DeployAsync();
        var earlier = Stored("web").Spec;
        Files.Write("conf/a", "2");
        await DoAsync([.. Up, "--reseed", "conf"]);
        await World.CommitAsync(new StoreTransaction().Update(new Service(Stored("web")) { Spec = earlier }));

        Says("Changed service shop_web", await DoAsync(Up));
    }

    [Fact]
    public async Task WriteAfterThePlan_IsNeitherOverwrittenNorHiddenInSilence()
    {
        await DeployAsync();
        Files.Write("conf/a", "2");
        BeforeCall = method => Task.FromResult(method == "DeployStack" ? Files.Write("volume/a", "late") : "");

        await FailsAsync("without a loss of data", [.. Up, "--reseed", "conf"]);
        Assert.Equal("late", Read("a"));

        Files.Write("volume/a", "1");
        WriteProject(":ro");
        await DoAsync(Up);
        Says($"hides what the old tasks last wrote to volume {Volume}: a;", LastError);
    }

    [Fact]
    public async Task WriterBehindAProfile_KeepsTheReadersOnTheVolume()
    {
        await DeployAsync();
        Services("web: {image: x, volumes: ['./conf:/c:ro']}, tool: {image: x, profiles: [t], volumes: ['./conf:/c']}");

        await DoAsync(Up);

        Assert.Equal(Volume, TaskOf("web").Container.Mounts.Single().Source);
    }

    [Fact]
    public async Task MissingOrUnknownDirectory_IsNeverReseeded()
    {
        await DeployAsync();
        Directory.Delete($"{Files.Root}/conf", recursive: true);

        await DoAsync(Up);

        Assert.DoesNotContain("./conf", LastError, StringComparison.Ordinal);
        await FailsAsync("the directory does not exist", [.. Up, "--force-reseed", "./conf"]);
        await FailsAsync("these services have ./conf", [.. Up, "--reseed", "./other"]);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task ReadOnlyMount_DeliversTheFiles_AndAWritableOneGetsTheVolumeBack(bool isFromOldClient)
    {
        await DeployAsync(isFromOldClient);
        Files.Write("conf/a", "2");
        WriteProject(":ro");

        Says("shipped as a read-only copy", await DoAsync(Up));

        Assert.Empty(TaskOf("web").Container.Mounts);
        Says("Nothing has changed.", await DoAsync(Up));
        _isNodeDown = true;
        Says("Nothing has changed.", await DoAsync(Up));
        WriteProject("");
        await DoAsync(Up);
        Assert.Equal(Volume, TaskOf("web").Container.Mounts.Single().Source);
        Says("lacks: a;", LastError);
    }

    [Theory]
    [InlineData("uploads/photo")]
    [InlineData("sub/b")]
    public async Task ReadOnlyMount_NeverHidesWhatTasksWrote(string written)
    {
        await DeployAsync();
        Files.Write($"volume/{written}", "by a task");
        Files.Write("conf/a", "2");
        WriteProject(":ro");
        _isNodeDown = true;
        await FailsAsync("may have data that a read-only copy would hide", Up);
        _isNodeDown = false;

        await FailsAsync($"would hide what tasks wrote to volume {Volume}: {written};", Up);

        await DoAsync(RemedyIn(LastError));
        Assert.Equal(Volume, TaskOf("web").Container.Mounts.Single().Source);
        Assert.Equal(["2", "by a task"], [Read("a"), Read(written)]);
    }

    [Fact]
    public async Task SymbolicLinksInTheVolume_AreNotFollowed()
    {
        await DeployAsync();
        Directory.Move($"{Files.Root}/volume/sub", $"{Files.Root}/outside");
        File.Delete($"{Files.Root}/volume/a");
        File.CreateSymbolicLink($"{Files.Root}/volume/a", "../outside/b");
        File.CreateSymbolicLink($"{Files.Root}/volume/sub", "../outside");
        Files.Write("conf/a", "2");
        Files.Write("conf/sub/b", "2");

        await FailsAsync("sub is not a directory in the volume", [.. Up, "--force-reseed", "conf"]);

        Assert.Equal(["2", "1"], [Read("a"), Read("../outside/b")]);
        var request = new ReseedVolumeRequest { Paths = { "../outside/b" } };
        var writer = new SeededFileWriter(TaskUsers.Same);
        Says("invalid path", Assert.Throws<IOException>(() => writer.Write($"{Files.Root}/volume", request)).Message);
    }

    Task<NodeStream> INodeStreams.OpenAsync(string nodeId, string protocol, CancellationToken cancellationToken)
    {
        if (_isNodeDown)
        {
            throw new NodeStreamException("node n1 is not connected");
        }

        var (near, far) = DirectoryEngine.Pair();
        var server = new SeededVolumeServer(_ => Task.FromResult<string?>($"{Files.Root}/volume"), TaskUsers.Same);
        var handlers = new Dictionary<string, Func<NodeStream, CancellationToken, Task>>();
        _ = new StreamAcceptor(handlers, NullLogger.Instance).ServeAsync(far, nodeId, server.ServeAsync);
        return Task.FromResult(near);
    }

    private static string[] RemedyIn(string text) =>
        [.. text.Split("run \"swarmctl ")[1].Split('"')[0].Split(' '), "--no-wait"];

    private string Read(string path) => File.ReadAllText($"{Files.Root}/volume/{path}");

    private void WriteProject(string mode) =>
        Services($"web: {{image: x, restart: always, volumes: ['./conf:/c{mode}']}}");

    private async Task DeployAsync(bool isFromOldClient = false)
    {
        foreach (var path in (string[])["conf/a", "conf/sub/b", "volume/a", "volume/sub/b"])
        {
            Files.Write(path, "1");
        }

        WriteProject("");
        await DoAsync(Up);
        var node = World.Store.Current.Find<Node>("node1")!;
        var copy = new VolumeCopy { Id = VolumeCopy.IdOf(node.Id, Volume), NodeId = node.Id, Volume = Volume };
        var record = World.Store.Current.FindByName<Config>(MountRecord.NameOf("shop"))!.Clone();
        if (isFromOldClient)
        {
            Assert.True(record.Spec.Annotations.Labels.Remove($"seed:{Volume}"));
        }

        await World.CommitAsync(new StoreTransaction().Create(copy).Update(record));
    }
}
