namespace SwarmOrleans.Daemon.Migrating;

/// <summary>What a migration needs to resume. It holds no secret.</summary>
/// <remarks>The generated JSON reader keeps the default of a missing property only if that has a setter.</remarks>
internal sealed record JournalEntry
{
    public MigrationKind Kind { get; init; }

    /// <summary>The last finished step.</summary>
    public required MigrationStep Step { get; init; }

    /// <summary>An undo has begun, so the finished steps may no longer hold.</summary>
    public bool IsUndoing { get; init; }

    public required string ClusterId { get; init; }

    /// <summary>The node of swarmd's manager on this machine.</summary>
    public required string NodeId { get; init; }

    /// <summary>host:port of the manager, Docker's and swarmd's alike.</summary>
    public required string Address { get; init; }

    /// <summary>The engine's swarm directory.</summary>
    public string SwarmDirectory { get; set; } = "";

    /// <summary>The node of this machine's engine.</summary>
    public string EngineNodeId { get; set; } = "";

    public string SavedCopy { get; set; } = "";

    /// <summary>Where the temporary Raft member of a takeover listens.</summary>
    public string PeerAddress { get; set; } = "";

    /// <summary>What the operator is told at the end of a handback, when swarmd's state is gone.</summary>
    public IReadOnlyList<string> Notices { get; set; } = [];
}

internal enum MigrationKind
{
    FromDocker,
    FromBackup,
    ToDocker,
}

/// <summary>The steps of a takeover, then those of a handback, each in order.</summary>
internal enum MigrationStep
{
    Saved,
    ConstraintsReplaced,
    ManagersDemoted,
    TrialPassed,
    Unlocked,
    CertificateReplaced,

    /// <summary>The point of no return: Docker's manager commits nothing more.</summary>
    Frozen,
    Imported,
    Released,
    Started,

    Planned,
    OthersDemoted,
    Stopped,

    /// <summary>The point of no return: Docker's manager leads.</summary>
    HandedBack,
    ManagersPromoted,
    Locked,
}
