using System.Formats.Tar;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;

namespace SwarmOrleans.Contracts;

/// <summary>Compares a project's directory, its seed and its volume. Modes and times do not count.</summary>
public static class SeedChecksums
{
    /// <summary>The node stream protocol.</summary>
    public const string Protocol = "seeded-volume";

    private const int ChecksumBytes = 4;

    // Headers, long names and padding take up to 6 KiB an entry.
    private const int MaxTarBytes = ShippedArchive.MaxBytes + (ShippedArchive.MaxEntries * (6 << 10));

    /// <summary>The checksum of a regular file.</summary>
    public static string OfFile(Stream content) => Convert.ToHexStringLower(SHA256.HashData(content), 0, ChecksumBytes);

    /// <summary>The checksum of a symbolic link.</summary>
    public static string OfLink(string target) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"\0link\0{target}")), 0, ChecksumBytes);

    /// <summary>The checksums of the files in a shipped directory, by their relative paths.</summary>
    /// <exception cref="InvalidDataException">The archive is damaged or too large.</exception>
    public static Dictionary<string, string> OfArchive(byte[] archive)
    {
        const string Prefix = ShippedArchive.Root + "/";
        var checksums = new Dictionary<string, string>(StringComparer.Ordinal);
        using var tar = new TarReader(Decompress(archive));
        while (tar.GetNextEntry() is { } entry)
        {
            if (entry.EntryType != TarEntryType.Directory && entry.Name.StartsWith(Prefix, StringComparison.Ordinal))
            {
                checksums[entry.Name[Prefix.Length..]] = entry.EntryType == TarEntryType.SymbolicLink
                    ? OfLink(entry.LinkName)
                    : OfFile(entry.DataStream ?? Stream.Null);
            }
        }

        return checksums;
    }

    /// <summary>The tar stream of a shipped archive.</summary>
    /// <exception cref="InvalidDataException">The archive is damaged or too large.</exception>
    public static MemoryStream Decompress(byte[] archive)
    {
        using var gzip = new GZipStream(new MemoryStream(archive), CompressionMode.Decompress);
        var tar = new MemoryStream();
        var buffer = new byte[64 << 10];
        for (var length = gzip.Read(buffer); length > 0; length = gzip.Read(buffer))
        {
            tar.Write(buffer, 0, length);
            if (tar.Length > MaxTarBytes)
            {
                throw new InvalidDataException($"larger than {ShippedArchive.MaxBytes >> 20} MiB");
            }
        }

        tar.Position = 0;
        return tar;
    }
}
