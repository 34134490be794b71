using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Disks;
using SwarmOrleans.Silo.Images;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;
using SwarmOrleans.Tests.Unit.Control;

namespace SwarmOrleans.Tests.Unit.Images;

/// <summary><c>--store-images</c>, from the command line to one manager's disk.</summary>
public sealed class RegistryCopyTests : RegistryTest
{
    private readonly BlobDirectory _blobs;

    public RegistryCopyTests()
    {
        var disks = new DiskBudget(_ => new FileSystemUsage(1, 100L << 30, 100L << 30, 0, 0), World.Time);
        _blobs = new BlobDirectory(Path.Combine(Files.Root, "images"), disks);
        var replica = new BlobReplica(World.Store, _blobs, peers: null!, World.Time, NullLogger<BlobReplica>.Instance);
        var eviction = new ImageEviction(World.Store, replica, World.Time, NullLogger<ImageEviction>.Instance);
        var pushes = new ImagePushes(World.Store, replica, new(World.Store, World.Time), eviction, Stop);
        Copier = new(World.Store, pushes, replica.Leases, (image, login) => Registries!(image, login), World.Time)
        {
            Retries = new(TimeSpan.Zero, TimeSpan.Zero),
        };
    }

    private string[] Storing => [.. Deploy, "--store-images"];

    private List<StoredImage> Copies => [.. View.All<StoredImage>()];

    [Theory]
    [InlineData("always")]
    [InlineData("never")]
    public async Task Flag_CopiesTheNodesPlatforms_AndChangesNoService(string resolve)
    {
        await StartAsync();
        await AddNodeAsync("arm", "aarch64");
        await DoAsync([.. Deploy, "--resolve-image", resolve]);
        var before = Stored("db");
        await DoAsync([.. Storing, "--resolve-image", resolve, "--dry-run"]);
        Assert.Empty(Copies);

        await DoAsync([.. Storing, "--resolve-image", resolve]);
        await Registry.StopAsync();
        await DoAsync([.. Storing, "--resolve-image", resolve]);
        await DoAsync([.. Deploy, "--resolve-image", resolve]);
        await ExpireAsync();

        Assert.Equal(before, Stored("db"));
        Assert.Equal(["amd64", "arm64"], Copies.Select(copy => copy.Platform.Architecture).Order());
        Assert.All(Copies.SelectMany(copy => copy.Blobs), blob => Assert.True(_blobs.Has(blob)));
    }

    [Theory]
    [InlineData("always", 2)]
    [InlineData("never", 1)]
    public async Task FormerCopy_StaysWhileARollbackNamesIt(string resolve, int kept)
    {
        await StartAsync();
        await DoAsync([.. Storing, "--resolve-image", resolve]);
        Registry.Publish("1", amd64: 2);
        await DoAsync([.. Storing, "--resolve-image", resolve]);
        Assert.Equal(2, Copies.Count);

        await ExpireAsync();

        Assert.Equal(kept, Copies.Count);
    }

    [Theory]
    [InlineData("shop", true)]
    [InlineData("other", false)]
    public async Task Copy_ServesAndIsKeptBy_OnlyItsStack(string stack, bool isOwn)
    {
        await StartAsync();
        var spec = ControlWorld.Spec("db", s => s.Task.Container.Image = Image);
        spec.Annotations.Labels["com.docker.stack.namespace"] = stack;
        await Copier!.CopyAsync("shop", [spec], isDryRun: false, Stop);
        var copy = Assert.Single(Copies);
        var service = await World.Services.CreateAsync(spec, Stop);
        var task = ControlWorld.TaskOf(service, "task", TaskState.Preparing, nodeId: "amd");
        task.ServiceAnnotations = spec.Annotations;
        await World.CreateAsync(task);

        Assert.Equal(isOwn ? copy : null, RegistryCopies.AssignedTo(View, "amd", Image, task.Id));
        Assert.Null(RegistryCopies.AssignedTo(View, "amd", Image, "another"));
        Assert.Equal(isOwn, ImageUses.IsAssigned(View, "amd", copy.Id));
        Assert.False(ImageUses.IsAssigned(View, "node1", copy.Id));
        Assert.Equal(isOwn, new ImageUses(View).Includes(SwarmImage.EngineNameOf($"{copy.PullReference}")));
        await ExpireAsync();
        Assert.Equal(isOwn ? 1 : 0, Copies.Count);
    }

    [Fact]
    public async Task ImagesThatExceedTheQuotaTogether_ChangeNothing()
    {
        await StartAsync();
        var spec = new ClusterSpec { Annotations = new() { Name = "default" } };
        spec.ImageQuotaBytes = IndexRegistry.LayerSize * 3 / 2;
        await World.CreateAsync(new Cluster { Id = "cluster", Spec = spec });
        Registry.Publish("2", amd64: 2);
        Services(
            $"db: {{image: '{Image}', restart: always}}, web: {{image: '{Registry.Host}/web:2', restart: always}}");

        await FailsAsync("the image quota is exceeded", [.. Storing, "--dry-run"]);
        await FailsAsync("the image quota is exceeded", Storing);

        Assert.Equal(0, View.Count<Service>() + View.Count<Network>() + Copies.Count);
        Assert.Empty(_blobs.List().Concat(_blobs.ListUploads()));
    }

    [Theory]
    [InlineData(IndexRegistry.LayerSize)]
    [InlineData(10)]
    public async Task DamagedLayer_FailsTheDeployment(int size)
    {
        await StartAsync();
        Registry.Content[ImageManifest.DigestOf(Archives.Layer(1, IndexRegistry.LayerSize))] = new byte[size];

        await FailsAsync($"--store-images: cannot copy image {Image}", Storing);

        Assert.Equal(0, View.Count<Service>() + Copies.Count);
    }

    [Fact]
    public async Task BrokenDownload_IsTriedFiveTimes()
    {
        await StartAsync();
        var downloads = 0;
        Registry.BreaksLayer = () => ++downloads < 10;

        await FailsAsync("cannot copy image", Storing);
        Assert.Equal(5, downloads);
        await DoAsync(Storing);

        Assert.All(Assert.Single(Copies).Blobs, blob => Assert.True(_blobs.Has(blob)));
        Assert.All(Registry.UserAgents, agent => Assert.Matches(@"^SwarmOrleans/\d", agent));
    }

    [Fact]
    public async Task StockEngine_IsNamed()
    {
        await StartAsync();
        var engine = View.All<Node>().First().Clone();
        engine.Description.IsEngine = true;
        await World.CommitAsync(new StoreTransaction().Update(engine));

        await DoAsync(Storing);

        Says($"tasks on {engine.Description.Hostname} still need the registry", LastError);
    }

    private async Task ExpireAsync()
    {
        var loop = new ImageExpiryLoop(World.Store, World.Time, NullLogger<ImageExpiryLoop>.Instance);
        await loop.StepAsync(World.Store.Leadership.Term, Stop);
        var later = new ImageRetention(View, World.Time.GetUtcNow() + ImageRetention.Period);
        await new ImageCatalog(World.Store, World.Time).RemoveUnusedAsync(later.Expired(), Stop);
    }
}
