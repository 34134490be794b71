namespace SwarmOrleans.EngineApi.Membership;

/// <summary>How a node stands to a swarm.</summary>
public enum LocalNodeState
{
    /// <summary>It belongs to none.</summary>
    Inactive,

    /// <summary>It enters one, or its manager starts.</summary>
    Pending,

    /// <summary>It is part of one.</summary>
    Active,

    /// <summary>Its manager waits for the unlock key.</summary>
    Locked,

    /// <summary>It cannot go on; it can leave.</summary>
    Error,
}
