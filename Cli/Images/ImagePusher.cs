using System.Buffers;
using System.CommandLine;
using System.IO.Compression;
using System.Net;
using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Stacks;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using ImagesClient = SwarmOrleans.Contracts.Images.ImagesClient;

namespace SwarmOrleans.Cli.Images;

/// <summary>Sends an image to the managers: only the blobs, and the parts of blobs, that they lack.</summary>
internal sealed class ImagePusher(GlobalOptions globals, ParseResult result)
{
    // Each call has its own HTTP/2 flow-control window, so many keep a distant link busy.
    private const int ConcurrentParts = 32;
    private const int Attempts = 3;
    private const int BrotliQuality = 1;
    private const int BrotliWindow = 18;

    private readonly ImagesClient _client = new(globals.Connect(result));

    /// <summary>The platform to take from an image; null if the image must have only one.</summary>
    public ImagePlatform? Platform { get; init; } = ImagePlatform.OfEngine;

    /// <summary>The image is pushed for a deployment, and goes when none uses it any more.</summary>
    public bool Expires { get; init; }

    /// <summary>Pushes an image of the local engine.</summary>
    public async Task<PushImageResponse> PushLocalAsync(string image, string id, SwarmImage target, CancellationToken cancellationToken)
    {
        // The managers do not know an image's variant, so a platform is checked against the image itself.
        var isNamed = Platform is not null && Platform != ImagePlatform.OfEngine;
        var known = isNamed ? null : await FindPushedAsync(id, target, cancellationToken);
        if (known is not null
            && (await _client.PreparePushAsync(known, cancellationToken: cancellationToken)).Uploads.Count == 0)
        {
            return await CommitAsync(known, sent: 0, cancellationToken);
        }

        return await ReadLocalAsync(image, target, IsEnoughAsync, archive => PushAsync(archive, target, cancellationToken), cancellationToken);

        // After a restore, for one, the managers list layers that they do not have.
        async Task<bool> IsEnoughAsync(ImageArchive archive) =>
            (await _client.PreparePushAsync(Named(archive, target), cancellationToken: cancellationToken)).Uploads.All(upload => archive.Has(upload.Blob));
    }

    /// <summary>The reference that a push of a local image would give, if the managers already have that image.</summary>
    public async Task<SwarmImage?> FindAsync(string image, string id, SwarmImage target, CancellationToken cancellationToken)
    {
        var stored = await ListAsync(target, cancellationToken);
        var request = await FindPushedAsync(id, target, cancellationToken)
            ?? (stored.Count == 0 ? null : await ReadLocalAsync(image, target, _ => Task.FromResult(true), archive => Task.FromResult(Named(archive, target)), cancellationToken));
        return request?.Reference is { } reference && stored.Exists(i => i.Id == reference.Id) ? reference : null;
    }

    /// <summary>After a restore, for one, the managers list images whose layers they lack.</summary>
    public async Task<bool> IsCompleteAsync(StoredImage image, CancellationToken cancellationToken)
    {
        var request = await FindPushedAsync(image.Config.Digest, new(image.Name, null, null), cancellationToken);
        return request is not null
            && (await _client.PreparePushAsync(request, cancellationToken: cancellationToken)).Uploads.Count == 0;
    }

    /// <summary>Opens an archive for the duration of <paramref name="use"/>, and names it in errors.</summary>
    public async Task<T> ReadAsync<T>(
        string what, Func<Task<Stream>> open, string? image, Func<ImageArchive, Task<T>> use)
    {
        try
        {
            await using var stream = await open();
            return await use(new ImageArchive(stream, image, Platform));
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            throw new CommandException($"cannot read {what}: {e.Message}");
        }
    }

