using SwarmOrleans.Contracts;
using SwarmOrleans.Daemon.Migrating;

namespace SwarmOrleans.Daemon.Recovering;

/// <summary>
/// What a recovery has staged. It is stored before the staging, and counts only if the state directory has the
/// identity that it names. It is deleted once the operator has seen its summary.
/// </summary>
internal sealed record RecoveryMarker
{
    /// <summary>As in <see cref="RecoverOptions.Arguments"/>.</summary>
    public required string Arguments { get; init; }

    public required string NodeId { get; init; }

    public required string Address { get; init; }

    public required string ClusterId { get; init; }

    public required DateTimeOffset BackupTime { get; init; }

    /// <summary>Such as "services: 3, volumes: 1".</summary>
    public required string Counts { get; init; }

    public required IReadOnlyList<string> RetiredNodes { get; init; }

    public required IReadOnlyList<string> OldManagerAddresses { get; init; }

    public required int Workers { get; init; }

    /// <summary>The services that start; null for a real recovery.</summary>
    public required IReadOnlyList<string>? Rehearsed { get; init; }

    public required string ManagerToken { get; init; }

    public required string WorkerToken { get; init; }

    /// <summary>Null without autolock.</summary>
    public required string? UnlockKey { get; init; }

    public required IReadOnlyList<string> BindMounts { get; init; }

    public required IReadOnlyList<string> IncompleteImages { get; init; }

    /// <summary>The snapshots of the state that restic could not list.</summary>
    public IReadOnlyList<string>? UnreadableIds { get; init; }

    /// <summary>What each volume loses if it is restored.</summary>
    public IReadOnlyList<string>? Losses { get; init; }

    public static RecoveryMarker? Load(string stateDirectory) =>
        File.Exists(FileOf(stateDirectory)) ? JsonFile.Read<RecoveryMarker>(FileOf(stateDirectory)) : null;

    public static void Delete(string stateDirectory)
    {
        File.Delete(FileOf(stateDirectory));
        DurableFile.FlushDirectory(stateDirectory);
    }

    public void Save(string stateDirectory) => JsonFile.Write(FileOf(stateDirectory), this);

    private static string FileOf(string stateDirectory) => Path.Combine(stateDirectory, "recovery.json");
}
