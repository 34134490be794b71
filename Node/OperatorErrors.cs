using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Sessions;
using SwarmOrleans.Security;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Daemon;

/// <summary>Errors that an operator can correct: each gets one line, not a stack trace.</summary>
internal static class OperatorErrors
{
    private const string DamagedLog = "This manager's Raft log is damaged. Stop swarmd, keep a copy of its state "
        + "directory, and run swarmd leave --force, which keeps the volumes. Then add the machine again, or, if it "
        + "was the only manager, run swarmctl cluster recover --from on it";

    public static bool Includes(Exception e) => e is IOException or FormatException or InvalidDataException or JoinException or LogCorruptException
        or TaskException or UnauthorizedAccessException or NodeLockedException or UnknownKeyException or NodeRemovedException;

    /// <summary>The message for a node that cannot start, with a remedy if the error has none of its own.</summary>
    public static string Describe(Exception e) => e is LogCorruptException ? $"{e.Message}. {DamagedLog}" : e.Message;
}
