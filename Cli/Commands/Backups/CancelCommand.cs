using System.CommandLine;
using SwarmOrleans.Cli.Commands.Volumes;
using SwarmOrleans.Cli.Contexts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary><c>volume cancel</c>.</summary>
internal static class CancelCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var node = LocalVolumeClient.NodeOption();
        var command = new Command("cancel", "Cancel a local volume's move, backup or restore") { new Argument<string>("VOLUME"), node };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.LocalVolumes(result);
            var ended = await client.CancelVolumeOperationAsync(await ClaimCommands.RequestAsync(globals, result, node, null, cancellationToken), cancellationToken: cancellationToken);
            if (ended.RestoreId.Length > 0)
            {
                await new RestoreWait(globals, result).FinishCancelledAsync(ended, cancellationToken);
                return;
            }

            globals.WriteResult(result, ended, ended.Error.Length > 0 ? $"Rolled back the {ended.Title}." : $"The {ended.Title} has already taken effect, and was not rolled back.");
        });
        return command;
    }
}
