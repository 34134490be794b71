using SwarmOrleans.Cli.Commands.Backups;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>The flags that <c>cluster upgrade</c> and <c>cluster reboot</c> share.</summary>
/// <param name="Work">Which of the two it is, for messages.</param>
/// <param name="RunningTasks">Those that outlast a restart, likewise.</param>
internal abstract record RestartOptions(string Work, string RunningTasks)
{
    public UnlockKey? UnlockKey { get; init; }

    public string[] IgnoredKinds { get; init; } = [];

    /// <summary>Whether a problem that has appeared since a restart stops this command.</summary>
    public abstract bool IsStoppedBy(Problem problem);

    /// <summary>Also reads the whole output of <c>cluster unlock-key</c>.</summary>
    public static async Task<UnlockKey?> ReadKeyAsync(string? file, CancellationToken cancellationToken)
    {
        var text = await BackupCommands.ReadAsync(file, cancellationToken);
        try
        {
            return file is null ? null : UnlockKey.Parse(text.Split()[^1]);
        }
        catch (FormatException e)
        {
            throw new CommandException($"--unlock-key-file: {e.Message}");
        }
    }
}
