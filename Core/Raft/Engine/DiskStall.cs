namespace SwarmOrleans.Raft.Engine;

/// <summary>A write that has not returned, and the member's place in the group.</summary>
internal readonly record struct DiskStall
{
    public required TimeSpan Duration { get; init; }

    public required bool IsLeader { get; init; }

    /// <summary>For how long only this member's disk has kept entries from being committed.</summary>
    public required TimeSpan CommitDelay { get; init; }

    public required int OtherMembers { get; init; }

    /// <summary>How many of the others answered their last request.</summary>
    public required int ReachableMembers { get; init; }

    /// <summary>Whether the group is better off without this member. A leader stays if no other could commit.</summary>
    public bool RequiresWithdrawal(TimeSpan timeout)
    {
        if (Duration < timeout || OtherMembers == 0)
        {
            return false;
        }

        if (IsLeader)
        {
            return CommitDelay >= timeout && ReachableMembers > 0;
        }

        return true;
    }
}
