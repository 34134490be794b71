namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>What a campaign has to go through to mean something.</summary>
internal enum Happening
{
    StartWithRows,
    RefusalForNamedVolume,
    RefusalForAnonymousVolume,
    RefusalForDirectory,
    RefusalOfDataDirectory,
    RefusalAfterDown,
    RefusalDespiteOtherConsent,
    KeepingAfterRefusal,
    Consent,
    EditWithoutData,
    ReturnToAnonymousVolume,
    Renewal,
    DownWithVolumes,
    RollbackPastAnEdit,
    AutomaticRollbackOnNewData,
    WaitForDrainedNode,
    WaitForAbsentNode,
    WaitForPrunedVolume,
    WaitForReplacedDirectory,
    FailoverWithoutData,
    PuttingBack,
    StartingEmpty,
}
