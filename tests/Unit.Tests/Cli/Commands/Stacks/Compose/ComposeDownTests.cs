using SwarmOrleans.Cli.CommandTree;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.CommandLine;

public sealed class ComposeDownTests : ComposeTest
{
    private const string Database = "db: {image: x, restart: always, volumes: ['data:/data']}";

    private static readonly (string, string) Ours = (StackNames.StackLabel, "shop");
    private static readonly (string, string) OfCompose = ("com.docker.compose.project", "shop");

    private readonly TestVolumes _volumes = new();

    public ComposeDownTests()
    {
        OtherServices.Add(_volumes);
        BeforeCall = FinishRemovalsAsync;
    }

    private string[] Down => [.. Compose, "down", "-v"];

    private string[] DownByName => ["compose", "--project-directory", "/", "-p", "shop", "down", "-v"];

    private Config? Record => World.Store.Current.FindByName<Config>("shop_bind-mounts");

    [Fact]
    public async Task OnlyCopiesThatTheProjectCreatedOrUsed_AreRemoved_EvenAfterAnEarlierDown()
    {
        Services(Database, "volumes: {data: }");
        _volumes.Add("shop_data", "moved-away", null, Ours);
        _volumes.Add("shop_data", "adopted", "shop_db.1", OfCompose);
        _volumes.Add("shop_data", "restored", "shop_db.2");
        _volumes.Add("shop_data", "foreign", null, OfCompose);
        _volumes.Add("shop_data", "of-another-service", "shop_db_v2.1");
        _volumes.Add("unrelated", "foreign");

        var output = await DoAsync(Down);

        Assert.Equal("shop_data@foreign shop_data@of-another-service unrelated@foreign", _volumes.Left);
        Says("Removed volume shop_data on adopted", output);
        Says("Kept volume shop_data on foreign: there is no record", output);
        Says("\"swarmctl volume rm shop_data --node foreign\"", output);
        Assert.DoesNotContain("unrelated", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task RemovalOfALocalVolumeWithoutItsNode_NamesTheNodes_AndRemovesNothing()
    {
        _volumes.Add("shop_data", "a");

        var error = await RunAsync("", SwarmctlCommand.Failure, ["volume", "rm", "shop_data"]);

        Says("volume shop_data is a local volume; to delete its data, add --node a", error);
        Assert.Equal("shop_data@a", _volumes.Left);
    }

    [Theory]
    [InlineData(StackNames.StackLabel, "stack blog")]
    [InlineData("com.docker.compose.project", "the Docker Compose project blog")]
    public async Task SharedVolumeThatAnotherProjectCreated_IsKept(string label, string owner)
    {
        Services(Database, "volumes: {data: {name: shared}}");
        _volumes.Add("shared", "a", "shop_db.1", (label, "blog"));

        Says($"Kept volume shared on a: it belongs to {owner}", await DoAsync(Down));

        Assert.Equal("shared@a", _volumes.Left);
    }

    [Theory]
    [InlineData("shop_data@a")]
    [InlineData("", "--remove-orphans")]
    public async Task VolumeOfAServiceFromAnotherFile_IsKept_UnlessOrphansAreMeant(string left, params string[] flags)
    {
        Services(Database, "volumes: {data: }");
        await DoAsync(Up);
        Services("reader: {image: x, volumes: ['data:/data:ro']}", "volumes: {data: }");
        _volumes.Add("shop_data", "a", "shop_db.1", Ours);

        await DoAsync([.. Down, .. flags]);

        Assert.Equal(left, _volumes.Left);
    }

    [Fact]
    public async Task NamedServiceOfAProfile_LosesItsVolume()
    {
        Services("db: {image: x, profiles: [debug], volumes: ['data:/data']}", "volumes: {data: }");
        _volumes.Add("shop_data", "a", "shop_db.1", Ours);

        Says("Removed volume shop_data on a", await DoAsync([.. Down, "db"]));
    }

    [Fact]
    public async Task PerSlotVolumes_AreRemoved_AlsoThoseOfFormerSlots()
    {
        Services(Database, "volumes: {data: {name: '{{.Service.Name}}-{{.Task.Slot}}'}}");
        _volumes.Add("shop_db-1", "a", "shop_db.1", Ours);
        _volumes.Add("shop_db-12", "b", null, Ours);
        _volumes.Add("shop_db-3", "b");
        _volumes.Add("shop_db-old", "b", null, Ours);

        Says("Kept volume shop_db-old on b: no enabled service", await DoAsync(Down));

        Assert.Equal("shop_db-3@b shop_db-old@b", _volumes.Left);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task VolumeThatHasBecomeExternal_IsKept(bool byName)
    {
        Services(Database, "volumes: {data: {name: shop_data, external: true}}");
        _volumes.Add("shop_data", "a", "shop_db.1", Ours);
        await DoAsync(Up);

        Says("Kept volume shop_data on a: it is external", await DoAsync(byName ? DownByName : Down));

        Assert.Equal("shop_data@a", _volumes.Left);
    }

    [Fact]
    public async Task WithoutAFile_LabelsAndTheDeployedServicesDecide()
    {
        Services(Database, "volumes: {data: }");
        await DoAsync(Up);
        _volumes.Add("shop_data", "a", "shop_db.1", OfCompose);
        _volumes.Add("former", "a", null, Ours);
        _volumes.Add("shop_data", "b", null, OfCompose);
        _volumes.Add("shop_v2_data", "a", "shop_v2_db.1", (StackNames.StackLabel, "shop_v2"));

        await DoAsync(DownByName);

        Assert.Equal("shop_data@b shop_v2_data@a", _volumes.Left);
    }

    [Fact]
    public async Task AdoptedVolumeOfAGlobalService_IsRemovedWhereItsTaskRan()
    {
        Services(
            "db: {image: x, restart: always, volumes: ['data:/data'], deploy: {mode: global}}", "volumes: {data: }");
        await DoAsync(Up);
        var task = new SwarmTask { Id = "task", ServiceId = Stored("db").Id, NodeId = "node1", Spec = TaskOf("db") };
        task.Status = new() { State = TaskState.Running };
        await World.Store.CommitAsync(new StoreTransaction().Create(task), TestContext.Current.CancellationToken);
        _volumes.Add("shop_data", "node1", null, OfCompose);
        _volumes.Add("shop_data", "b", null, OfCompose);

        await DoAsync(Down);

        Assert.Equal("shop_data@b", _volumes.Left);
    }

    [Theory]
    [InlineData(false, true)]
    [InlineData(true, true)]
    [InlineData(true, false)]
    public async Task VolumeOfADirectory_IsKeptWithTheRecord_UntilItIsDeletedByHand(bool byName, bool hasLabels)
    {
        Services("db: {image: x, restart: always, volumes: ['./library:/library', 'data:/data']}", "volumes: {data: }");
        await DoAsync(Up);
        var mount = TaskOf("db").Container.Mounts[0];
        var library = _volumes.Add(mount.Source, "a", "shop_db.1");
        library.Labels.Add(hasLabels ? mount.VolumeOptions.Labels : []);
        _volumes.Add("shop_data", "a", "shop_db.1", Ours);

        var output = await DoAsync(byName ? DownByName : Down);

        Says($"it has the data of ./library; to delete it, run \"swarmctl volume rm {mount.Source} --node a\"", output);
        Assert.Equal($"{mount.Source}@a", _volumes.Left);
        Assert.NotNull(Record);
        await _volumes.RemoveLocalVolume(new LocalVolumeRequest { Volume = mount.Source, NodeId = "a" }, null!);
        Says("Removed config shop_bind-mounts", await DoAsync(Down));
        Assert.Null(Record);
    }

    [Fact]
    public async Task CopyOnANodeThatIsDown_OrInUse_FailsTheCommand_AndTheRestIsRemoved()
    {
        Services(Database, "volumes: {data: }");
        _volumes.Add("shop_data", "a", null, Ours).Users.Add("backup");
        _volumes.Add("shop_data", "b", "shop_db.1", Ours);
        _volumes.Add("shop_data", "c", null, Ours);
        _volumes.Add("shop_v2_data", "b");
        _volumes.DownNode = "b";

        var error = await RunAsync("", SwarmctlCommand.Failure, Down);

        Says("node b is not READY", error);
        Assert.EndsWith("cannot remove volume shop_data on a, volume shop_data on b", error, StringComparison.Ordinal);
        Says("Kept volume shop_data on a: it is in use by backup", LastOutput);
        Assert.Equal("shop_data@a shop_data@b shop_v2_data@b", _volumes.Left);
    }

    [Fact]
    public async Task NfsVolume_IsShownAsKept()
    {
        Services(Database, "volumes: {data: {driver_opts: {type: nfs, o: addr=10.0.0.1, device: ':/export'}}}");
        await DoAsync(Up);

        Says("Kept volume shop_data: it is not on a node's disk", await DoAsync(Down));
    }

    // No reconciler runs here.
    private async Task FinishRemovalsAsync(string method)
    {
        foreach (var service in World.Store.Current.All<Service>().Where(s => s.PendingDelete))
        {
            await World.Store.CommitAsync(
                new StoreTransaction().Remove(service), TestContext.Current.CancellationToken);
        }
    }
}