    /// <exception cref="InvalidDataException">A layer does not match its digest.</exception>
    public async Task<PushImageResponse> PushAsync(ImageArchive archive, SwarmImage target, CancellationToken cancellationToken)
    {
        var (request, progress) = (Named(archive, target), new PushProgress(globals, TimeProvider.System));
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var prepared = await _client.PreparePushAsync(request, cancellationToken: cancellationToken);
                foreach (var upload in prepared.Uploads)
                {
                    await UploadAsync(archive, upload, prepared.PartSize, progress, cancellationToken);
                }

                return await CommitAsync(request, progress.Sent, cancellationToken);
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.NotFound or StatusCode.DataLoss && attempt < Attempts)
            {
                // A clean-up has removed a blob meanwhile, or the resumed part of an upload was damaged.
            }
        }
    }

    private static PushImageRequest Named(ImageArchive archive, SwarmImage target) => new(archive.Request) { Name = target.Name, Tag = target.Tag ?? ImageReference.DefaultTag };

    // With the containerd image store, docker push is several times faster than docker save, and skips stored layers. It fails if the engine has another
    // loopback interface, as on Docker Desktop. The classic store would compress each layer anew.
    private async Task<T> ReadLocalAsync<T>(string image, SwarmImage target, Func<ImageArchive, Task<bool>> isEnough, Func<ImageArchive, Task<T>> use, CancellationToken cancellationToken)
    {
        if (await LocalDocker.HasContainerdStoreAsync(cancellationToken))
        {
            var stored = (await ListAsync(target, cancellationToken)).SelectMany(found => found.Layers).DistinctBy(layer => layer.Digest).ToDictionary(layer => layer.Digest);
            try
            {
                await using var receiver = new PushReceiver(stored);
                if (await LocalDocker.TryPushAsync(image, receiver.Reference, cancellationToken) is { } digest
                    && receiver.Open(digest, Platform) is var archive
                    && await isEnough(archive))
                {
                    return await use(archive);
                }
            }
            catch (Exception e) when (e is HttpListenerException or InvalidDataException or IOException)
            {
                // The export below reports a fault of the image itself.
            }
        }

        return await ReadAsync($"image {image}", () => LocalDocker.SaveAsync(image, cancellationToken), null, use);
    }

    public async Task<List<StoredImage>> ListAsync(SwarmImage target, CancellationToken cancellationToken) =>
        [.. (await _client.ListImagesAsync(new ListImagesRequest { Name = target.Name }, cancellationToken: cancellationToken)).Images.Select(status => status.Image)];

    // In the classic image store an id is the digest of the config, which pins the layers. That saves the export of an unchanged image.
    private async Task<PushImageRequest?> FindPushedAsync(string id, SwarmImage target, CancellationToken cancellationToken) =>
        (await ListAsync(target, cancellationToken)).Where(image => image.Config.Digest == id).MaxBy(image => image.PushedAt) is { } known
            ? new PushImageRequest { Name = target.Name, Tag = target.Tag ?? ImageReference.DefaultTag, Config = known.Config, Layers = { known.Layers }, Platform = known.Platform }
            : null;

    private async Task<PushImageResponse> CommitAsync(PushImageRequest request, long sent, CancellationToken cancellationToken)
    {
        request.Expires = Expires;
        var response = await _client.PushImageAsync(request, cancellationToken: cancellationToken);
        await globals.Error.WriteLineAsync($"Pushed {request.Name}:{request.Tag}: sent {Text.Size(sent)} of {Text.Size(request.Blobs.Sum(blob => blob.Size))}");
        StackReport.Warn(globals, response.Warnings);
        return response;
    }

    private async Task UploadAsync(ImageArchive archive, PreparePushResponse.Types.Upload upload, int partSize, PushProgress progress, CancellationToken cancellationToken)
    {
        var blob = upload.Blob;
        var parts = Enumerable.Range(0, upload.Written.Length).Where(part => upload.Written[part] == 0).ToList();
        progress.Begin(blob, blob.Size - parts.Sum(part => (long)LengthOf(part)));
        await Parallel.ForEachAsync(parts, new ParallelOptions { MaxDegreeOfParallelism = ConcurrentParts, CancellationToken = cancellationToken }, async (part, stop) =>
        {
            using var buffer = MemoryPool<byte>.Shared.Rent(2 * partSize);
            var data = buffer.Memory[..LengthOf(part)];
            archive.Read(blob, (long)part * partSize, data.Span);
            var (packed, length) = (buffer.Memory.Slice(partSize, data.Length * 9 / 10), 0);
            var isCompressed = blob.Compression == ImageBlob.Types.Compression.None && BrotliEncoder.TryCompress(data.Span, packed.Span, out length, BrotliQuality, BrotliWindow);
            var request = new WriteBlobRequest { Blob = blob, Part = part, IsCompressed = isCompressed, Data = UnsafeByteOperations.UnsafeWrap(isCompressed ? packed[..length] : data) };
            await _client.WriteBlobAsync(request, cancellationToken: stop);
            progress.Advance(blob, data.Length);
        });
        try
        {
            await _client.FinishBlobAsync(new FinishBlobRequest { Blob = blob }, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.DataLoss && parts.Count == upload.Written.Length)
        {
            throw new InvalidDataException($"it is corrupt: {e.Status.Detail}", e);
        }

        progress.End(blob);

        int LengthOf(int part) => (int)Math.Min(partSize, blob.Size - ((long)part * partSize));
    }
}
