using System.Net;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Docker;

namespace SwarmOrleans.Agent.Images;

/// <summary>The images of a Docker engine on this machine.</summary>
internal sealed class DockerImages(DockerClient client) : IEngineImages
{
    // The containerd image store is there if the engine uses the system's containerd.
    private const string ContainerdRoot = "/var/lib/containerd";

    private string? _directory;

    public async Task<double> MeasureDiskAsync(CancellationToken cancellationToken)
    {
        if (_directory is null)
        {
            var info = await Errors.TranslateAsync(() => client.System.GetSystemInfoAsync(cancellationToken));
            var usesContainerd = info.DriverStatus?.Any(status => status.Contains("io.containerd.snapshotter.v1")) == true;
            _directory = usesContainerd && !Directory.Exists(Path.Combine(info.DockerRootDir, "containerd", "daemon")) ? ContainerdRoot : info.DockerRootDir;
        }

        var drive = Directory.Exists(_directory) ? new DriveInfo(_directory) : throw new TaskException($"swarmd cannot see the engine's directory {_directory}");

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
