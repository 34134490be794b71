namespace SwarmOrleans.EngineApi.Membership;

/// <summary>A node's swarm membership state.</summary>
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

    /// <summary>The node has failed and can only leave.</summary>
    Error,
}
