using System.Formats.Tar;
using System.IO.Compression;

namespace SwarmOrleans.Testing;

/// <summary>
/// The state directory of a manager as an earlier version has left it, and a list of the objects that are in it: every later version must read all of them. The
/// node's certificate is valid until 2044.
/// </summary>
/// <param name="Format">Its format. Release 5c3830d wrote 1, 9e8eb36 wrote 2, 092538e 3 and 53ae77b 4.</param>
public sealed record StoredState(int Format)
{
    private static readonly string Directory = Path.Combine(AppContext.BaseDirectory, "States");

    /// <summary>All that there are.</summary>
    public static IReadOnlyList<StoredState> All { get; } =
        [.. System.IO.Directory.GetFiles(Directory, "format-*.tar.gz").Select(file => new StoredState(int.Parse(Path.GetFileName(file)["format-".Length..^".tar.gz".Length], System.Globalization.CultureInfo.InvariantCulture)))];

    /// <summary>Its objects, one a line: kind and JSON, as <c>swarmd raft-tool dump-object</c> of its own version showed them. The cluster is without its keys.</summary>
    public IReadOnlyList<string> Objects => File.ReadAllLines(Path.Combine(Directory, $"format-{Format}.txt"));

    /// <summary>Puts the directory's content into another.</summary>
    public void ExtractTo(string directory)
    {
        using var file = File.OpenRead(Path.Combine(Directory, $"format-{Format}.tar.gz"));
        using var content = new GZipStream(file, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(content, directory, overwriteFiles: true);
    }
}
