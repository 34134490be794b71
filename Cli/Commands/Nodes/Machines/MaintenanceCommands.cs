using System.CommandLine;
using SwarmOrleans.Cli.Commands.Backups;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using static SwarmOrleans.Cli.Commands.Nodes.MachineCommands;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>The commands that reboot, retire and replace machines.</summary>
internal static class MaintenanceCommands
{
    public static Command Reboot(GlobalOptions globals)
    {
        var nodes = new Argument<string[]>("NODE") { Description = "nodes to reboot; defaults to all" };
        var ifRequired = new Option<bool>("--if-required")
        {
            Description = "reboot only the machines that have /run/reboot-required, after --run",
        };
        var update = new Option<bool>("--update")
        {
            Description = "install system updates with apt, and reboot only the machines that need it",
        };
        var script = new Option<string?>("--run")
        {
            Description = "shell command to run as root on each machine before its reboot",
            HelpName = "COMMAND",
        };
        var hosts = new Option<string[]>("--ssh")
        {
            Description = "ssh destination of a node, if it is unknown or has changed; can be repeated",
            HelpName = "USER@HOST",
        };
        var key = UnlockKeyOption();
        var ignored = IgnoredProblemsOption();
        var command = new Command("reboot", "Reboot machines over ssh, one at a time, and wait until their tasks serve")
        {
            nodes, update, ifRequired, script, hosts, key, ignored,
        };
        return WithAction(command, globals, async (result, run) =>
        {
            if (result.GetValue(script)?.Trim() is "")
            {
                throw new CommandException("--run: must not be empty");
            }

            string[] names = [.. result.GetValue(nodes)!.Select(RequireName)];
            var options = new RebootOptions(names, [.. result.GetValue(hosts)!.Select(SshUrl.Of)])
            {
                Updates = result.GetValue(update),
                IfRequired = result.GetValue(ifRequired) || result.GetValue(update),
                Command = result.GetValue(script)?.ReplaceLineEndings("\n") ?? "",
                UnlockKey = await RestartOptions.ReadKeyAsync(result.GetValue(key), run.Stopping),
                IgnoredKinds = result.GetValue(ignored)!,
            };
            var selected = globals.Manager.IsSelected(result) ? SwarmOf(globals, result, run) : null;
            return await ClusterReboot.RunAsync(run, options, InventoryOf(globals, result, run), selected);
        });
    }

    public static Command Retire(GlobalOptions globals)
    {
        var name = new Argument<string>("NODE");
        var cancel = new Option<bool>("--cancel") { Description = "end the retirement, and keep the node" };
        var ignoresDns = new Option<bool>("--ignore-dns") { Description = "go on although DNS records lead to it" };
        var force = new Option<bool>("--force", "-f")
        {
            Description = "also leave behind the data and services that cannot move; implies --ignore-dns",
        };
        var host = new Option<string?>("--ssh")
        {
            Description = "its ssh destination, if that is unknown or has changed",
            HelpName = "USER@HOST",
        };
        var command = new Command("retire", "Move a node's volumes and tasks away, and take it out of the swarm")
        {
            name, cancel, ignoresDns, force, host,
        };
        return WithAction(command, globals, async (result, run) =>
        {
            var url = result.GetValue(host) is { } given ? SshUrl.Of(given) : null;
            var request = new RetireNodeRequest
            {
                Force = result.GetValue(force),
                IgnoresDns = result.GetValue(ignoresDns),
            };
            var hasOtherFlag = request.Force || request.IgnoresDns || run.IsDryRun || url is not null;
            if (result.GetValue(cancel) && hasOtherFlag)
            {
                throw new CommandException("--cancel: cannot be combined with other flags");
            }

            var swarm = SwarmOf(globals, result, run);
            var node = await swarm.NodeAsync(RequireName(result.GetValue(name)!));
            request.NodeId = node.Id;
            var retirement = new MachineRetirement(run, swarm, InventoryOf(globals, result, run), node);
            return await (result.GetValue(cancel) ? retirement.CancelAsync() : retirement.RunAsync(request, url));
        });
    }

    public static Command Replace(GlobalOptions globals)
    {
        var name = new Argument<string>("NODE") { Description = "node whose machine is dead" };
        var host = new Argument<string>("USER@HOST") { Description = DestinationHelp };
        var package = OptionalPackage();
        var force = new Option<bool>("--force", "-f") { Description = "accept the loss without asking" };
        var newest = ProjectRestoreCommand.NewestOption();
        var command = new Command("replace", "Set a machine up in a dead node's place, and restore that node's data")
        {
            name, host, package, force, newest,
        };
        return WithAction(command, globals, async (result, run) =>
        {
            using var input = new StreamReader(globals.OpenInput());
            var replacement = new MachineReplacement(
                run,
                SwarmOf(globals, result, run),
                InventoryOf(globals, result, run),
                question => result.GetValue(force) ? Task.CompletedTask : ConfirmAsync(question),
                first => new RestoreWait(globals, result) { RemovesSource = true }.FinishAsync(first, run.Stopping))
            {
                TakesNewest = result.GetValue(newest),
            };
            return await replacement.RunAsync(
                RequireName(result.GetValue(name)!), SshUrl.Of(result.GetValue(host)!), result.GetValue(package));

            Task ConfirmAsync(string question) =>
                MaintenanceCommands.ConfirmAsync(globals, input, question, "the node was not replaced", run);
        });
    }

    // An empty name is the start of every ID.
    private static string RequireName(string name) =>
        name.Length > 0 ? name : throw new CommandException("NODE: must not be empty");

    /// <summary>Throws unless the user agrees.</summary>
    public static async Task ConfirmAsync(
        GlobalOptions globals, TextReader input, string question, string refusal, MachineRun run)
    {
        await run.Output.FlushAsync(run.Stopping);
        await globals.Error.WriteAsync($"{question} [y/N] ");
        if (await input.ReadLineAsync(run.Stopping) is not { } answer)
        {
            await globals.Error.WriteLineAsync();
            throw new CommandException("there is no answer on standard input; pass --force");
        }

        if (answer.Trim().ToUpperInvariant() is not ("Y" or "YES"))
        {
            throw new CommandException(refusal);
        }
    }
}
