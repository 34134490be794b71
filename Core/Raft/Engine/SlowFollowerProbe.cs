using System.Net;
using System.Reflection;
using DotNext.Net.Cluster;

namespace SwarmOrleans.Raft.Engine;

/// <summary>
/// Probes slow followers out of band: one that still follows this leader does not count as lost. The probe precedes the request timeout, because the follower gets
/// no heartbeat until the next request and would soon start an election.
/// </summary>
/// <remarks>
/// Their answer proves this member's leadership as an answer to the request would: both are given after the round began, and a read waits for a round that
/// began after it (<see cref="ReadIndex"/>). A leader suspended before it uses the one is no worse off than with the other still in its socket.
/// </remarks>
/// <param name="isFollowing">Asks a member whether it is in no later term than this leader.</param>
/// <param name="timeout">After how long a member is late.</param>
internal sealed class SlowFollowerProbe(Func<EndPoint, CancellationToken, Task<bool>> isFollowing, TimeSpan timeout)
{
    /// <summary>Where the engine's sender keeps whom it sends to; it tells only when that has failed.</summary>
    public const string MemberField = "member";

    /// <summary>Asks the member that a request is under way to, if it is late. Never fails because the request does.</summary>
    /// <param name="sender">Sends the request.</param>
    /// <param name="request">Completes with the answer to it.</param>
    /// <param name="cancellationToken">This member leads no more.</param>
    /// <returns>Null when it was not asked.</returns>
    public async Task<bool?> AskAsync(object sender, Task request, CancellationToken cancellationToken)
    {
        await request.WaitAsync(timeout, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !request.IsCompleted && ReceiverOf(sender) is { } member ? await isFollowing(member, cancellationToken).ConfigureAwait(false) : null;
    }

    /// <summary>Asks a member that has not answered a request.</summary>
    public Task<bool> AskAsync(EndPoint member, CancellationToken cancellationToken) => isFollowing(member, cancellationToken);

    private static EndPoint? ReceiverOf(object sender) =>
        (sender.GetType().GetField(MemberField, BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(sender) as IClusterMember)?.EndPoint;
}
