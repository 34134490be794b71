using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.CommandLine;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary><c>swarmctl backup</c>: scheduled backups of the cluster state, the images and the volumes.</summary>
internal static class OffsiteBackupCommands
{
    public static Command Create(GlobalOptions globals) =>
        new("backup", "Manage off-site backups of the cluster state, images and volumes")
        {
            Enable(globals),
            Disable(globals),
            List(globals),
            Run(globals),
            Accept(globals),
            new ProjectRestoreCommand(globals).Create(),
            SetAsideCommands.Undo(globals),
            SetAsideCommands.Discard(globals),
            CheckCommand.Create(globals),
            VerifyCommand.Create(globals),
        };

    public static BackupControl.BackupControlClient Connect(GlobalOptions globals, ParseResult result) =>
        new(globals.Connect(result));

    public static Argument<string[]> NamesArgument() => new("NAME")
    {
        Description = "a volume, state or images; all by default",
        Arity = ArgumentArity.ZeroOrMore,
    };

    private static Option<bool> DetachOption() =>
        new("--detach", "-d") { Description = "do not wait for the backups" };

    private static Command Enable(GlobalOptions globals)
    {
        var target = new TargetFlags();
        var settings = new SettingsFlags();
        var detach = DetachOption();
        var command = new Command("enable", "Turn on backups, or change the given settings, and make a trial run");
        target.AddTo(command);
        settings.AddTo(command);
        command.Add(detach);
        command.SetAction(async (result, cancellationToken) =>
        {
            var request = new EnableBackupsRequest { Settings = settings.Read(result) };
            request.ExplicitRetention = settings.ReadExplicit(result);
            request.Omitted = settings.ReadOmitted(result);
            try
            {
                var (access, password) = target.Read(result);
                request.Access = access;
                request.Password = password;
            }
            catch (FormatException e)
            {
                throw new CommandException(e.Message);
            }

            var client = Connect(globals, result);
            var run = await client.EnableBackupsAsync(request, cancellationToken: cancellationToken);
            var output = globals.IsJson(result) ? globals.Error : globals.Output;
            await output.WriteLineAsync($"Backups to {request.Access.Url} are enabled.");
            await output.WriteLineAsync(
                "Keep the password and the credentials outside the cluster: a recovery needs them.");
            var prefix = "backups are enabled, but in the trial run ";
            await FinishAsync(globals, result, run, result.GetValue(detach), prefix, cancellationToken);
        });
        return command;
    }

    private static Command Disable(GlobalOptions globals)
    {
        var command = new Command("disable", "Turn off backups and forget the credentials; existing backups stay");
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = new BackupControl.BackupControlClient(globals.Connect(result));
            var off = await client.DisableBackupsAsync(new DisableBackupsRequest(), null, null, cancellationToken);
            var text = off.Url.Length > 0 ? $"Backups are off. Those in {off.Url} stay." : "Backups were already off.";
            globals.WriteResult(result, off, text);
        });
        return command;
    }

    private static Command List(GlobalOptions globals)
    {
        var name = new Argument<string?>("NAME")
        {
            Description = "list the backups that the target has of this volume, of state or of images",
            Arity = ArgumentArity.ZeroOrOne,
        };
        var command = new Command("ls", "List the last good backup of everything, or all backups of one") { name };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = Connect(globals, result);
            if (result.GetValue(name) is { } repository)
            {
                var request = new ListSnapshotsRequest { Name = repository };
                var found = await client.ListSnapshotsAsync(request, cancellationToken: cancellationToken);
                if (found.UnreadableIds.Count > 0)
                {
                    var ids = CheckCommand.ShortIds(found.UnreadableIds);
                    await globals.Error.WriteLineAsync($"Warning: unreadable backups: {ids}");
                }

                if (globals.IsJson(result))
                {
                    globals.WriteJson(found.Snapshots);
                    return;
                }

                BackupListing.WriteSnapshots(globals.Output, found.Snapshots);
                foreach (var range in found.Ranges)
                {
                    await globals.Output.WriteLineAsync($"--before is exact from {RecoveryListing.RangeOf(range)}.");
                }

                return;
            }

            var list = await client.ListBackupsAsync(new ListBackupsRequest(), cancellationToken: cancellationToken);
            if (globals.IsJson(result))
            {
                globals.WriteJson(list);
                return;
            }

            BackupListing.Write(globals.Output, list);
        });
        return command;
    }

    private static Command Run(GlobalOptions globals)
    {
        var names = NamesArgument();
        var detach = DetachOption();
        var command = new Command("run", "Back up now") { names, detach };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = Connect(globals, result);
            var request = new RunBackupsRequest { Names = { result.GetValue(names) ?? [] } };
            var run = await client.RunBackupsAsync(request, cancellationToken: cancellationToken);
            await FinishAsync(globals, result, run, result.GetValue(detach), "", cancellationToken);
        });
        return command;
    }

    private static Command Accept(GlobalOptions globals)
    {
        var names = new Argument<string[]>("NAME")
        {
            Description = "a volume or bind mount whose last backup is doubtful",
            Arity = ArgumentArity.OneOrMore,
        };
        var detach = DetachOption();
        var command = new Command("accept", "Accept doubtful content as right, and back it up") { names, detach };
        command.SetAction(async (result, cancellationToken) =>
        {
            var request = new RunBackupsRequest { Names = { result.GetValue(names)! }, AcceptsDoubtful = true };
            var run = await Connect(globals, result).RunBackupsAsync(request, cancellationToken: cancellationToken);
            await FinishAsync(globals, result, run, result.GetValue(detach), "", cancellationToken);
        });
        return command;
    }

    private static async Task FinishAsync(
        GlobalOptions globals,
        ParseResult result,
        RunBackupsResponse run,
        bool detaches,
        string errorPrefix,
        CancellationToken cancellationToken)
    {
        foreach (var warning in run.Warnings)
        {
            await globals.Error.WriteLineAsync($"Warning: {warning}");
        }

        if (detaches)
        {
            globals.WriteResult(result, run, "Requested the backups. Run \"swarmctl backup ls\" to check progress.");
            return;
        }

        var failures = await new BackupWait(globals, result).RunAsync(run.Ids, cancellationToken);
        failures.ForEach(globals.Error.WriteLine);
        if (failures.Count > 0)
        {
            throw new CommandException($"{errorPrefix}{failures.Count} of {run.Ids.Count} backups failed");
        }
    }
}
