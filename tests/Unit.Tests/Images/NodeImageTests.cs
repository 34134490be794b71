using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Agent.Images;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Images;

/// <summary>The loopback registry and the clean-up of an agent. Each image takes a tenth of the disk.</summary>
public sealed class NodeImageTests : IDisposable, IImageSource, IEngineImages
{
    private static readonly byte[] Content = Archives.Layer(1);

    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("pulled-");
    private readonly FakeTimeProvider _time = new();
    private readonly List<EngineImage> _engine = [];
    private readonly HashSet<string> _named = [], _withContainers = [];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string Left => string.Join(' ', _engine.Select(image => image.Id));

    private string ListFile => Path.Combine(_directory.FullName, "pulled-images");

    public void Dispose() => _directory.Delete(recursive: true);

    [Fact]
    public async Task Registry_ServesItsOneImage_OnlyWithThePassword()
    {
        var image = new StoredImage { Name = "shop/web", Config = Archives.BlobOf(Content) };
        image.Digest = ImageManifest.DigestOf(ImageManifest.Of(image.Config, []));
        await using var registry = await LoopbackRegistry.StartAsync(this, image, verifies: false, Stop);
        using var client = new HttpClient(new SocketsHttpHandler { UseProxy = false }) { BaseAddress = new Uri($"http://{registry.Address}/v2/shop/web/") };
        var (manifest, blob) = (new Uri($"manifests/{image.Digest}", UriKind.Relative), new Uri($"blobs/{image.Config.Digest}", UriKind.Relative));
        Assert.Equal(HttpStatusCode.Unauthorized, (await client.GetAsync(blob, Stop)).StatusCode);

        client.DefaultRequestHeaders.Authorization = new("Basic", Convert.ToBase64String(Encoding.ASCII.GetBytes($"swarm:{registry.Password}")));
        Assert.Equal(image.Digest, ImageManifest.DigestOf(await client.GetByteArrayAsync(manifest, Stop)));
        Assert.Equal(HttpStatusCode.NotFound, (await client.GetAsync(new Uri($"blobs/{image.Digest}", UriKind.Relative), Stop)).StatusCode);
        client.DefaultRequestHeaders.Range = new RangeHeaderValue(10, null);
        Assert.Equal(Content[10..], await client.GetByteArrayAsync(blob, Stop));
    }

    [Fact]
    public async Task Cleanup_RemovesTheLeastRecentlyUsed_UntilThereIsRoom_AlsoAfterARestart()
    {
        await PullAsync("a", "b", "c", "d", "e");
        var pulled = new PulledImages(ListFile, _time);
        _time.Advance(TimeSpan.FromSeconds(1));
        pulled.Touch(new PulledImage("a", "a:1"));

        await CleanAsync(pulled, threshold: 50);
        Assert.Equal("a b c d e", Left);

        await CleanAsync(pulled, threshold: 40);
        Assert.Equal("a d e", Left);
    }

    [Fact]
    public async Task Cleanup_KeepsWhatIsNamed_InUse_Retagged_OrNotOurs()
    {
        var pulled = await PullAsync("named", "digest", "used", "retagged", "moved", "free");
        (_engine[3], _engine[4]) = (new EngineImage("retagged", ["mine:1"], []), new EngineImage("moved", [], []));
        _engine.Add(new EngineImage("built", ["moved:1"], []));
        _named.UnionWith(["named:1", "digest@sha256", "moved:1"]);
        _withContainers.Add("used");

        await CleanAsync(pulled, threshold: 0);

        Assert.Equal("named digest used retagged built", Left);
    }

    Task<StoredImage> IImageSource.GetAsync(string imageId, CancellationToken cancellationToken) => throw new NotSupportedException();

    Task IImageSource.ReadAsync(ReadBlobRequest request, Func<ReadOnlyMemory<byte>, Task> write, CancellationToken cancellationToken) => write(Content.AsMemory((int)request.Offset));

    Task<IReadOnlyList<string>> IImageSource.FindUsedAsync(IEnumerable<string> references, CancellationToken cancellationToken) => Task.FromResult<IReadOnlyList<string>>([.. references.Intersect(_named)]);

    Task<double> IEngineImages.MeasureDiskAsync(CancellationToken cancellationToken) => Task.FromResult(10.0 * _engine.Count);

    Task<EngineImage?> IEngineImages.InspectAsync(string image, CancellationToken cancellationToken) => Task.FromResult(Find(image));

    Task<bool> IEngineImages.RemoveAsync(string image, CancellationToken cancellationToken) => Task.FromResult(Find(image) is { } found && !_withContainers.Contains(found.Id) && _engine.Remove(found));

    private EngineImage? Find(string name) => _engine.Find(image => image.Id == name || image.Tags.Contains(name));

    private async Task<PulledImages> PullAsync(params string[] ids)
    {
        var pulled = new PulledImages(ListFile, _time);
        foreach (var id in ids)
        {
            _engine.Add(new EngineImage(id, [$"{id}:1"], [$"{id}@sha256"]));
            _time.Advance(TimeSpan.FromSeconds(1));
            await pulled.AddAsync(new PulledImage(id, $"{id}:1"));
        }

        return pulled;
    }

    private async Task CleanAsync(PulledImages pulled, int threshold)
    {
        _time.Advance(TimeSpan.FromMinutes(2));
        await using var cleanup = new ImageCleanup(this, pulled, this, threshold, _time, NullLogger.Instance);
        await cleanup.StepAsync(Stop);
    }
}
