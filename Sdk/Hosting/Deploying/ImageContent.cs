using System.ComponentModel;
using System.Diagnostics;
using System.Formats.Tar;
using System.IO.Compression;
using System.IO.Pipelines;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>
/// A digest of an image's files and settings, without their times. The .NET SDK gives each build of the same code
/// another image ID.
/// </summary>
internal static class ImageContent
{
    /// <summary>Null if the engine does not export it in a known format.</summary>
    public static async Task<string?> ReadAsync(string image, CancellationToken cancellationToken)
    {
        try
        {
            var start = new ProcessStartInfo("docker", ["save", image]) { RedirectStandardOutput = true };
            using var process = Process.Start(start)!;
            await using var archive = process.StandardOutput.BaseStream;
            var digest = await OfArchiveAsync(archive, cancellationToken);
            await archive.CopyToAsync(Stream.Null, cancellationToken);
            await process.WaitForExitAsync(cancellationToken);
            return process.ExitCode == 0 ? digest : null;
        }
        catch (Exception e) when (e is Win32Exception or IOException or InvalidDataException or KeyNotFoundException)
        {
            return null;
        }
    }

    public static async Task<string> OfArchiveAsync(Stream archive, CancellationToken cancellationToken)
    {
        var parts = new Dictionary<string, string>();
        await using var reader = new TarReader(archive, leaveOpen: true);
        while (await reader.GetNextEntryAsync(copyData: false, cancellationToken) is { } entry)
        {
            if (entry.DataStream is { } data && !entry.Name.EndsWith("/VERSION", StringComparison.Ordinal))
            {
                parts[entry.Name] = await ReadPartAsync(data, cancellationToken);
            }
        }

        var manifest = JsonNode.Parse(parts["manifest.json"])![0]!;
        var config = JsonNode.Parse(parts[$"{manifest["Config"]}"])!;
        var labels = config.Map("config").Map("Labels");
        labels.Remove("org.opencontainers.image.created");
        labels.Remove("org.opencontainers.artifact.created");
        var layers = manifest["Layers"]!.AsArray().Select(layer => parts[$"{layer}"]);
        return Hash([$"{config["architecture"]}", config["config"]!.ToJsonString(), .. layers]);
    }

    private static string Hash(IEnumerable<string> lines) =>
        Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\0', lines))), 0, 16);

    // The text of a JSON file, or the digest of a layer.
    private static async Task<string> ReadPartAsync(Stream data, CancellationToken cancellationToken)
    {
        var pipe = PipeReader.Create(data, new StreamPipeReaderOptions(bufferSize: 1 << 16, leaveOpen: true));
        var head = (await pipe.ReadAsync(cancellationToken)).Buffer;
        var first = (char)head.FirstSpan[0];
        pipe.AdvanceTo(head.Start);
        await using var raw = pipe.AsStream();
        if (first is '{' or '[')
        {
            using var text = new StreamReader(raw);
            return await text.ReadToEndAsync(cancellationToken);
        }

        var files = new List<string>();
        await using var layer = new TarReader(first == 0x1f ? new GZipStream(raw, CompressionMode.Decompress) : raw);
        while (await layer.GetNextEntryAsync(copyData: false, cancellationToken) is { } file)
        {
            var content = await SHA256.HashDataAsync(file.DataStream ?? Stream.Null, cancellationToken);
            var attributes = (file as PaxTarEntry)?.ExtendedAttributes
                .Where(attribute => attribute.Key.Contains("xattr", StringComparison.Ordinal));
            var access = $"{file.EntryType} {file.Mode} {file.Uid} {file.Gid} {string.Concat(attributes ?? [])}";
            files.Add(Hash([file.Name, file.LinkName, access, Convert.ToHexString(content)]));
        }

        return Hash(files.Order(StringComparer.Ordinal));
    }
}
