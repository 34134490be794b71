using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Images;

/// <summary>The blobs of other managers. Failures are <see cref="Grpc.Core.RpcException"/>s.</summary>
internal interface IBlobPeers
{
    Task<IReadOnlyList<ImageBlob>> ListAsync(Manager manager, CancellationToken cancellationToken);

    IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(Manager manager, ImageBlob blob, bool verify, CancellationToken cancellationToken);

    Task ReplicateAsync(Manager manager, IEnumerable<ImageBlob> blobs, CancellationToken cancellationToken);
}
