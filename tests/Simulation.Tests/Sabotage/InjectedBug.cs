namespace SwarmOrleans.Tests.Simulation.Sabotage;

/// <summary>A mistake that the simulation can make on purpose, to show that it would be noticed.</summary>
public enum InjectedBug
{
    /// <summary>No mistake.</summary>
    None,

    /// <summary>A follower acknowledges entries that its disk has not synced yet.</summary>
    AcknowledgeBeforeSync,

    /// <summary>A leader takes what is on its own disk for agreed.</summary>
    AgreeAlone,

    /// <summary>Members vote for a leader whose log is behind theirs.</summary>
    VoteForAnyLog,

    /// <summary>A follower keeps entries of its own where the leader has others.</summary>
    KeepConflictingEntries,

    /// <summary>A manager passes over the first entry after a snapshot that it was sent.</summary>
    SkipEntryAfterSnapshot,

    /// <summary>Transactions are applied whether their preconditions hold or not.</summary>
    IgnorePreconditions,

    /// <summary>Every manager reconciles every service, and none looks whether another has written meanwhile.</summary>
    ReconcileBlindly,

    /// <summary>What leader loops decide is applied though another manager leads, or what they decided on has changed.</summary>
    PlaceBlindly,

    /// <summary>Heartbeats keep a node's session alive, whatever session they are of, and agents are not told that theirs is over.</summary>
    AcceptOldHeartbeats,

    /// <summary>A manager's dispatcher misses some changes.</summary>
    MissChanges,

    /// <summary>A node is sent all secrets with its first tasks.</summary>
    LeakSecrets,

    /// <summary>An agent starts a container without asking the engine who else has its volumes.</summary>
    IgnoreOtherWriters,

    /// <summary>Copies of volumes have no identities.</summary>
    IgnoreIdentities,

    /// <summary>A restore puts its content in place of the former one, and sets nothing aside.</summary>
    OverwriteOnRestore,

    /// <summary>A service is stored without the marks that make its rollout keep working tasks.</summary>
    StopWithoutReplacement,

    /// <summary>A deployment begins when it is sent, after its build.</summary>
    ForgetBeginnings,

    /// <summary>wal_keep_size is reset, and not put back to the user's value.</summary>
    ForgetKeepSize,

    /// <summary>A receiver writes into the segments that its spool has kept.</summary>
    ReceiveInPlace,

    /// <summary>A server does not tell that it has removed WAL.</summary>
    OverlookGaps,

    /// <summary>A replay ends with the last whole segment.</summary>
    IgnorePartialSegment,

    /// <summary>An agent answers a seal without storing it.</summary>
    ForgetSeals,

    /// <summary>A spool deletes the segments that it should upload.</summary>
    TrimBeforeUpload,

    /// <summary>A receiver is taken for current without the server's position.</summary>
    ConfirmBlindly,

    /// <summary>A trial restores a base backup without its WAL.</summary>
    TryBaseAlone,

    /// <summary>A deployment that leaves data behind passes without a label that names it.</summary>
    ConsentToAll,

    /// <summary>A task does not wait for the node with its data.</summary>
    PreferData,

    /// <summary>An agent reports every volume as unwritten.</summary>
    OverlookWrites,

    /// <summary>Bound directories get no lineage.</summary>
    IgnoreLineages,
}
