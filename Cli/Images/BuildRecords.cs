using System.Text;
using Google.Protobuf;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Images;

/// <summary>
/// Remembers the origin of the last build of each image name on this machine. A label would change the image with
/// every commit, and a tag would keep it from being pruned.
/// </summary>
internal sealed class BuildRecords(string directory)
{
    private const int MaxRecords = 1000;

    public static BuildRecords OfUser() => new(Path.Combine(
        Environment.GetFolderPath(
            Environment.SpecialFolder.LocalApplicationData, Environment.SpecialFolderOption.DoNotVerify),
        "swarmctl",
        "builds"));

    /// <summary>Null for an image that something else has built or tagged.</summary>
    public BuildRecord? Find(string image, string id)
    {
        try
        {
            return File.ReadAllLines(FileOf(image)) switch
            {
                [var commit, var built] when built == id => new BuildRecord(id, commit, Inputs: null),
                [var commit, var inputs, var kind, .. var services, var built] when built == id =>
                    new BuildRecord(id, commit, BuildInputs.Parser.ParseFrom(Convert.FromBase64String(inputs)))
                    {
                        IsRequested = kind == bool.TrueString,
                        DeployedTo = services,
                    },
                _ => null,
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or FormatException)
        {
            return null;
        }
    }

    /// <summary>The error; null after a success.</summary>
    public string? TryAdd(string image, BuildRecord record)
    {
        try
        {
            var files = Directory.CreateDirectory(directory).GetFiles();
            foreach (var old in files.OrderByDescending(file => file.LastWriteTimeUtc).Skip(MaxRecords - 1))
            {
                old.Delete();
            }

            // The id comes last, so a torn record matches no image.
            string[] origin = [record.Commit, record.Inputs!.ToByteString().ToBase64(), record.IsRequested.ToString()];
            File.WriteAllLines(FileOf(image), [.. origin, .. record.DeployedTo.TakeLast(MaxRecords), record.Id]);
            return null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return e.Message;
        }
    }

    private string FileOf(string image) =>
        Path.Combine(directory, ImageManifest.Abbreviate(ImageManifest.DigestOf(Encoding.UTF8.GetBytes(image))));
}

/// <summary>A build on this machine. Version 0.3.0 recorded no inputs.</summary>
internal sealed record BuildRecord(string Id, string Commit, BuildInputs? Inputs)
{
    /// <summary><c>compose build</c> has made it, for the next deployment to each swarm.</summary>
    public bool IsRequested { get; init; }

    /// <summary>The IDs of the services that have had a requested build.</summary>
    public IReadOnlyList<string> DeployedTo { get; init; } = [];
}
