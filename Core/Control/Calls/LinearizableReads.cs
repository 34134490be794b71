using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Control.Calls;

/// <summary>Views that contain every acknowledged write.</summary>
public static class LinearizableReads
{
    /// <summary>This manager's replica, once it has caught up with all that was acknowledged.</summary>
    /// <exception cref="UseCaseException">No leader could be reached.</exception>
    public static async Task<StoreView> ViewAsync(this ISwarmStore store, CancellationToken cancellationToken)
    {
        try
        {
            return await store.ReadAsync(cancellationToken);
        }
        catch (NotLeaderException)
        {
            throw new UseCaseException(
                UseCaseError.Unavailable, "the swarm does not have a leader: quorum requires that more than half of the managers are online").Because(ErrorReason.NoLeader);
        }
    }
}
