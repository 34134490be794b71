namespace SwarmOrleans.Contracts;

/// <summary>Restores in the way of version 0.2.0. Their rows have no progress, and they set nothing aside.</summary>
public static class ObsoleteRestores
{
    /// <summary>Whether the row is of such a restore, and has steps left. This version cannot take them.</summary>
    public static bool IsObsolete(this VolumeRestore row) =>
        row is { Progress: null, Stage: < VolumeRestore.Types.Stage.Failed }
            and not { IsRecovery: true, Stage: VolumeRestore.Types.Stage.Waiting };
}
