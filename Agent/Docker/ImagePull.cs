using Docker.DotNet;
using Docker.DotNet.Models;
using Microsoft.Extensions.Logging;
using ContainerSpec = SwarmOrleans.Contracts.ContainerSpec;
using ImageReference = SwarmOrleans.Contracts.ImageReference;
using PullPolicy = SwarmOrleans.Contracts.ContainerSpec.Types.PullPolicy;

namespace SwarmOrleans.Agent.Docker;

/// <summary>Follows a task's pull policy. By default it pulls at each start, because a tag may have moved, and falls back to the local copy if the pull fails.</summary>
internal sealed partial class ImagePull(DockerClient client, ILogger logger)
{
    // Set to 1, nothing is looked up that is here already, as dockerd does it with the same variable.
    private const string OfflineVariable = "DOCKER_SERVICE_PREFER_OFFLINE_IMAGE";

    private readonly ILogger _logger = logger;

    /// <exception cref="TaskException">The image is not here and cannot be had.</exception>
    public async Task RunAsync(ContainerSpec spec, CancellationToken cancellationToken)
    {
        var prefersLocal = spec.PullPolicy == PullPolicy.Default ? Environment.GetEnvironmentVariable(OfflineVariable) == "1" : spec.PullPolicy != PullPolicy.Always;
        if ((IsFixed(spec.Image) || prefersLocal) && await IsHereAsync(spec.Image, cancellationToken))
        {
            return;
        }

        if (spec.PullPolicy == PullPolicy.Never)
        {
            throw new TaskException($"image {spec.Image} is not on this node, and the pull policy is never");
        }

        try
        {
            await PullAsync(spec, cancellationToken);
        }
        catch (TaskException e) when (spec.PullPolicy != PullPolicy.Always)
        {
            if (!await IsHereAsync(spec.Image, cancellationToken))
            {
                throw;
            }

            LogOldImage(spec.Image, e.Message);
        }
    }

    /// <summary>True for an image's id or digest: whatever is here under that name is the right one.</summary>
    public static bool IsFixed(string image) => ImageReference.TryParse(image)?.IsPinned == true;

    private async Task PullAsync(ContainerSpec spec, CancellationToken cancellationToken)
    {
        var parameters = new ImagesCreateParameters { FromImage = spec.Image };
        if (ImageReference.TryParse(spec.Image) is { Tag: null, Digest: null })
        {
            // Without a tag the engine would pull all of them.
            parameters.Tag = ImageReference.DefaultTag;
        }

        // The engine has answered with success before it begins: what goes wrong is in the text that follows.
        var answer = new LastError();
        await Errors.TranslateAsync(() => client.Images.CreateImageAsync(
            parameters, RegistryAuth.Parse(spec.PullOptions?.RegistryAuth), answer, cancellationToken));
        if (answer.Message is { } error)
        {
            throw new TaskException($"cannot pull image {spec.Image}: {error}");
        }
    }

    private async Task<bool> IsHereAsync(string image, CancellationToken cancellationToken)
    {
        try
        {
            await Errors.TranslateAsync(() => client.Images.InspectImageAsync(image, cancellationToken));
            return true;
        }
        catch (TaskException e) when (e.InnerException is DockerImageNotFoundException)
        {
            return false;
        }
    }

    [LoggerMessage(6110, LogLevel.Warning, "cannot pull image {Image}, using the local copy: {Reason}")]
    private partial void LogOldImage(string image, string reason);

    // Progress<T> would report later, on another thread.
    private sealed class LastError : IProgress<JSONMessage>
    {
        public string? Message { get; private set; }

        public void Report(JSONMessage value) => Message = value.Error?.Message ?? Message;
    }
}
