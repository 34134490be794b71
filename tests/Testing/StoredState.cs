using System.Formats.Tar;
using System.Globalization;
using System.IO.Compression;

namespace SwarmOrleans.Testing;

/// <summary>
/// The state directory of a manager as an earlier version has left it, and a list of the objects that are in it: every later version must read all of them. The
/// node's certificate is valid until 2044.
/// </summary>
/// <param name="Name">
/// Its format, such as "6". A later release with the same format adds its version, as in "6-0.6.0".
/// </param>
public sealed record StoredState(string Name)
{
    private static readonly string Directory = Path.Combine(AppContext.BaseDirectory, "States");

    /// <summary>All that there are.</summary>
    public static IReadOnlyList<StoredState> All { get; } =
        [.. System.IO.Directory.GetFiles(Directory, "format-*.tar.gz").Select(FromArchive)];

    /// <summary>Its format. Release 5c3830d wrote 1, 9e8eb36 wrote 2, 092538e 3 and 53ae77b 4.</summary>
    public int Format => int.Parse(Name.Split('-')[0], CultureInfo.InvariantCulture);

    /// <summary>Its objects, one a line: kind and JSON, as <c>swarmd raft-tool dump-object</c> of its own version showed them. The cluster is without its keys.</summary>
    public IReadOnlyList<string> Objects => File.ReadAllLines(Path.Combine(Directory, $"format-{Name}.txt"));

    /// <summary>Puts the directory's content into another.</summary>
    public void ExtractTo(string directory)
    {
        using var file = File.OpenRead(Path.Combine(Directory, $"format-{Name}.tar.gz"));
        using var content = new GZipStream(file, CompressionMode.Decompress);
        TarFile.ExtractToDirectory(content, directory, overwriteFiles: true);
    }

    private static StoredState FromArchive(string path) =>
        new(Path.GetFileName(path)["format-".Length..^".tar.gz".Length]);
}
