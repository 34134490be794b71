using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary><c>backup undo</c> and <c>backup discard</c>.</summary>
internal static class SetAsideCommands
{
    public static Option<bool> DiscardOption() => new("--discard-former")
    {
        Description = "delete the former content once the restore has succeeded and its services have started",
    };

    public static RestoreControl.RestoreControlClient Connect(GlobalOptions globals, ParseResult result) =>
        new(globals.Connect(result));

    public static Command Undo(GlobalOptions globals)
    {
        var name = NameArgument();
        var partial = new Option<bool>("--partial")
        {
            Description = "leave a volume as it is if its former content is gone, and swap back the others",
        };
        var command = new Command("undo", "Swap back what the last restore has replaced in a project") { name };
        var only = ProjectRestoreCommand.OnlyOption("swap back");
        command.Add(partial);
        command.Add(only);
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = Connect(globals, result);
            var request = new NamedRestoreRequest { Name = result.GetValue(name) };
            request.AllowsPartial = result.GetValue(partial);
            request.Only.AddRange(result.GetValue(only) ?? []);
            var undo = await client.UndoRestoreAsync(request, cancellationToken: cancellationToken);
            RestoreReport.WriteLosses(globals.Error, undo.Volumes);
            RestoreReport.WriteWarnings(globals.Error, undo.Volumes[0]);
            await new RestoreWait(globals, result).FinishAsync(undo.Volumes[0], cancellationToken);
        });
        return command;
    }

    public static Command Discard(GlobalOptions globals)
    {
        var name = NameArgument();
        var command = new Command("discard", "Delete the content that a restore has set aside") { name };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = Connect(globals, result);
            var request = new NamedRestoreRequest { Name = result.GetValue(name) };
            var discarded = await client.DiscardSetAsideAsync(request, cancellationToken: cancellationToken);
            foreach (var row in discarded.Volumes)
            {
                globals.WriteResult(result, row, $"Deleted {RestoreReport.PlaceOf(row)} on {row.TargetNodeName}.");
            }
        });
        return command;
    }

    private static Argument<string> NameArgument() => new("NAME")
    {
        Description = "a project, a volume, a bind mount's path, or a restore's ID from \"swarmctl backup ls\"",
    };
}
