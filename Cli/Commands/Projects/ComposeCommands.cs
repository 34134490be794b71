using System.CommandLine;
using SwarmOrleans.Cli.Commands.Stacks;
using SwarmOrleans.Compose.Stacks;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Commands.Projects;

/// <summary><c>swarmctl compose</c>. A deployed project is an ordinary stack.</summary>
internal static class ComposeCommands
{
    public static Command Create(GlobalOptions globals)
    {
        var input = new ProjectInput(globals);
        var command = new Command("compose", "Run Compose projects on the cluster")
        {
            new ComposeUpCommand(globals, input).Create(),
            ComposeDownCommand.Create(globals, input),
            List(globals, input),
            LogCommands.OfProject(globals, async (result, names, stop) => await ServicesAsync(globals.Client(result), await input.ReadNameAsync(result, stop), names, stop)),
            Config(globals, input),
            new Exec.ExecCommand(globals, isRun: false, input),
            new Exec.ExecCommand(globals, isRun: true, input),
        };
        input.AddTo(command);
        return command;
    }

    public static Argument<string[]> ServicesArgument() => new("SERVICE") { Arity = ArgumentArity.ZeroOrMore };

    private static Command Config(GlobalOptions globals, ProjectInput input)
    {
        var services = ServicesArgument();
        var quiet = new Option<bool>("--quiet", "-q") { Description = "only validate" };
        var names = new Option<bool>("--services") { Description = "print the service names, one per line" };
        var format = new Option<string>("--format") { Description = "output format", DefaultValueFactory = _ => "yaml" };
        format.AcceptOnlyFromAmong("yaml", "json");
        var command = new Command("config", "Validate the project and print it as one file, with variables, includes and paths resolved") { services, quiet, names, format };
        command.SetAction(async (result, cancellationToken) =>
        {
            var project = (await input.OpenAsync(result, result.GetValue(services)!, cancellationToken)).Read(readsContent: false);
            StackReport.Warn(globals, project.Stack.Notes.Concat(project.Unsupported));
            await (globals.Terminal.HasOutput ? globals.Output : globals.Output.Raw).WriteAsync(result.GetValue(quiet) ? ""
                : result.GetValue(names) ? string.Concat(project.Services.Selected.Select(s => $"{s}\n"))
                : project.Print(globals.IsJson(result) || result.GetValue(format) == "json"));
        });
        return command;
    }

    private static Command List(GlobalOptions globals, ProjectInput input)
    {
        var services = ServicesArgument();
        var all = new Option<bool>("--all", "-a") { Description = "also show tasks that were replaced" };
        var quiet = new Option<bool>("--quiet", "-q") { Description = "only show task IDs" };
        var command = new Command("ps", "List the tasks of the project") { services, all, quiet };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.Client(result);
            var found = await ServicesAsync(client, await input.ReadNameAsync(result, cancellationToken), result.GetValue(services)!, cancellationToken);
            var tasks = TaskTable.Sort((await StackState.ReadAsync(client, found, cancellationToken)).SelectMany(s => result.GetValue(all) ? s.Tasks : s.Latest)).ToList();
            if (globals.IsJson(result))
            {
                globals.WriteJson(tasks);
            }
            else if (result.GetValue(quiet))
            {
                tasks.ForEach(t => globals.Output.WriteLine(t.Id));
            }
            else
            {
                await TaskTable.WriteAsync(globals, client, tasks, all: true, globals.ShowsIds(result), cancellationToken);
                StackReport.Warn(globals, found.Where(s => s.DependencyWait is not null).Select(s => $"{s.Spec.Annotations.Name}: {s.DependencyWait.Message}"));
            }
        });
        return command;
    }

    private static async Task<IReadOnlyList<Service>> ServicesAsync(ControlRpc.ControlClient client, string project, string[] names, CancellationToken cancellationToken)
    {
        var services = await StackCommands.ServicesOfAsync(client, project, leaving: false, cancellationToken);
        return services.Count == 0 ? throw new CommandException($"project {project} is not deployed")
            : names.Length == 0 ? services
            : [.. names.Distinct().Select(n => services.FirstOrDefault(s => s.Spec.Annotations.Name == StackNames.Scoped(project, n)) ?? throw new CommandException($"project {project} has no service {n}"))];
    }
}
