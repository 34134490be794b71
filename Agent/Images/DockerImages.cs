using System.Net;
using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Images;

/// <summary>The images of a Docker engine on this machine.</summary>
/// <param name="client">The engine.</param>
/// <param name="directory">Is needed only to measure the disk.</param>
internal sealed class DockerImages(DockerClient client, ImageDirectory? directory = null) : IEngineImages
{
    public Task<string> FindDirectoryAsync(CancellationToken cancellationToken) =>
        directory!.FindAsync(cancellationToken);

    public async Task<IReadOnlyList<string>> ListBuiltAsync(CancellationToken cancellationToken)
    {
        var parameters = new ImagesListParameters
        {
            Filters = new Dictionary<string, IDictionary<string, bool>>
            {
                ["reference"] = new Dictionary<string, bool> { [$"{BuildTag.Prefix}*/*"] = true },
            },
        };
        var images = await Errors.TranslateAsync(() => client.Images.ListImagesAsync(parameters, cancellationToken));
        return [.. images.OrderBy(image => image.Created).Select(image => image.ID)];
    }

    public async Task<IReadOnlyList<string>> ListInUseAsync(CancellationToken cancellationToken)
    {
        var containers = await Errors.TranslateAsync(
            () => client.Containers.ListContainersAsync(new() { All = true }, cancellationToken));
        return [.. containers.Select(container => container.ImageID)];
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
            // Its parents without a name go too: after a classic build, they hold all of its layers.
            await Errors.TranslateAsync(() => client.Images.DeleteImageAsync(image, new(), cancellationToken));
            return true;
        }
        catch (TaskException e) when (e.InnerException is DockerApiException { StatusCode: HttpStatusCode.Conflict or HttpStatusCode.NotFound })
        {
            return false;
        }
    }
}
