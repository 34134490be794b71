using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Compose.Grammars;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary>The part of <c>volume restore</c> that takes an off-site backup.</summary>
internal sealed class FromBackupFlags(GlobalOptions globals)
{
    private readonly Option<string?> _backup = new("--from-backup")
    {
        Description = "restore an off-site backup instead: latest, or an ID from \"swarmctl backup ls VOLUME\"",
    };

    private readonly Option<string?> _origin = new("--backup-of")
    {
        Description = "take the backup of this other volume or bind mount, which stays as it is",
    };

    private readonly Option<string?> _before = ProjectRestoreCommand.BeforeOption();
    private readonly Option<bool> _skip = ProjectRestoreCommand.SkipOption();

    public void AddTo(Command command)
    {
        command.Add(_backup);
        command.Add(_origin);
        command.Add(_skip);
        command.Add(_before);
    }

    /// <exception cref="CommandException">A flag would have no effect.</exception>
    public bool AreGiven(ParseResult result)
    {
        var isGiven = (result.GetValue(_backup) ?? result.GetValue(_before)) is not null;
        if (!isGiven && HasBackupFlags(result))
        {
            throw new CommandException($"{_origin.Name} and {_skip.Name} need {_backup.Name}");
        }

        if (result.GetValue(_origin) is "")
        {
            throw new CommandException($"{_origin.Name}: must not be empty");
        }

        return isGiven;
    }

    public async Task RestoreAsync(ParseResult result, LocalVolumeRequest volume, CancellationToken cancellationToken)
    {
        var client = OffsiteBackupCommands.Connect(globals, result);
        var request = new RestoreFromBackupRequest
        {
            Volume = volume.Volume,
            Snapshot = result.GetValue(_backup) ?? "latest",
            NodeId = volume.NodeId,
            FromNodeId = volume.FromNodeId,
            Force = volume.Force,
            DiscardsFormer = volume.DiscardsFormer,
            BackupOf = result.GetValue(_origin) ?? "",
            SkipsUnreadable = result.GetValue(_skip),
            RefusesFuture = globals.Terminal.HasInput,
        };
        if (result.GetValue(_before) is { } before)
        {
            request.Before = Timestamps.Parse(_before.Name, before, TimeProvider.System.GetUtcNow());
        }

        var restore = await client.RestoreFromBackupAsync(request, cancellationToken: cancellationToken);
        RestoreReport.WriteLosses(globals.Error, [restore]);
        RestoreReport.WriteWarnings(globals.Error, restore);
        await new RestoreWait(globals, result).FinishAsync(restore, cancellationToken);
    }

    private bool HasBackupFlags(ParseResult result) => result.GetValue(_origin) is not null || result.GetValue(_skip);
}
