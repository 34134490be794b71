using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>A backup or a restore has failed for a reason that the operator is told.</summary>
internal sealed class BackupException(string message, bool isTransient = false) : Exception(message)
{
    /// <summary>What to do about a volume that cannot be backed up during a pause.</summary>
    public const string OtherModes = $"set the service's label {BackupNames.ModeLabel} to command, stop or live";

    /// <summary>A retry may succeed.</summary>
    public bool IsTransient { get; } = isTransient;

    /// <summary>Set if a base backup or its WAL is the cause, so that another one may succeed.</summary>
    public ReplayFault? Fault { get; init; }

    /// <summary>Whether an exception belongs into the reply, and is not a bug.</summary>
    public static bool IsExpected(Exception e) =>
        e is BackupException or NodeStreamException or TaskException or IOException or UnauthorizedAccessException;

    public static bool MayPass(Exception e) => e
        is BackupException { IsTransient: true }
        or NodeStreamException { IsTransient: true }
        or TaskException { IsTemporary: true }
        or ResticException { Error: ResticError.Other or ResticError.Locked or ResticError.Unreachable };
}
