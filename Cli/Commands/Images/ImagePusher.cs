using System.Buffers;
using System.CommandLine;
using System.IO.Compression;
using Google.Protobuf;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;
using ImagesClient = SwarmOrleans.Contracts.Images.ImagesClient;

namespace SwarmOrleans.Cli.Commands.Images;

/// <summary>Sends an image to the managers: only the blobs, and the parts of blobs, that they lack.</summary>
internal sealed class ImagePusher(GlobalOptions globals, ParseResult result)
{
    // Each call has its own HTTP/2 flow-control window, so many keep a distant link busy.
    private const int ConcurrentParts = 32;
    private const int Attempts = 3;
    private const int BrotliQuality = 1;
    private const int BrotliWindow = 18;

    private readonly ImagesClient _client = new(globals.Connect(result));
    private readonly PushProgress _progress = new(globals, TimeProvider.System);

    /// <summary>The platform to take from an image; null if the image must have only one.</summary>
    public ImagePlatform? Platform { get; init; } = ImagePlatform.OfEngine;

    /// <summary>The image is pushed for a deployment, and goes when none uses it any more.</summary>
    public bool Expires { get; init; }

    /// <summary>Pushes an image of the local engine.</summary>
    public async Task<PushImageResponse> PushLocalAsync(string image, string id, SwarmImage target, CancellationToken cancellationToken)
    {
        await using var engine = new EngineConnection();
        return await PushLocalAsync(engine, image, id, target, cancellationToken);
    }

    /// <summary>Reads only the layers that the swarm lacks. If that fails, it exports the whole image.</summary>
    public async Task<PushImageResponse> PushLocalAsync(
        EngineConnection engine, string image, string id, SwarmImage target, CancellationToken cancellationToken)
    {
        globals.Live.Set(target.Name, "pushing", RowState.Detail);
        try
        {
            var local = await engine.OpenImageAsync(id, Platform == ImagePlatform.OfEngine, cancellationToken);
            if (await TryPushKnownAsync(local.ConfigDigest, target, cancellationToken) is { } known)
            {
                return known;
            }

            await using var spool = ArchiveFiles.CreateSpool();
            var stored = await FindLayersAsync(local, target, cancellationToken);
            var archive = await new ImageParts(spool).FillAsync(local, stored, Platform, cancellationToken);
            return await PushAsync(archive, target, cancellationToken);
        }
        catch (Exception e) when (e is InvalidDataException or IOException or UnauthorizedAccessException)
        {
            // In the classic image store, an ID is the digest of the config.
            if (await TryPushKnownAsync(id, target, cancellationToken) is { } known)
            {
                return known;
            }

            await globals.Error.WriteLineAsync($"Exporting all of {target.Name} from the engine: {e.Message}");
            return await ExportAsync(image, all => PushAsync(all, target, cancellationToken), cancellationToken);
        }
    }

    /// <summary>The reference that a push of a local image would give, if the managers already have that image.</summary>
    public async Task<SwarmImage?> FindAsync(string image, string id, SwarmImage target, CancellationToken cancellationToken)
    {
        var known = await FindPushedAsync(id, target, cancellationToken);
        if (known is null && (await ListAsync(target, cancellationToken)).Count > 0)
        {
            var config = await ReadConfigDigestAsync(image, id, cancellationToken);
            known = await FindPushedAsync(config, target, cancellationToken);
        }

        return known?.Reference;
    }

    /// <summary>After a restore, for one, the managers list images whose layers they lack.</summary>
    public async Task<bool> IsCompleteAsync(StoredImage image, CancellationToken cancellationToken) =>
        (await FindMissingAsync(RequestOf(image, ImageReference.DefaultTag), cancellationToken)).Count == 0;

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
        _progress.Image = target.Name;
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var request = await ChooseAsync(archive, target, cancellationToken);
                var prepared = await _client.PreparePushAsync(request, cancellationToken: cancellationToken);
                foreach (var upload in prepared.Uploads)
                {
                    await UploadAsync(archive, upload, prepared.PartSize, cancellationToken);
                }

