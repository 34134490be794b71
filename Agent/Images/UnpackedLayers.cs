using System.Buffers;
using System.Globalization;
using System.IO.Compression;
using System.Security.Cryptography;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Images;

/// <summary>Serves the zstd layers of one pull as plain tar files, for an engine that cannot read zstd.</summary>
internal sealed class UnpackedLayers(IBlobSource source) : IBlobSource
{
    private const int FirstEngineWithZstd = 23;
    private const int MaxWindowLog2 = 27;
    private const int BufferSize = 128 << 10;
    private const long MaxLayerSize = 256L << 30;

    // The stored layers, by the digests of their content.
    private readonly Dictionary<string, ImageBlob> _packed = [];

    public static bool IsPacked(ImageBlob layer) => layer.Compression == ImageBlob.Types.Compression.Zstd;

    public static bool AreNeededBy(string engineVersion) =>
        int.TryParse(engineVersion.Split('.')[0], CultureInfo.InvariantCulture, out var major)
        && major < FirstEngineWithZstd;

    /// <summary>The image to serve. Its config, and so its ID in the engine, stays the same.</summary>
    /// <exception cref="TaskException">A layer cannot be read.</exception>
    public async Task<StoredImage> DescribeAsync(StoredImage image, CancellationToken cancellationToken)
    {
        var served = image.Clone();
        foreach (var layer in served.Layers.Where(IsPacked))
        {
            // A manifest needs the size and digest first. Reading twice takes no disk space.
            var request = new ReadBlobRequest { ImageId = image.Id, Blob = layer.Clone(), Verify = true };
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            layer.Size = await UnpackAsync(request, HashAsync, cancellationToken);
            layer.Digest = ImageManifest.DigestFrom(hash.GetHashAndReset());
            layer.Compression = ImageBlob.Types.Compression.None;
            _packed[layer.Digest] = request.Blob;

            Task HashAsync(ReadOnlyMemory<byte> data)
            {
                hash.AppendData(data.Span);
                return Task.CompletedTask;
            }
        }

        served.Digest = ImageManifest.DigestOf(ImageManifest.Of(served.Config, served.Layers));
        return served;
    }

    public Task ReadAsync(
        ReadBlobRequest request, Func<ReadOnlyMemory<byte>, Task> write, CancellationToken cancellationToken) =>
        _packed.TryGetValue(request.Blob.Digest, out var packed)
            ? UnpackAsync(new ReadBlobRequest(request) { Blob = packed }, write, cancellationToken)
            : source.ReadAsync(request, write, cancellationToken);

    // The request's offset and the returned size count unpacked bytes.
    private async Task<long> UnpackAsync(
        ReadBlobRequest request, Func<ReadOnlyMemory<byte>, Task> write, CancellationToken cancellationToken)
    {
        using var decoder = new ZstandardDecoder(MaxWindowLog2);
        var buffer = new byte[BufferSize];
        var size = 0L;
        await source.ReadAsync(new ReadBlobRequest(request) { Offset = 0 }, DecodeAsync, cancellationToken);
        return size;

        async Task DecodeAsync(ReadOnlyMemory<byte> input)
        {
            var length = 0;
            while (!input.IsEmpty || length == buffer.Length)
            {
                var status = Decode(decoder, input.Span, buffer, out var consumed, out length);
                if (status == OperationStatus.InvalidData || size > MaxLayerSize)
                {
                    var name = ImageManifest.Abbreviate(request.Blob.Digest);
                    throw new TaskException($"cannot unpack layer {name}: it must be valid zstd, "
                        + $"with a window of at most 128 MiB and at most {MaxLayerSize >> 30} GiB of content");
                }

                var skipped = (int)Math.Clamp(request.Offset - size, 0, length);
                await write(buffer.AsMemory(skipped..length));
                input = input[consumed..];
                size += length;
            }
        }
    }

    // A layer can have several frames, and the decoder stops at the end of each.
    private static OperationStatus Decode(
        ZstandardDecoder decoder, ReadOnlySpan<byte> input, Span<byte> output, out int consumed, out int written)
    {
        try
        {
            var status = decoder.Decompress(input, output, out consumed, out written);
            if (status == OperationStatus.Done)
            {
                decoder.Reset();
            }

            return status;
        }
        catch (IOException)
        {
            // The frame's window is too large.
            consumed = 0;
            written = 0;
            return OperationStatus.InvalidData;
        }
    }
}
