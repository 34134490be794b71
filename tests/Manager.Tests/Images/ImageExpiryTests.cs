using Google.Protobuf;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Disks;
using SwarmOrleans.Silo.Images;
using SwarmOrleans.Store;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Images;

/// <summary>One manager, whose quota holds three images.</summary>
public sealed class ImageExpiryTests : IAsyncLifetime
{
    private const int Size = 1000;
    private const long DiskSize = 100L << 30;

    private readonly DirectoryInfo _root = Directory.CreateTempSubdirectory("expiry-");
    private readonly FakeTimeProvider _time = new(TimeProvider.System.GetUtcNow());
    private readonly TestStore _test = TestStore.Create();
    private readonly DiskBudget _disks;
    private readonly BlobDirectory _directory;
    private readonly ImageEviction _eviction;
    private readonly ImagePushes _pushes;
    private readonly ImageExpiryLoop _loop;
    private long _room = DiskSize;

    public ImageExpiryTests()
    {
        var store = _test.Store;
        _disks = new DiskBudget(_ => new FileSystemUsage(1, _room - BlobBytes, DiskSize, 0, 0), _time);
        _directory = new BlobDirectory(_root.FullName, _disks);
        var replica = new BlobReplica(store, _directory, peers: null!, _time, NullLogger<BlobReplica>.Instance);
        _eviction = new ImageEviction(store, replica, _time, NullLogger<ImageEviction>.Instance);
        _disks.Add(_eviction);
        _pushes = new ImagePushes(store, replica, new ImageCatalog(store, _time), _eviction, CancellationToken.None);
        _loop = new ImageExpiryLoop(store, _time, NullLogger<ImageExpiryLoop>.Instance);
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private StoreView View => _test.Store.Current;

    private string Names => string.Concat(View.All<StoredImage>().Select(image => image.Name).Order());

    private long BlobBytes => _directory.List().Sum(blob => blob.Size);

    public async ValueTask InitializeAsync()
    {
        var spec = new ClusterSpec { Annotations = new() { Name = "default" }, ImageQuotaBytes = 3 * Size };
        await _test.CreateAsync(new Cluster { Id = "cluster", Spec = spec });
    }

    public async ValueTask DisposeAsync()
    {
        await _test.DisposeAsync();
        _root.Delete(recursive: true);
    }

    [Fact]
    public async Task ImageOfADeployment_GoesAWeekAfterItsLastUse()
    {
        await DeployAsync("a");
        await PassAsync(TimeSpan.FromDays(100));
        await RemoveAsync("a");

        await PassAsync(TimeSpan.FromDays(6.9));
        Assert.Equal("a", Names);

        await PassAsync(TimeSpan.FromDays(0.2));
        Assert.Equal("", Names);
    }

    [Fact]
    public async Task ImageThatAUserHasPushed_Stays_WhetherBeforeOrAfterADeployment()
    {
        await PushAsync("a", expires: false);
        await DeployAsync("a");
        await DeployAsync("b");
        await PushAsync("b", expires: false);
        await RemoveAsync("a", "b");

        await PassAsync(TimeSpan.FromDays(365));

        Assert.Equal("ab", Names);
    }

    [Fact]
    public async Task PushAtTheQuota_RemovesTheLongestUnused_AndOneThatCannotFitRemovesNone()
    {
        await DeployAsync("a", "b", "c");
        await RemoveAsync("c", "b");
        Assert.Empty(ImageProblems.OfQuota(View, _time.GetUtcNow()));

        var error = await Assert.ThrowsAsync<UseCaseException>(() => PushAsync("x", size: 3 * Size));
        Assert.DoesNotContain("prune", error.Message, StringComparison.Ordinal);
        await PushAsync("d");

        Assert.Equal("abd", Names);
        Assert.Equal(3 * Size, BlobBytes);
    }

    [Fact]
    public async Task QuotaThatAConcurrentPushHasExceeded_IsRestored()
    {
        await DeployAsync("a", "b", "c");
        await RemoveAsync("b", "c");

        await new ImageCatalog(_test.Store, _time).RecordAsync(RequestFor("d", Archives.Layer(1, Size)), Stop);
        await PassAsync(TimeSpan.Zero);

        Assert.Equal("acd", Names);
    }

    [Fact]
    public async Task ImageThatIsPushedAgain_KeepsAnHourForItsDeployment()
    {
        await DeployAsync("a", "b", "c");
        await RemoveAsync("c");
        await PassAsync(TimeSpan.FromDays(6.99));
        await PushAsync("c");

        await PassAsync(TimeSpan.FromMinutes(59));
        await Assert.ThrowsAsync<UseCaseException>(() => PushAsync("d"));

        await PassAsync(TimeSpan.FromMinutes(1));
        await PushAsync("d");
        Assert.Equal("abd", Names);
    }

    [Fact]
    public async Task QuotaFullOfUsersImages_IsAProblem_ThatItsRemedyEnds()
    {
        await DeployAsync("a");
        await PushAsync("b", expires: false);
        await PushAsync("c", expires: false);

        var symptom = Assert.Single(ImageProblems.OfQuota(View, _time.GetUtcNow()));
        var error = await Assert.ThrowsAsync<UseCaseException>(() => PushAsync("d"));
        Assert.Equal(["swarmctl image prune --all"], symptom.Remedies.Last().Commands);
        Assert.Contains("swarmctl image prune --all", error.Message, StringComparison.Ordinal);

        await new ImageCatalog(_test.Store, _time).PruneAsync(all: true, Stop);
        await PushAsync("d");
        Assert.Empty(ImageProblems.OfQuota(View, _time.GetUtcNow()));
    }

    [Fact]
    public async Task UnusedImages_GiveWay_BeforeDiskPressure_AndToABackup()
    {
        await DeployAsync("a", "b", "c");
        await RemoveAsync("b", "c");
        _room = DiskLimits.RetentionBytes(DiskSize) + (2 * Size);

        await _eviction.RelieveDiskAsync(Stop);
        Assert.Equal("ac", Names);

        using var claim = await _disks.ClaimAsync(_root.FullName, DiskUse.Staging, Size, Stop);
        Assert.Equal("a", Names);
    }

    [Fact]
    public async Task Upload_CountsAgainstOtherOperations_UntilItsClientIsGone()
    {
        await _pushes.PrepareAsync(RequestFor("a", Archives.Layer(1, Size)), Stop);
        Assert.InRange(DiskSize - _disks.UnclaimedBytes(_root.FullName), Size, BlobDirectory.PartSize);

        _time.Advance(TimeSpan.FromMinutes(30));
        Assert.Equal(DiskSize, _disks.UnclaimedBytes(_root.FullName));
    }

    private static PushImageRequest RequestFor(string name, byte[] content) => new()
    {
        Name = name,
        Tag = "latest",
        Config = Archives.BlobOf(content),
        Platform = new Platform { Os = "linux", Architecture = "amd64" },
    };

    private async Task<string> PushAsync(string name, bool expires = true, int size = Size)
    {
        var content = Archives.Layer(name[0], size);
        var request = RequestFor(name, content);
        request.Expires = expires;
        await _pushes.PrepareAsync(request, Stop);
        await _pushes.WriteAsync(new() { Blob = request.Config, Data = ByteString.CopyFrom(content) }, Stop);
        await _pushes.FinishAsync(request.Config, Stop);
        return (await _pushes.CommitAsync(request, Stop)).Reference;
    }

    private async Task DeployAsync(params string[] names)
    {
        foreach (var name in names)
        {
            var task = new TaskSpec { Container = new ContainerSpec { Image = await PushAsync(name) } };
            var spec = new ServiceSpec { Annotations = new() { Name = name }, Task = task };
            await _test.CreateAsync(new Service { Id = name, Spec = spec });
            await PassAsync(TimeSpan.FromSeconds(1));
        }
    }

    private async Task RemoveAsync(params string[] names)
    {
        foreach (var name in names)
        {
            await _test.Store.CommitAsync(new StoreTransaction().Remove<Service>(name), Stop);
            await PassAsync(TimeSpan.FromSeconds(1));
        }
    }

    private Task PassAsync(TimeSpan time)
    {
        _time.Advance(time);
        return _loop.StepAsync(_test.Store.Leadership.Term, Stop);
    }
}