                return await CommitAsync(request, cancellationToken);
            }
            catch (RpcException e) when (e.StatusCode is StatusCode.NotFound or StatusCode.DataLoss && attempt < Attempts)
            {
                // A clean-up has removed a blob meanwhile, or the resumed part of an upload was damaged.
            }
        }
    }

    private static PushImageRequest Named(ImageArchive archive, SwarmImage target) => new(archive.Request) { Name = target.Name, Tag = target.Tag ?? ImageReference.DefaultTag };

    private static PushImageRequest RequestOf(StoredImage image, string tag) => new()
    {
        Name = image.Name,
        Tag = tag,
        Config = image.Config,
        Layers = { image.Layers },
        Platform = image.Platform,
    };

    private Task<T> ExportAsync<T>(
        string image, Func<ImageArchive, Task<T>> use, CancellationToken cancellationToken) =>
        ReadAsync($"image {image}", () => LocalDocker.SaveAsync(image, cancellationToken), null, use);

    private async Task<string> ReadConfigDigestAsync(string image, string id, CancellationToken cancellationToken)
    {
        try
        {
            await using var engine = new EngineConnection();
            return (await engine.OpenImageAsync(id, mayChoose: true, cancellationToken)).ConfigDigest;
        }
        catch (Exception e) when (e is InvalidDataException or IOException)
        {
            return await ExportAsync(image, all => Task.FromResult(all.Request.Config.Digest), cancellationToken);
        }
    }

    private async Task<PushImageResponse?> TryPushKnownAsync(
        string config, SwarmImage target, CancellationToken cancellationToken)
    {
        // The managers do not know an image's variant, so a platform is checked against the image itself.
        var isNamed = Platform is not null && Platform != ImagePlatform.OfEngine;
        var known = isNamed ? null : await FindPushedAsync(config, target, cancellationToken);
        if (known is null || (await FindMissingAsync(known, cancellationToken)).Count > 0)
        {
            return null;
        }

        try
        {
            return await CommitAsync(known, cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            return null;
        }
    }

    // The stored form of the same image keeps its digest, however this engine compresses the layers.
    private async Task<PushImageRequest> ChooseAsync(
        ImageArchive archive, SwarmImage target, CancellationToken cancellationToken)
    {
        var known = await FindPushedAsync(archive.Request.Config.Digest, target, cancellationToken);
        var isUsable = known is not null && (await FindMissingAsync(known, cancellationToken)).TrueForAll(archive.Has);
        return isUsable ? known! : Named(archive, target);
    }

    private async Task<List<ImageBlob>> FindMissingAsync(PushImageRequest request, CancellationToken cancellationToken)
    {
        var prepared = await _client.PreparePushAsync(request, cancellationToken: cancellationToken);
        return [.. prepared.Uploads.Select(upload => upload.Blob)];
    }

    private async Task<IReadOnlyDictionary<string, ImageBlob>> FindLayersAsync(
        IEngineImage image, SwarmImage target, CancellationToken cancellationToken)
    {
        var digests = image.Layers.SelectMany(layer => new[] { layer.Digest, layer.DiffId }).Distinct();
        var request = new ListLayersRequest { Name = target.Name, Digests = { digests } };
        return (await _client.ListLayersAsync(request, cancellationToken: cancellationToken)).Layers;
    }

    public async Task<List<StoredImage>> ListAsync(SwarmImage target, CancellationToken cancellationToken) =>
        [.. (await _client.ListImagesAsync(new ListImagesRequest { Name = target.Name }, cancellationToken: cancellationToken)).Images.Select(status => status.Image)];

    // A config pins the content of its layers.
    private async Task<PushImageRequest?> FindPushedAsync(
        string config, SwarmImage target, CancellationToken cancellationToken)
    {
        var tag = target.Tag ?? ImageReference.DefaultTag;
        var same = (await ListAsync(target, cancellationToken)).Where(image => image.Config.Digest == config);
        var known = same.MaxBy(image => (image.Tags.Contains(tag), image.PushedAt));
        return known is null ? null : RequestOf(known, tag);
    }

    private async Task<PushImageResponse> CommitAsync(PushImageRequest request, CancellationToken cancellationToken)
    {
        var sent = _progress.Sent;
        request.Expires = Expires;
        var response = await _client.PushImageAsync(request, cancellationToken: cancellationToken);
        globals.Live.Remove(request.Name);
        if (!globals.Live.IsOn || !Expires)
        {
            var size = ByteSize.Format(request.Blobs.Sum(blob => blob.Size));
            globals.Error.WriteLine($"Pushed {request.Name}:{request.Tag}: sent {ByteSize.Format(sent)} of {size}");
        }

        StackReport.Warn(globals, response.Warnings);
        return response;
    }

    private async Task UploadAsync(
        ImageArchive archive, PreparePushResponse.Types.Upload upload, int partSize, CancellationToken cancellationToken)
    {
        var blob = upload.Blob;
        var parts = Enumerable.Range(0, upload.Written.Length).Where(part => upload.Written[part] == 0).ToList();
        _progress.Begin(blob, blob.Size - parts.Sum(part => (long)LengthOf(part)));
        await Parallel.ForEachAsync(parts, new ParallelOptions { MaxDegreeOfParallelism = ConcurrentParts, CancellationToken = cancellationToken }, async (part, stop) =>
        {
            using var buffer = MemoryPool<byte>.Shared.Rent(2 * partSize);
            var data = buffer.Memory[..LengthOf(part)];
            archive.Read(blob, (long)part * partSize, data.Span);
            var (packed, length) = (buffer.Memory.Slice(partSize, data.Length * 9 / 10), 0);
            var isCompressed = blob.Compression == ImageBlob.Types.Compression.None && BrotliEncoder.TryCompress(data.Span, packed.Span, out length, BrotliQuality, BrotliWindow);
            var request = new WriteBlobRequest { Blob = blob, Part = part, IsCompressed = isCompressed, Data = UnsafeByteOperations.UnsafeWrap(isCompressed ? packed[..length] : data) };
            await _client.WriteBlobAsync(request, cancellationToken: stop);
            _progress.Advance(blob, data.Length);
        });
        try
        {
            await _client.FinishBlobAsync(new FinishBlobRequest { Blob = blob }, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.DataLoss && parts.Count == upload.Written.Length)
        {
            throw new InvalidDataException($"it is corrupt: {e.Status.Detail}", e);
        }

        _progress.End(blob);

        int LengthOf(int part) => (int)Math.Min(partSize, blob.Size - ((long)part * partSize));
    }
}
