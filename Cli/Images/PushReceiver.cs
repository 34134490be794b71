using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Images;

/// <summary>
/// A write-only registry on loopback that collects one <c>docker push</c> as an OCI layout in temporary files. Every local user can connect, so nothing counts
/// that is not reached by digest from the manifest that the engine reports.
/// </summary>
internal sealed class PushReceiver : IArchiveContent, IAsyncDisposable
{
    private const string Repository = "swarmctl-push", Root = $"/v2/{Repository}/", Uploads = $"{Root}blobs/uploads/";
    private const int MaxFiles = 2000, MaxManifestBytes = 4 << 20, Workers = 8;

    private readonly ConcurrentDictionary<string, Stream> _files = new(StringComparer.Ordinal);
    private readonly HttpListener _listener = new();
    private readonly CancellationTokenSource _closing = new();
    private readonly IReadOnlyDictionary<string, ImageBlob> _stored;
    private readonly Task _serving;

    /// <param name="stored">By digest, the layers that the engine need not send.</param>
    /// <exception cref="HttpListenerException">This user may not listen.</exception>
    public PushReceiver(IReadOnlyDictionary<string, ImageBlob> stored)
    {
        var address = FreeAddress();
        (_stored, Reference) = (stored, $"{address}/{Repository}");
        _listener.Prefixes.Add($"http://{address}/");
        _listener.Start();
        _serving = Task.WhenAll(Enumerable.Range(0, Workers).Select(_ => ServeAsync()));
    }

    /// <summary>The name to push to.</summary>
    public string Reference { get; }

    /// <summary>The pushed image.</summary>
    /// <param name="digest">Of its manifest or index.</param>
    /// <param name="platform">Selects one of its platforms.</param>
    /// <exception cref="InvalidDataException">It is incomplete.</exception>
    public ImageArchive Open(string digest, ImagePlatform? platform = null)
    {
        _files["index.json"] = new MemoryStream(Encoding.UTF8.GetBytes($$"""{"manifests":[{"digest":"{{digest}}"}]}"""));
        return new ImageArchive(this, name: null, _stored, platform);
    }

    public TarFile? Find(string name) => _files.TryGetValue(name, out var file) && file.Length > 0 ? new TarFile(name, 0, file.Length) : null;

    public void Read(TarFile file, long position, Span<byte> buffer) => ArchiveFiles.ReadAt(_files[file.Name], position, buffer);

    public async ValueTask DisposeAsync()
    {
        await _closing.CancelAsync();
        _listener.Close();
        await _serving;
        _files.Values.ToList().ForEach(file => file.Dispose());
        _closing.Dispose();
    }

    private static string FreeAddress()
    {
        using var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return $"{socket.LocalEndPoint}";
    }

    private static string PathOf(string digest) => $"blobs/{digest.Replace(':', '/')}";

    private async Task ServeAsync()
    {
        while (!_closing.IsCancellationRequested)
        {
            HttpListenerContext? context = null;
            try
            {
                context = await _listener.GetContextAsync().WaitAsync(_closing.Token);
                context.Response.StatusCode = (int)await AnswerAsync(context.Request, context.Response).WaitAsync(_closing.Token);
                context.Response.Close();
            }
            catch (Exception e) when (e is HttpListenerException or IOException or UnauthorizedAccessException or InvalidOperationException or OperationCanceledException)
            {
                // The push fails, and the caller exports the image instead.
                context?.Response.Abort();
            }
        }
    }

    private async Task<HttpStatusCode> AnswerAsync(HttpListenerRequest request, HttpListenerResponse response)
    {
        var path = request.Url!.AbsolutePath;
        response.ContentLength64 = 0;
        switch (request.HttpMethod)
        {
            case "HEAD" when _stored.ContainsKey(path.Replace($"{Root}blobs/", "", StringComparison.Ordinal)):
            case "GET" when path == "/v2/":
                return HttpStatusCode.OK;
            case "POST" when path == Uploads:
                response.RedirectLocation = $"{Uploads}blob";
                return HttpStatusCode.Accepted;
            case "PUT" when _files.Count < MaxFiles && path == $"{Uploads}blob" && request.QueryString["digest"] is { } digest && ImageManifest.IsDigest(digest):
                return await KeepAsync(digest, await ArchiveFiles.SpoolAsync(request.InputStream, _closing.Token), response);
            case "PUT" when _files.Count < MaxFiles && path.StartsWith($"{Root}manifests/", StringComparison.Ordinal) && request.ContentLength64 is > 0 and <= MaxManifestBytes:
                var manifest = new byte[request.ContentLength64];
                await request.InputStream.ReadExactlyAsync(manifest, _closing.Token);
                return await KeepAsync(ImageManifest.DigestOf(manifest), new MemoryStream(manifest), response);
            default:
                return HttpStatusCode.NotFound;
        }
    }

    private async Task<HttpStatusCode> KeepAsync(string digest, Stream content, HttpListenerResponse response)
    {
        if (!_files.TryAdd(PathOf(digest), content))
        {
            await content.DisposeAsync();
        }

        response.Headers["Docker-Content-Digest"] = digest;
        return HttpStatusCode.Created;
    }
}
