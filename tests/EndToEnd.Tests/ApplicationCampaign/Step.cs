namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

internal enum CommandKind
{
    None,
    Release,
    Drain,
    DrainWithVolumes,
    MoveVolume,

    /// <summary>Its server exits at once.</summary>
    FailingRelease,
    FailingMigration,
    Rollback,
    Backup,
    Restore,
    Undo,
    OneOffTask,

    /// <summary>Every host, one after the other.</summary>
    Reboot,

    /// <summary>A host loses its power and its disk, and an empty one joins in its place.</summary>
    ReplaceMachine,

    /// <summary>Only swarmd stops on the database's host. Its data is restored elsewhere, and it is replaced.</summary>
    LoseAgent,

    /// <summary>Its server starts, and answers every request with 500.</summary>
    ReleaseWithErrors,

    /// <summary>A host is retired, and an empty one joins in its place.</summary>
    Retire,

    /// <summary>The other two managers fail, and return after this one was forced to go on alone.</summary>
    LoseQuorum,
}

internal enum FaultKind
{
    None,
    Partition,
    RestartEngine,
    KillEngine,
    KillSwarmd,
    PowerCut,
    PowerCutEverywhere,
    FreezeEngine,

    /// <summary>The disk of the engine, the volumes and swarmd's state.</summary>
    FullDisk,
    CloneNode,
}

/// <summary>An operator's command, and a fault that strikes while it runs.</summary>
internal sealed record Step
{
    public required CommandKind Command { get; init; }

    /// <summary>The host to drain, to move to or to lose, counted from the database's.</summary>
    public required int CommandHost { get; init; }

    public required FaultKind Fault { get; init; }

    /// <summary>The host that fails, counted from the database's.</summary>
    public required int FaultHost { get; init; }

    /// <summary>From the start of the command to the fault.</summary>
    public required TimeSpan FaultDelay { get; init; }

    /// <summary>Whether the fault first lasts until the other managers have given the host up.</summary>
    public required bool LastsUntilDown { get; init; }

    public required TimeSpan FaultDuration { get; init; }

    /// <summary>Whether the step fails unless every volume is restored.</summary>
    public bool MustRestore { get; init; }

    public bool CutsPower => Fault is FaultKind.PowerCut or FaultKind.PowerCutEverywhere
        || Command is CommandKind.LoseQuorum or CommandKind.ReplaceMachine;

    /// <summary>Whether the fault lasts long enough for an outage of two minutes.</summary>
    public bool IsLong => FaultDuration > TimeSpan.FromMinutes(2);
}
