using System.Runtime.CompilerServices;
using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Group;

namespace SwarmOrleans.Silo.Images;

/// <summary>The blobs of other managers, over gRPC.</summary>
internal sealed class GrpcBlobPeers(PeerChannels channels, TimeProvider time) : IBlobPeers
{
    private static readonly TimeSpan ListTimeout = TimeSpan.FromSeconds(5);

    public async Task<IReadOnlyList<ImageBlob>> ListAsync(Manager manager, CancellationToken cancellationToken) =>
        (await ClientOf(manager).ListBlobsAsync(new ListBlobsRequest(), deadline: time.GetUtcNow().UtcDateTime + ListTimeout, cancellationToken: cancellationToken)).Blobs;

    public async IAsyncEnumerable<ReadOnlyMemory<byte>> ReadAsync(Manager manager, ImageBlob blob, bool verify, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var call = ClientOf(manager).ReadBlob(new ReadBlobRequest { Blob = blob, Verify = verify }, cancellationToken: cancellationToken);
        await foreach (var part in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            yield return part.Data.Memory;
        }
    }

    public async Task ReplicateAsync(Manager manager, IEnumerable<ImageBlob> blobs, CancellationToken cancellationToken) =>
        await ClientOf(manager).ReplicateBlobsAsync(new BlobList { Blobs = { blobs } }, cancellationToken: cancellationToken);

    private ImageTransfers.ImageTransfersClient ClientOf(Manager manager) => new(channels.To(manager.Addr));
}
