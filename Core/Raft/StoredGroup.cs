namespace SwarmOrleans.Raft;

/// <summary>The group as a member's log has it before it is started.</summary>
/// <param name="Members">host:port of the members.</param>
/// <param name="OwnAddress">host:port that this member had when it was started last; null if that is not known.</param>
public sealed record StoredGroup(IReadOnlyList<string> Members, string? OwnAddress)
{
    /// <summary>True when this member is the only one, under the address that it had: it can move to another by itself.</summary>
    public bool IsAlone => Members.Count == 1 && Members[0] == OwnAddress;

    /// <summary>
    /// Whether this member's address has changed. A member that stopped while joining is not among <see cref="Members"/> either, but the others may already
    /// need its vote.
    /// </summary>
    public bool HasMovedTo(string address) => address != OwnAddress && !Members.Contains(address);
}
