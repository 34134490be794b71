namespace SwarmOrleans.Raft.Engine;

/// <summary>What a leader learns from probing a member.</summary>
internal enum FollowerStatus
{
    /// <summary>It does not answer, or is in a later term.</summary>
    Lost,

    Following,

    /// <summary>It follows, but refuses Raft requests until its disk works again.</summary>
    Withdrawn,
}
