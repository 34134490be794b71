namespace SwarmOrleans.Tests.EndToEnd.ApplicationCampaign;

internal enum CommandKind
{
    None,
    Release,
    Drain,
    DrainWithVolumes,
    MoveVolume,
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

    /// <summary>The host to drain or to move to, counted from the database's.</summary>
    public required int CommandHost { get; init; }

    public required FaultKind Fault { get; init; }

    /// <summary>The host that fails, counted from the database's.</summary>
    public required int FaultHost { get; init; }

    /// <summary>From the start of the command to the fault.</summary>
    public required TimeSpan FaultDelay { get; init; }

    /// <summary>Whether the fault first lasts until the other managers have given the host up.</summary>
    public required bool LastsUntilDown { get; init; }

    public required TimeSpan FaultDuration { get; init; }

    /// <summary>Whether the fault lasts long enough for an outage of two minutes.</summary>
    public bool IsLong => FaultDuration > TimeSpan.FromMinutes(2);
}
