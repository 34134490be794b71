using System.Security.Cryptography;
using System.Text;

namespace SwarmOrleans.Contracts;

/// <summary>The names of repositories, of what their snapshots hold, and of the labels that choose a mode.</summary>
public static class BackupNames
{
    /// <summary>The stream protocol that agents serve backups with.</summary>
    public const string Protocol = "backups";

    /// <summary>The stream protocol that agents serve restores with.</summary>
    public const string RestoreProtocol = "restores";

    /// <summary>The repository of the cluster state.</summary>
    public const string State = "state";

    /// <summary>The repository of the image store.</summary>
    public const string Images = "images";

    /// <summary>What the repositories of volumes start with.</summary>
    public const string VolumePrefix = "volumes/";

    /// <summary>The only file in a snapshot of the state: a cluster backup, with the operator's password.</summary>
    public const string StateFile = "cluster.backup";

    /// <summary>The only file in a snapshot of a command's output.</summary>
    public const string DumpFile = "dump";

    /// <summary>The label with the modes of a service's volumes.</summary>
    public const string ModeLabel = SettingLabels.Prefix + "backup";

    /// <summary>The label with a service's own schedule.</summary>
    public const string ScheduleLabel = ModeLabel + "-schedule";

    /// <summary>The label with a service's own pause limit.</summary>
    public const string PauseLimitLabel = ModeLabel + "-pause-limit";

    /// <summary>The label with the command that prints a dump.</summary>
    public const string CommandLabel = ModeLabel + "-command";

    /// <summary>The label with the command that reads one.</summary>
    public const string RestoreCommandLabel = ModeLabel + "-restore-command";

    private const int MaxStemLength = 60;

    /// <summary>The label with the time for which a backup may keep a service's tasks stopped.</summary>
    public const string StopLimitLabel = ModeLabel + "-stop-limit";

    /// <summary>The label with the time for which the backup command may print nothing.</summary>
    public const string CommandTimeoutLabel = CommandLabel + "-timeout";

    /// <summary>The label that turns the trial restores of a service's backups on or off.</summary>
    public const string TrialLabel = ModeLabel + "-trial";

    /// <summary>The label that turns off the file backups of a volume whose dumps do not load.</summary>
    public const string FallbackLabel = ModeLabel + "-fallback";

    /// <summary>The label with the search path for the load of a PostgreSQL dump.</summary>
    public const string SearchPathLabel = ModeLabel + "-search-path";

    /// <summary>The label that turns a service's continuous backups on or off.</summary>
    public const string ContinuousLabel = ModeLabel + "-continuous";

    /// <summary>Precedes the name of a volume's repository in that of its continuous backups.</summary>
    public const string WalPrefix = "wal/";

    /// <summary>All labels.</summary>
    public static IReadOnlyList<string> Labels { get; } =
    [
        ModeLabel, ScheduleLabel, PauseLimitLabel, CommandLabel, RestoreCommandLabel,
        StopLimitLabel, CommandTimeoutLabel, TrialLabel, FallbackLabel, SearchPathLabel, ContinuousLabel,
    ];

    /// <summary>The words of <see cref="ModeLabel"/> for the mode command with built-in commands.</summary>
    public static IReadOnlyList<string> Presets { get; } = ["postgres", "mariadb", "mysql"];

    /// <summary>The repository of a volume, or of the path of a bind mount.</summary>
    public static string RepositoryOf(string volume)
    {
        if (!LocalMounts.IsBind(volume))
        {
            return VolumePrefix + volume;
        }

        // Backups are found by this name, so it must never change.
        var path = LocalMounts.Normalize(volume);
        var stem = string.Concat(path.TakeLast(MaxStemLength).Select(c => char.IsAsciiLetterOrDigit(c) ? c : '-'));
        var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(path)), 0, 8);
        return $"binds/{stem.Trim('-')}-{hash}";
    }

    /// <summary>The repository that has a volume's snapshots of this mode.</summary>
    public static string RepositoryOf(string volume, BackupMode mode) =>
        mode is BackupMode.Base or BackupMode.Wal ? WalPrefix + RepositoryOf(volume) : RepositoryOf(volume);

    /// <summary>A mode as labels spell it; empty for none.</summary>
    public static string WordOf(BackupMode mode) =>
        mode == BackupMode.Unspecified ? "" : mode.ToString().ToLowerInvariant();

    /// <summary>A snapshot's ID as restic shows it. That of a point in time is never shortened.</summary>
    public static string ShortId(BackupSnapshot snapshot)
    {
        ArgumentNullException.ThrowIfNull(snapshot);
        return snapshot.Replay is { End: > 0 } ? snapshot.Id : snapshot.Id[..Math.Min(8, snapshot.Id.Length)];
    }
}
