using System.Net;
using System.Text.Json;
using SwarmOrleans.Cli.Images;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Unit.Images;

public sealed class PushReceiverTests : IAsyncDisposable
{
    private static readonly byte[][] Layers = [Archives.Layer(1), Archives.Layer(2, 300_000)];
    private static readonly byte[] Config = Archives.Config(Layers, "amd64");

    private readonly PushReceiver _receiver = new(new Dictionary<string, ImageBlob> { [ImageManifest.DigestOf(Layers[0])] = Archives.BlobOf(Layers[0]) });
    private readonly HttpClient _engine = new(new SocketsHttpHandler { UseProxy = false });

    [Fact]
    public async Task Push_GivesTheImageOfTheArchive_WithoutItsStoredLayer()
    {
        var found = new List<HttpStatusCode>();
        foreach (var blob in (byte[][])[.. Layers, Config])
        {
            found.Add(await SendAsync(HttpMethod.Head, $"blobs/{ImageManifest.DigestOf(blob)}", []));
        }

        await UploadAsync(Layers[1], Layers[1]);
        await UploadAsync(Config, Config);
        var image = _receiver.Open(await PutManifestAsync());

        Assert.Equal([HttpStatusCode.OK, HttpStatusCode.NotFound, HttpStatusCode.NotFound], found);
        Assert.Equal(new ImageArchive(new MemoryStream(Archives.Oci("app:1", Layers)), null).Request, image.Request);
        Assert.Equal([false, true], image.Request.Layers.Select(image.Has));
        var content = new byte[Layers[1].Length];
        image.Read(image.Request.Layers[1], 0, content);
        Assert.Equal(Layers[1], content);
    }

    [Fact]
    public async Task AnotherConfigUnderTheSameDigest_IsRefused()
    {
        await UploadAsync(Config, Archives.Config(Layers, "arm64"));
        await UploadAsync(Layers[1], Layers[1]);
        var digest = await PutManifestAsync();

        Assert.Contains("does not match its digest", Assert.Throws<InvalidDataException>(() => _receiver.Open(digest)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task ReceivedBlob_IsNotServed()
    {
        await UploadAsync(Config, Config);

        Assert.Equal(HttpStatusCode.NotFound, await SendAsync(HttpMethod.Get, $"blobs/{ImageManifest.DigestOf(Config)}", []));
    }

    public async ValueTask DisposeAsync()
    {
        _engine.Dispose();
        await _receiver.DisposeAsync();
    }

    private async Task UploadAsync(byte[] claimed, byte[] content) =>
        Assert.Equal(HttpStatusCode.Created, await SendAsync(HttpMethod.Put, $"blobs/uploads/blob?digest={ImageManifest.DigestOf(claimed)}", content));

    private async Task<string> PutManifestAsync()
    {
        var manifest = JsonSerializer.SerializeToUtf8Bytes(new { config = Archives.Descriptor(Config), layers = Layers.Select(layer => Archives.Descriptor(layer)) });
        Assert.Equal(HttpStatusCode.Created, await SendAsync(HttpMethod.Put, "manifests/latest", manifest));
        return ImageManifest.DigestOf(manifest);
    }

    private async Task<HttpStatusCode> SendAsync(HttpMethod method, string path, byte[] content)
    {
        using var request = new HttpRequestMessage(method, $"http://{_receiver.Reference.Replace("/", "/v2/", StringComparison.Ordinal)}/{path}") { Content = new ByteArrayContent(content) };
        using var response = await _engine.SendAsync(request, TestContext.Current.CancellationToken);
        return response.StatusCode;
    }
}
