using System.Net;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Docker;

namespace SwarmOrleans.Agent.Images;

/// <summary>The images of a Docker engine on this machine.</summary>
/// <param name="client">The engine.</param>
/// <param name="directory">Is needed only to measure the disk.</param>
internal sealed class DockerImages(DockerClient client, ImageDirectory? directory = null) : IEngineImages
{
    public async Task<double> MeasureDiskAsync(CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(directory);
        var path = await directory.FindAsync(cancellationToken);
        if (!Directory.Exists(path))
        {
            throw new TaskException(
                $"swarmd cannot see the engine's directory {path}; name one on the same disk with --image-cleanup-dir");
        }

        var drive = new DriveInfo(path);

        // As df counts: blocks that are reserved for root are neither used nor available.
        var used = drive.TotalSize - drive.TotalFreeSpace;
        return 100.0 * used / Math.Max(1, used + drive.AvailableFreeSpace);
    }

    public async Task<EngineImage?> InspectAsync(string image, CancellationToken cancellationToken)
    {
        try
        {
            var found = await Errors.TranslateAsync(() => client.Images.InspectImageAsync(image, cancellationToken));

            // The containerd store lists a name with a digest among the tags.
            return new EngineImage(found.ID, [.. (found.RepoTags ?? []).Where(tag => !tag.Contains('@', StringComparison.Ordinal))], [.. found.RepoDigests ?? []]);
        }
        catch (TaskException e) when (e.InnerException is DockerImageNotFoundException)
        {
            return null;
        }
    }

    public async Task<bool> RemoveAsync(string image, CancellationToken cancellationToken)
    {
        try
        {
            await Errors.TranslateAsync(() => client.Images.DeleteImageAsync(image, new ImageDeleteParameters { NoPrune = true }, cancellationToken));
            return true;
        }
        catch (TaskException e) when (e.InnerException is DockerApiException { StatusCode: HttpStatusCode.Conflict or HttpStatusCode.NotFound })
        {
            return false;
        }
    }
}
