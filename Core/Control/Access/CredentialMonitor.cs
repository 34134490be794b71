using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Access;

/// <summary>Rechecks the credential of a long-lived connection.</summary>
public static class CredentialMonitor
{
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(1);

    // A manager without quorum cannot see revocations. This much lets a shell survive an election.
    private static readonly TimeSpan QuorumTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Returns when the credential is invalid, or the replica has not been known to be current for too long.</summary>
    public static async Task WaitUntilInvalidAsync(ISwarmStore store, Func<bool> isValid, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var confirmed = time.GetTimestamp(); isValid() && time.GetElapsedTime(confirmed) < QuorumTimeout;)
        {
            await time.DelayAsync(CheckInterval, cancellationToken);
            confirmed = await HasQuorumAsync(store, cancellationToken) ? time.GetTimestamp() : confirmed;
        }
    }

    /// <summary>Brings the replica up to date; false without a leader.</summary>
    public static async Task<bool> HasQuorumAsync(ISwarmStore store, CancellationToken cancellationToken)
    {
        try
        {
            await store.ViewAsync(cancellationToken);
            return true;
        }
        catch (UseCaseException)
        {
            return false;
        }
    }
}
