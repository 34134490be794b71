namespace SwarmOrleans.Agent.Images;

/// <summary>What the clean-up needs of an engine. Failures are <see cref="TaskException"/>s.</summary>
internal interface IEngineImages
{
    /// <summary>The used percentage of the file system with the images.</summary>
    Task<double> MeasureDiskAsync(CancellationToken cancellationToken);

    /// <summary>The image with that name or id; null if there is none.</summary>
    Task<EngineImage?> InspectAsync(string image, CancellationToken cancellationToken);

    /// <summary>Removes a name, or an image by its id, without force. False if a container or another image needs it.</summary>
    Task<bool> RemoveAsync(string image, CancellationToken cancellationToken);
}

/// <summary>An image in the engine, with all of its names.</summary>
internal sealed record EngineImage(string Id, IReadOnlyList<string> Tags, IReadOnlyList<string> Digests);
