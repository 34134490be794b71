using System.IO.Compression;
using Google.Protobuf;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Compose.Seeding;

/// <summary>The checksums of a seed as the value of a label. The format is stored.</summary>
internal static class SeedManifest
{
    public static string Format(IDictionary<string, string> checksums)
    {
        using var bytes = new MemoryStream();
        using (var gzip = new GZipStream(bytes, CompressionLevel.Optimal))
        {
            new SeededFiles { Checksums = { checksums } }.WriteTo(gzip);
        }

        return Convert.ToBase64String(bytes.ToArray());
    }

    /// <summary>Null if the label is missing or damaged.</summary>
    public static Dictionary<string, string>? Parse(string? label)
    {
        if (label is null)
        {
            return null;
        }

        try
        {
            using var bytes = SeedChecksums.Decompress(Convert.FromBase64String(label));
            return SeededFiles.Parser.ParseFrom(bytes).Checksums.ToDictionary();
        }
        catch (Exception e) when (e is FormatException or InvalidDataException or InvalidProtocolBufferException)
        {
            return null;
        }
    }
}
