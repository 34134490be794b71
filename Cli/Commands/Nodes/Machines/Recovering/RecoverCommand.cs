using System.CommandLine;
using System.Globalization;
using SwarmOrleans.Cli.Commands.Access;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.CommandLine;
using SwarmOrleans.Compose.Grammars;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>The command line of <c>swarmctl cluster recover</c>.</summary>
internal sealed class RecoverCommand(GlobalOptions globals)
{
    private const string From = "--from";

    private readonly TargetFlags _target = new();
    private readonly Option<string?> _key = MachineCommands.UnlockKeyOption();
    private readonly Option<bool> _force = new("--force", "-f") { Description = "accept the loss without asking" };

    private readonly Argument<string?> _name = new("NAME")
    {
        Description = $"the swarm's context; without {From}, it defaults to the current one",
        Arity = ArgumentArity.ZeroOrOne,
    };

    private readonly Argument<string[]> _hosts = new("USER@HOST")
    {
        Description = $"with {From}, the fresh machine; otherwise the managers that the context does not know",
    };

    private readonly Option<string?> _package = new("--package")
    {
        Description = "Debian package, folder or a release's HTTPS URL; defaults to the context's last",
        HelpName = "PATH",
    };

    private readonly Option<string?> _before = new("--before")
    {
        Description = "use no backup after this time, such as 2030-01-01T12:00:00Z, or 24h for a day ago",
        HelpName = "TIME",
    };

    private readonly Option<string?> _nodeWait = new("--node-wait")
    {
        Description = "how long to wait for other nodes before their volumes are restored here; 1m if it had any",
        HelpName = "DURATION",
    };

    private readonly Option<string[]> _rehearse = new("--rehearse")
    {
        Description = "test the backups: start only these services or stacks, with the context NAME-rehearsal",
        HelpName = "SERVICE_OR_STACK",
        Arity = ArgumentArity.OneOrMore,
        AllowMultipleArgumentsPerToken = true,
    };

    public static Command Create(GlobalOptions globals) => new RecoverCommand(globals).Create();

    private Command Create()
    {
        const string Description = $"Repair lost quorum over ssh, or with {From}, recover a swarm from its backups";
        var command = new Command("recover", Description) { _name, _hosts };
        _target.AddTo(command, From, "backup target");
        Option[] options = [_package, _before, _nodeWait, _rehearse, _key, _force];
        Array.ForEach(options, command.Add);
        return MachineCommands.WithAction(command, globals, async (result, run) =>
        {
            using var input = new StreamReader(globals.OpenInput());
            var urls = result.GetValue(_hosts)!.Select(SshUrl.Of).ToList();
            if (ReadRecovery(result, urls, run) is { } recovery)
            {
                var fromBackups = new BackupRecovery(run, recovery, ConfirmAsync)
                {
                    UseContext = () => ContextCommands.MakeCurrent(globals, result, recovery.Name),
                };
                return await fromBackups.RunAsync();
            }

            var name = result.GetValue(_name) is { } given
                ? run.Contexts.Get(given).Name
                : globals.Manager.SelectedContext(result)?.Name
                    ?? throw new CommandException("NAME: is required without a current context; see: swarmctl context");
            var key = await RestartOptions.ReadKeyAsync(result.GetValue(_key), run.Stopping);
            return await new QuorumRepair(run, name, key, ConfirmAsync).RunAsync(urls);

            Task ConfirmAsync(string question) => result.GetValue(_force)
                ? Task.CompletedTask
                : MaintenanceCommands.ConfirmAsync(globals, input, question, "the swarm was not recovered", run);
        });
    }

    // Null for the repair of lost quorum.
    private RecoveryOptions? ReadRecovery(ParseResult result, List<string> urls, MachineRun run)
    {
        try
        {
            if (_target.IsGiven(result))
            {
                return ReadOptions(result, urls, run.Time.GetUtcNow());
            }
        }
        catch (Exception e) when (e is FormatException or InvalidValueException)
        {
            throw new CommandException(e.Message);
        }

        Option[] ofBackups = [_package, _before, _nodeWait, _rehearse];
        if (Array.Find(ofBackups, option => result.GetResult(option) is { Implicit: false }) is { } needless)
        {
            throw new CommandException($"{needless.Name}: needs {From}");
        }

        return null;
    }

    private RecoveryOptions ReadOptions(ParseResult result, List<string> urls, DateTimeOffset now)
    {
        if (result.GetValue(_name) is not { } name || urls is not [var url])
        {
            throw new CommandException($"{From}: needs the context's NAME, and the USER@HOST of one fresh machine");
        }

        if (result.GetValue(_key) is not null)
        {
            throw new CommandException($"{_key.Name}: is not used with {From}, since the backup has the key");
        }

        var (access, password) = _target.Read(result);
        if (result.GetValue(_nodeWait) is { } nodeWait)
        {
            Durations.Parse(_nodeWait.Name, nodeWait);
        }

        return new RecoveryOptions(name, url, access.Url, _target.FilesOf(access, password))
        {
            PackagePath = result.GetValue(_package),
            Before = ReadBefore(result, now),
            NodeWait = result.GetValue(_nodeWait),
            Rehearsed = [.. (result.GetValue(_rehearse) ?? []).Order(StringComparer.Ordinal)],
        };
    }

    // The machine may have another time zone. An age stays as it is, so that the same command resumes.
    private string? ReadBefore(ParseResult result, DateTimeOffset now)
    {
        if (result.GetValue(_before) is not { } text)
        {
            return null;
        }

        var time = Timestamps.Parse(_before.Name, text, now);
        if (time.ToDateTimeOffset() > now)
        {
            var future = $"{_before.Name}: {time.ToDateTimeOffset():u} is in the future";
            if (globals.Terminal.HasInput)
            {
                throw new CommandException($"{future}; check its time zone");
            }

            globals.Error.WriteLine($"Warning: {future}, so the newest data is restored");
        }

        var isAge = !time.Equals(Timestamps.Parse(_before.Name, text, now.AddSeconds(1)));
        return isAge ? text : time.ToDateTime().ToString("O", CultureInfo.InvariantCulture);
    }
}
