using SwarmOrleans.Raft.FailureDetection;

namespace SwarmOrleans.Raft.Elections;

/// <summary>
/// Lets only one of two members stand for election, however their timers and CPUs run. A follower connects to another
/// only to stand, and disconnects when it has lost, so its connection is the flag of Lamport's one-bit mutual
/// exclusion. The lower address has priority.
/// </summary>
internal sealed class CandidateTurns(RaftLogOptions options, AdaptiveTimeout timeout, TimeProvider time)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(10);

    private volatile Round _round = new();

    /// <summary>The leader was heard, or this member has become a candidate. Whoever waits goes on.</summary>
    public void Reset()
    {
        if (_round.Deadline is not null)
        {
            _round = new Round();
        }
    }

    /// <summary>Whether a member with priority stands, so that this one must not be connected to it.</summary>
    public bool MustYieldTo(string member) =>
        string.CompareOrdinal(member, options.Address.ToString()) < 0 && IsStanding(member, _round);

    /// <summary>Returns when the member has won or lost.</summary>
    public async Task WaitForAsync(string member, CancellationToken cancellationToken)
    {
        var round = _round;
        while (round == _round && IsStanding(member, round))
        {
            await Task.Delay(PollInterval, time, cancellationToken);
        }
    }

    // A member that has died, or is of an earlier version, does not disconnect.
    private bool IsStanding(string member, Round round)
    {
        if (!options.IsConnectedFrom(member))
        {
            return false;
        }

        round.Deadline ??= new Moment(timeout.Now + (2 * timeout.Value));
        return timeout.Now < round.Deadline.At;
    }

    private sealed record Moment(TimeSpan At);

    private sealed class Round
    {
        public Moment? Deadline { get; set; }
    }
}
