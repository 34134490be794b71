using SwarmOrleans.Tests.Unit.Agent.OffsiteBackups;

namespace SwarmOrleans.Tests.Simulation.Continuous;

/// <summary>A record, and so a state of the database. Rollbacks and restores make a tree of them.</summary>
internal sealed class WalEntry(int id, WalEntry? parent, WrittenRecord record, uint timeline)
{
    /// <summary>The content of a volume in this state.</summary>
    public int Id => id;

    public WalEntry? Parent => parent;

    public WrittenRecord Record => record;

    public uint Timeline => timeline;

    public DateTimeOffset? CommitTime { get; init; }

    /// <summary>The server's directory was put back to an earlier state, behind the swarm's back.</summary>
    public bool IsRolledBack { get; set; }

    /// <summary>Two states with the same one have the same rows.</summary>
    public WalEntry LastCommit => CommitBefore(DateTimeOffset.MaxValue);

    /// <summary>Itself and all before it, newest first.</summary>
    public IEnumerable<WalEntry> History()
    {
        for (var entry = this; entry is not null; entry = entry.Parent)
        {
            yield return entry;
        }
    }

    public WalEntry CommitBefore(DateTimeOffset time) => History().First(entry => entry.CommitTime < time);

    public bool Includes(WalEntry other) => History().First(entry => entry.Id <= other.Id) == other;

    public override string ToString() => $"record {id} of {CommitTime:HH:mm:ss.ffffff}";
}
