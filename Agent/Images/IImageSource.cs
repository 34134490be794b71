using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Images;

/// <summary>The managers' image store, as an agent uses it. Failures are <see cref="TaskException"/>s.</summary>
public interface IImageSource
{
    /// <summary>An image of one of this node's tasks.</summary>
    Task<StoredImage> GetAsync(GetImageRequest request, CancellationToken cancellationToken);

    /// <summary>Passes a blob to <paramref name="write"/>, piece by piece.</summary>
    Task ReadAsync(ReadBlobRequest request, Func<ReadOnlyMemory<byte>, Task> write, CancellationToken cancellationToken);

    /// <summary>Those of the references that a spec or revision names.</summary>
    Task<IReadOnlyList<string>> FindUsedAsync(IEnumerable<string> references, CancellationToken cancellationToken);
}
