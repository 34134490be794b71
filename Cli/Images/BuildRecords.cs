using System.Text;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Images;

/// <summary>
/// Remembers the commit of the last build of each image name on this machine. A label would change the image with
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

    /// <summary>Empty if it is unknown, as for an image that something else has built or tagged.</summary>
    public string CommitOf(string image, string id)
    {
        try
        {
            return File.ReadAllLines(FileOf(image)) is [var commit, var built] && built == id ? commit : "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    /// <summary>The error; null after a success.</summary>
    public string? TryAdd(string image, string id, string commit)
    {
        try
        {
            var files = Directory.CreateDirectory(directory).GetFiles();
            foreach (var old in files.OrderByDescending(file => file.LastWriteTimeUtc).Skip(MaxRecords - 1))
            {
                old.Delete();
            }

            // The id comes last, so a torn record matches no image.
            File.WriteAllLines(FileOf(image), [commit, id]);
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
