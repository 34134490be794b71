namespace SwarmOrleans.Control.Backups;

/// <summary>What a user should know before a restore begins.</summary>
/// <param name="Kind">What it is about.</param>
/// <param name="Text">For the user.</param>
public sealed record RestoreWarning(RestoreWarningKind Kind, string Text)
{
    /// <summary>The text.</summary>
    public override string ToString() => Text;
}

/// <summary>The subjects of a restore's warnings.</summary>
public enum RestoreWarningKind
{
    /// <summary>A volume stays as it is, or starts empty.</summary>
    NotRestored,

    /// <summary>More is replaced than the user may mean.</summary>
    WiderEffect,

    /// <summary>The data is from another time than the user may expect.</summary>
    OtherTime,

    /// <summary>The data is of another copy of the volume, or another copy has backups too.</summary>
    OtherCopy,

    /// <summary>The volumes of a project get data of different times.</summary>
    DifferentTimes,

    /// <summary>A backup is doubtful, damaged or unreadable, or has failed a trial.</summary>
    UnsoundBackup,

    /// <summary>The backup lacks a part of the data.</summary>
    IncompleteBackup,

    /// <summary>The data may not fit the image of its service.</summary>
    OtherVersion,

    /// <summary>Clients may have other passwords than the restored database.</summary>
    OtherPasswords,

    /// <summary>A dump is not restored as files would be.</summary>
    DumpLoad,

    /// <summary>The data does not fit the last run of a migration.</summary>
    Migration,

    /// <summary>A service needs the user after the restore.</summary>
    ManualStep,
}
