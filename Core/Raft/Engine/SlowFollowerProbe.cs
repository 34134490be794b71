using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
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
/// <param name="probe">Asks a member whether it is in no later term than this leader.</param>
/// <param name="timeout">After how long a member is late.</param>
internal sealed class SlowFollowerProbe(Func<EndPoint, CancellationToken, Task<FollowerStatus>> probe, TimeSpan timeout)
{
    /// <summary>Where the engine's sender keeps whom it sends to; it tells only when that has failed.</summary>
    public const string MemberField = "member";

    public const string SenderType = "DotNext.Net.Cluster.Consensus.Raft.ReplicationUtils.ReplicationProcess`1";

    private readonly ConcurrentDictionary<EndPoint, bool> _withdrawn = new();

    /// <summary>Asks a member that has withdrawn whether it still has, which spares a refused connection.</summary>
    /// <param name="sender">Would send the request.</param>
    /// <param name="cancellationToken">This member leads no more.</param>
    public async ValueTask<bool> IsWithdrawnAsync(object sender, CancellationToken cancellationToken)
    {
        if (_withdrawn.IsEmpty || ReceiverOf(sender) is not { } member || !_withdrawn.ContainsKey(member))
        {
            return false;
        }

        return await ProbeAsync(member, cancellationToken).ConfigureAwait(false) == FollowerStatus.Withdrawn;
    }

    /// <summary>Asks the member that a request is under way to, if it is late. Never fails because the request does.</summary>
    /// <param name="sender">Sends the request.</param>
    /// <param name="request">Completes with the answer to it.</param>
    /// <param name="cancellationToken">This member leads no more.</param>
    /// <returns>Null when it was not asked.</returns>
    public async Task<bool?> AskAsync(object sender, Task request, CancellationToken cancellationToken)
    {
        await request.WaitAsync(timeout, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !request.IsCompleted && ReceiverOf(sender) is { } member ? await AskAsync(member, cancellationToken).ConfigureAwait(false) : null;
    }

    /// <summary>Asks a member that has not answered a request.</summary>
    public async Task<bool> AskAsync(EndPoint member, CancellationToken cancellationToken) =>
        await ProbeAsync(member, cancellationToken).ConfigureAwait(false) != FollowerStatus.Lost;

    private async Task<FollowerStatus> ProbeAsync(EndPoint member, CancellationToken cancellationToken)
    {
        var status = await probe(member, cancellationToken).ConfigureAwait(false);
        if (status == FollowerStatus.Withdrawn)
        {
            _withdrawn[member] = true;
        }
        else
        {
            _withdrawn.TryRemove(member, out _);
        }

        return status;
    }

    [DynamicDependency(DynamicallyAccessedMemberTypes.NonPublicFields, SenderType, "DotNext.Net.Cluster")]
    [UnconditionalSuppressMessage("Trimming", "IL2075", Justification = "The dependency keeps the field.")]
    private static EndPoint? ReceiverOf(object sender) =>
        (sender.GetType().GetField(MemberField, BindingFlags.Instance | BindingFlags.NonPublic)?.GetValue(sender) as IClusterMember)?.EndPoint;
}
