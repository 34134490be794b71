using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Commands.Access;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.CommandLine;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>The commands that set machines up over ssh.</summary>
internal static class MachineCommands
{
    private const string PackageHelp =
        "Debian package, folder with one for each architecture, or a release's HTTPS URL";

    public const string DestinationHelp = "ssh destination, [USER@]HOST[:PORT], as root or with passwordless sudo";

    public static Command Create(GlobalOptions globals)
    {
        var name = new Argument<string>("NAME") { Description = "name of the new context" };
        var hosts = new Argument<string[]>("USER@HOST")
        {
            Description = $"{DestinationHelp}; of three or more, the first three become managers, else the first",
            Arity = ArgumentArity.OneOrMore,
        };
        var package = RequiredPackage();
        var encrypts = new Option<bool?>("--encrypt-traffic")
        {
            Description = "encrypt the traffic between nodes, the default; =false to disable",
        };
        var command = new Command("create", "Set machines up over ssh as a new swarm, and save its context")
        {
            name, hosts, package, encrypts,
        };
        var pools = new AddressPoolFlags();
        pools.AddTo(command);
        return WithAction(command, globals, (result, run) =>
        {
            var context = result.GetValue(name)!;
            var creation = new ClusterCreation(
                run, context, result.GetValue(encrypts), () => ContextCommands.MakeCurrent(globals, result, context))
            {
                Pools = ReadPools(pools, result),
            };
            return creation.RunAsync([.. result.GetValue(hosts)!.Select(SshUrl.Of)], result.GetValue(package)!);
        });
    }

    public static Command Add(GlobalOptions globals)
    {
        var host = new Argument<string>("USER@HOST") { Description = DestinationHelp };
        var manager = new Option<bool>("--manager") { Description = "join as a manager" };
        var package = OptionalPackage();
        var command = new Command("add", "Set a machine up over ssh as a new node") { host, manager, package };
        return WithAction(command, globals, (result, run) =>
        {
            var role = result.GetValue(manager) ? NodeRole.Manager : NodeRole.Worker;
            var swarm = SwarmOf(globals, result, run);
            var canAsk = globals.Terminal is { HasInput: true, HasError: true };
            var addition = new NodeAddition(run, swarm, InventoryOf(globals, result, run), role)
            {
                Ask = canAsk ? question => AskAsync(globals, question, run) : null,
            };
            return addition.RunAsync(SshUrl.Of(result.GetValue(host)!), result.GetValue(package));
        });
    }

    public static Command Upgrade(GlobalOptions globals)
    {
        var hosts = new Argument<string[]>("USER@HOST")
        {
            Description = "ssh destinations of the nodes that neither the context nor the swarm knows",
        };
        var package = RequiredPackage();
        var key = UnlockKeyOption();
        var passphrase = new Option<string?>("--passphrase-file")
        {
            Description = "file that holds the backup's passphrase; defaults to the unlock key, or a generated one",
        };
        var ignored = IgnoredProblemsOption();
        var command = new Command("upgrade", "Upgrade all nodes over ssh, one at a time, after a state backup")
        {
            hosts, package, key, passphrase, ignored,
        };
        return WithAction(command, globals, async (result, run) =>
        {
            var options = new UpgradeOptions(result.GetValue(package)!, [.. result.GetValue(hosts)!.Select(SshUrl.Of)])
            {
                UnlockKey = await RestartOptions.ReadKeyAsync(result.GetValue(key), run.Stopping),
                Passphrase = await UpgradeOptions.ReadPassphraseAsync(result.GetValue(passphrase), run.Stopping),
                IgnoredKinds = result.GetValue(ignored)!,
            };
            globals.Manager.AcceptsOldManagers = true;
            var inventory = InventoryOf(globals, result, run);
            return await ClusterUpgrade.RunAsync(run, options, inventory, SelectedSwarm(globals, result, run));
        });
    }

    public static SwarmAccess SwarmOf(GlobalOptions globals, ParseResult result, MachineRun run) =>
        new(globals.Manager.Connect(result, globals.Error), run);

    /// <summary>Null without a context and <c>--socket</c>.</summary>
    public static SwarmAccess? SelectedSwarm(GlobalOptions globals, ParseResult result, MachineRun run)
    {
        var hasSelection = globals.Manager.SelectedContext(result) is not null || globals.Manager.HasSocket(result);
        return hasSelection ? SwarmOf(globals, result, run) : null;
    }

    public static Inventory InventoryOf(GlobalOptions globals, ParseResult result, MachineRun run) =>
        new(run.Contexts, globals.Manager.SelectedContext(result)?.Name);

    public static Option<string?> UnlockKeyOption() =>
        new("--unlock-key-file") { Description = "file that holds the unlock key; required with autolock" };

    public static Option<string[]> IgnoredProblemsOption() => new("--ignore-problem")
    {
        Description = "go on despite a new problem of this kind; can be repeated",
        HelpName = "KIND",
    };

    public static Option<string?> OptionalPackage() => new("--package")
    {
        Description = $"{PackageHelp}; defaults to the package that the managers run",
        HelpName = "PATH",
    };

    private static async Task<bool> AskAsync(GlobalOptions globals, string question, MachineRun run)
    {
        await run.Output.FlushAsync(run.Stopping);
        await globals.Error.WriteAsync($"{question} [y/N] ");
        using var input = new StreamReader(globals.OpenInput());
        return (await input.ReadLineAsync(run.Stopping))?.Trim().ToUpperInvariant() is "Y" or "YES";
    }

    private static AddressPools? ReadPools(AddressPoolFlags flags, ParseResult result)
    {
        try
        {
            return flags.Read(result);
        }
        catch (FormatException e)
        {
            throw new CommandException(e.Message);
        }
    }

    private static Option<string> RequiredPackage() =>
        new("--package") { Description = PackageHelp, HelpName = "PATH", Required = true };

    public static Command WithAction(
        Command command, GlobalOptions globals, Func<ParseResult, MachineRun, Task<int>> action)
    {
        var dryRun = new Option<bool>("--dry-run") { Description = "check the machines, and show what would change" };
        command.Add(dryRun);
        command.SetAction(async (result, cancellationToken) =>
        {
            if (globals.IsJson(result))
            {
                throw new CommandException("--output: this command prints only text");
            }

            using var run = new MachineRun(globals.Output, ContextStore.OfUser(), cancellationToken)
            {
                IsDryRun = result.GetValue(dryRun),
                Live = globals.Live,
            };
            try
            {
                return await action(result, run);
            }
            catch (Exception) when (cancellationToken.IsCancellationRequested)
            {
                var outcome = run.IsDryRun ? "nothing has changed" : "what has begun goes on. Repeat this to resume";
                throw new CommandException($"interrupted; {outcome}");
            }
            catch (RpcException e)
            {
                throw new CommandException(SwarmAccess.Describe(e));
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new CommandException(e.Message);
            }
        });
        return command;
    }
}
