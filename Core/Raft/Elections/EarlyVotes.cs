using DotNext.Net.Cluster;
using DotNext.Net.Cluster.Consensus.Raft;

namespace SwarmOrleans.Raft.Elections;

/// <summary>
/// Requests a candidate's votes before the engine does, which gives up after a fixed election timeout. Its own requests
/// are then answered by <see cref="RepeatedVote"/>.
/// </summary>
internal static class EarlyVotes
{
    /// <summary>Waits for all members for a short time, and after that only until the outcome is certain.</summary>
    /// <param name="voters">One request for each other member.</param>
    /// <param name="patience">How long to wait for a vote that no longer matters.</param>
    /// <param name="time">Clock.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    public static async Task CollectAsync(
        IReadOnlyList<Func<CancellationToken, Task<bool>>> voters,
        TimeSpan patience,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var votes = voters.Select(ask => ask(ending.Token)).ToList();
        var all = Task.WhenAll(votes);
        await Task.WhenAny(all, Task.Delay(patience, time, ending.Token));

        var needed = (voters.Count + 1) / 2;
        var granted = 0;
        var open = voters.Count;
        await foreach (var vote in Task.WhenEach(votes))
        {
            open--;
            granted += await vote ? 1 : 0;
            if (granted >= needed || granted + open < needed)
            {
                break;
            }
        }

        await ending.CancelAsync();
        await all;
    }

    /// <summary>A member's vote; null if it has not answered.</summary>
    public static async Task<bool?> AskAsync(
        IRaftClusterMember member, Candidacy candidacy, CancellationToken cancellationToken)
    {
        try
        {
            var (term, lastIndex, lastTerm) = candidacy;
            return (await member.VoteAsync(term, lastIndex, lastTerm, cancellationToken)).Value;
        }
        catch (Exception e) when (e is MemberUnavailableException or OperationCanceledException)
        {
            return null;
        }
    }
}
