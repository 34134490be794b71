using System.Security.Cryptography;
using System.Text;

namespace SwarmOrleans.Contracts;

/// <summary>The OCI manifest of an image in the store. Stored digests depend on every byte of it, so its form never changes.</summary>
public static class ImageManifest
{
    /// <summary>The media type of the manifest.</summary>
    public const string MediaType = "application/vnd.oci.image.manifest.v1+json";

    /// <summary>The start of every digest.</summary>
    public const string Sha256 = "sha256:";

    /// <summary>The manifest of an image with these blobs, whose digests must be valid.</summary>
    public static byte[] Of(ImageBlob config, IEnumerable<ImageBlob> layers)
    {
        ArgumentNullException.ThrowIfNull(config);
        var descriptors = string.Join(',', layers.Select(layer => Descriptor($"layer.v1.tar{SuffixOf(layer.Compression)}", layer)));
        return Encoding.UTF8.GetBytes($$"""{"schemaVersion":2,"mediaType":"{{MediaType}}","config":{{Descriptor("config.v1+json", config)}},"layers":[{{descriptors}}]}""");
    }

    /// <summary>The digest of some content.</summary>
    public static string DigestOf(ReadOnlySpan<byte> content) => DigestFrom(SHA256.HashData(content));

    /// <summary>The digest with this SHA-256 hash.</summary>
    public static string DigestFrom(byte[] hash) => Sha256 + Convert.ToHexStringLower(hash);

    /// <summary>Whether the text is a SHA-256 digest, and therefore safe in a path.</summary>
    public static bool IsDigest(string? text) => text is { Length: 71 } && text.StartsWith(Sha256, StringComparison.Ordinal) && text[Sha256.Length..].All(char.IsAsciiHexDigitLower);

    /// <summary>The first twelve digits, as Docker shows them.</summary>
    public static string Abbreviate(string digest) => IsDigest(digest) ? digest.Substring(Sha256.Length, 12) : digest;

    /// <summary>The compression of a layer that begins with these four bytes.</summary>
    public static ImageBlob.Types.Compression CompressionOf(ReadOnlySpan<byte> start) => start switch
    {
        [0x1f, 0x8b, ..] => ImageBlob.Types.Compression.Gzip,
        [0x28, 0xb5, 0x2f, 0xfd, ..] => ImageBlob.Types.Compression.Zstd,
        _ => ImageBlob.Types.Compression.None,
    };

    private static string Descriptor(string type, ImageBlob blob) =>
        FormattableString.Invariant($$"""{"mediaType":"application/vnd.oci.image.{{type}}","digest":"{{blob.Digest}}","size":{{blob.Size}}}""");

    private static string SuffixOf(ImageBlob.Types.Compression compression) => compression switch
    {
        ImageBlob.Types.Compression.Gzip => "+gzip",
        ImageBlob.Types.Compression.Zstd => "+zstd",
        _ => "",
    };
}
