using System.CommandLine;
using SwarmOrleans.Cli.Commands.Volumes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Backups;

/// <summary><c>backup restore</c>.</summary>
internal sealed class ProjectRestoreCommand(GlobalOptions globals)
{
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(10);

    private readonly Argument<string?> _project = new("PROJECT")
    {
        Description = "Compose project or stack",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Option<string?> _lostNode = new("--lost-node")
    {
        Description = "restore all that this dead node held, or the project's part of it",
    };

    private readonly Option<string?> _node =
        LocalVolumeClient.NodeOption("node that gets the data of dead nodes; by default the manager chooses");

    private readonly Option<string?> _origin = new("--backup-of")
    {
        Description = "fill the project from the backups of this other one; its databases keep their passwords",
        HelpName = "PROJECT",
    };

    private readonly Option<string[]> _only = OnlyOption("restore");
    private readonly Option<string?> _before = BeforeOption();
    private readonly Option<bool> _newest = NewestOption();

    private readonly Option<string[]> _backups = new("--backup")
    {
        Description = "use this backup for its volume: an ID from \"swarmctl backup ls NAME\"",
    };

    private readonly Option<bool> _force = new("--force", "-f") { Description = "replace data without asking" };
    private readonly Option<bool> _dryRun = new("--dry-run") { Description = "only show what would be restored" };
    private readonly Option<bool> _discard = SetAsideCommands.DiscardOption();
    private readonly Option<bool> _skip = SkipOption();

    public static Option<string?> BeforeOption() => new("--before")
    {
        Description = "use no backup after this time, such as 2030-01-01T12:00:00Z, or 24h for a day ago; "
            + "continuous backups restore exactly the earlier commits",
    };

    public static Option<string[]> OnlyOption(string verb) => new("--only")
    {
        Description = $"{verb} only this volume or bind mount, or those of this service; can be repeated",
        HelpName = "SERVICE|VOLUME",
    };

    public static Option<bool> NewestOption() => new("--newest")
    {
        Description = "give each volume its newest data, and not that of the last run that has them all",
    };

    public static Option<bool> SkipOption() => new("--skip-unreadable")
    {
        Description = "use the latest intact backup if a later one may be damaged or unreadable",
    };

    public Command Create()
    {
        var command = new Command(
            "restore", "Restore the data of a project or a dead node, and set aside what it replaces")
        {
            _project, _lostNode, _origin, _only, _node, _before, _newest, _backups, _force, _dryRun, _discard, _skip,
        };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var request = await ReadAsync(result, cancellationToken);
        var client = SetAsideCommands.Connect(globals, result);
        var list = await PlanAsync(client, request, cancellationToken);
        var rows = list.Volumes;
        var output = globals.IsJson(result) ? globals.Error : globals.Output;
        RestoreReport.WritePlan(output, rows, TimeProvider.System.GetUtcNow());
        await output.FlushAsync(cancellationToken);
        foreach (var row in rows)
        {
            RestoreReport.WriteWarnings(globals.Error, row);
        }

        if (result.GetValue(_dryRun))
        {
            globals.WriteJson(globals.IsJson(result) ? rows : []);
            RequireNone(list.Refusals);
            return;
        }

        foreach (var refusal in list.Refusals)
        {
            await globals.Error.WriteLineAsync($"Warning: {refusal}");
        }

        if (request.DryRun)
        {
            request.DryRun = false;
            request.RefusesFuture = false;
            request.Force = rows.Any(row => row.Progress.ReplacesData);
            if (request.Force)
            {
                await ConfirmAsync(request, cancellationToken);
            }

            // A backup that was made meanwhile must not take the place of the one that was shown.
            request.Snapshots.AddRange(rows.Select(row => row.Snapshot?.Id).OfType<string>());
            request.Before ??= rows.Select(row => row.Snapshot?.Time).MaxBy(time => time?.Seconds);
            list = await client.StartRestoreAsync(request, cancellationToken: cancellationToken);
        }

        await FinishAllAsync(result, list, cancellationToken);
    }

    private static void RequireNone(IReadOnlyCollection<string> failures)
    {
        if (failures.Count > 0)
        {
            throw new CommandException(string.Join(Environment.NewLine, failures));
        }
    }

    private async Task<VolumeRestoreList> PlanAsync(
        RestoreControl.RestoreControlClient client, StartRestoreRequest request, CancellationToken cancellationToken)
    {
        using var call = client.StartRestoreAsync(request, cancellationToken: cancellationToken);
        try
        {
            return await call.ResponseAsync.WaitAsync(QuietTime, TimeProvider.System, cancellationToken);
        }
        catch (TimeoutException)
        {
            await globals.Error.WriteLineAsync(
                "Reading the backups, and waiting until each node of the data has answered or is DOWN...");
            return await call.ResponseAsync;
        }
    }

    // The restores of a lost node's projects run at the same time.
    private async Task FinishAllAsync(ParseResult result, VolumeRestoreList list, CancellationToken cancellationToken)
    {
        var failures = list.Refusals.ToList();
        var restores = list.Volumes.Where(row => row.Plan is not null).ToList();
        var hasSeveral = restores.Count + failures.Count > 1;
        foreach (var first in restores)
        {
            try
            {
                await new RestoreWait(globals, result).FinishAsync(first, cancellationToken);
            }
            catch (CommandException e) when (hasSeveral && !cancellationToken.IsCancellationRequested)
            {
                var projects = string.Join(", ", first.Progress.Projects);
                failures.Add(projects.Length > 0 ? $"project {projects}: {e.Message}" : e.Message);
            }
        }

        RequireNone(failures);
    }

    private async Task<StartRestoreRequest> ReadAsync(ParseResult result, CancellationToken cancellationToken)
    {
        if (result.GetValue(_project) is "" || (result.GetValue(_project) ?? result.GetValue(_lostNode)) is null)
        {
            throw new CommandException("specify PROJECT or --lost-node");
        }

        if (result.GetValue(_origin) is "")
        {
            throw new CommandException($"{_origin.Name}: must not be empty");
        }

        var before = result.GetValue(_before);
        return new StartRestoreRequest
        {
            Project = result.GetValue(_project) ?? "",
            BackupOf = result.GetValue(_origin) ?? "",
            Before = before is null ? null : Timestamps.Parse(_before.Name, before, TimeProvider.System.GetUtcNow()),
            LostNodeId = await globals.NodeIdAsync(result, _lostNode, cancellationToken),
            NodeId = await globals.NodeIdAsync(result, _node, cancellationToken),
            Snapshots = { result.GetValue(_backups) ?? [] },
            Only = { result.GetValue(_only) ?? [] },
            RefusesFuture = globals.Terminal.HasInput,
            Force = result.GetValue(_force),
            DiscardsFormer = result.GetValue(_discard),
            SkipsUnreadable = result.GetValue(_skip),
            SeparatesProjects = true,
            Newest = result.GetValue(_newest),
            DryRun = result.GetValue(_dryRun) || !result.GetValue(_force),
        };
    }

    private async Task ConfirmAsync(StartRestoreRequest request, CancellationToken cancellationToken)
    {
        var fate = request.DiscardsFormer ? "deleted after a success" : "set aside";
        await globals.Error.WriteAsync($"Stop the services and replace this data? It is {fate}. [y/N] ");
        using var reader = new StreamReader(globals.OpenInput());
        if (await reader.ReadLineAsync(cancellationToken) is not { } answer)
        {
            await globals.Error.WriteLineAsync();
            throw new CommandException("there is no answer on standard input; pass --force");
        }

        if (answer.Trim().ToUpperInvariant() is not ("Y" or "YES"))
        {
            throw new CommandException("nothing was restored");
        }
    }
}
