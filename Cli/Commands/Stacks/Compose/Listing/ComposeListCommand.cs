using System.CommandLine;
using System.Text.Json.Nodes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Compose.Stacks;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary><c>swarmctl compose ls</c>. Every stack is a project for the commands that need no files.</summary>
internal static class ComposeListCommand
{
    public static Command Create(GlobalOptions globals)
    {
        var all = new Option<bool>("--all", "-a") { Description = "also show projects of which nothing runs" };
        var quiet = new Option<bool>("--quiet", "-q") { Description = "only show names" };
        var format = new Option<string>("--format") { Description = "output format" };
        format.AcceptOnlyFromAmong("table", "json");
        var command = new Command("ls", "List the projects and other stacks that run") { all, quiet, format };
        command.SetAction(async (result, cancellationToken) =>
        {
            var states = await StackState.ReadAsync(globals.Connect(result), stack: "", cancellationToken);
            var projects = states.GroupBy(state => state.Service.Spec.Annotations.Labels[StackNames.StackLabel])
                .Where(project => result.GetValue(all) || project.SelectMany(s => s.Latest).Any(ContainerRow.IsUp))
                .OrderBy(project => project.Key, StringComparer.Ordinal)
                .ToList();
            if (result.GetValue(quiet))
            {
                projects.ForEach(project => globals.Output.WriteLine(project.Key));
            }
            else if (result.GetValue(format) == "json" || globals.IsJson(result))
            {
                var items = projects.Select(p => new JsonObject { ["Name"] = p.Key, ["Status"] = StatusOf(p) });
                await globals.Output.WriteLineAsync(new JsonArray([.. items]).ToJsonString());
            }
            else
            {
                var table = new TextTable("Name", "Status");
                projects.ForEach(project => table.Add(project.Key, StatusOf(project)));
                table.WriteTo(globals.Output);
            }
        });
        return command;
    }

    // Such as "exited(1), running(2)".
    private static string StatusOf(IEnumerable<ServiceState> services)
    {
        var counts = services.SelectMany(state => state.Latest)
            .CountBy(ContainerFacts.StateOf)
            .OrderBy(count => count.Key, StringComparer.Ordinal);
        return string.Join(", ", counts.Select(count => $"{count.Key}({count.Value})").DefaultIfEmpty("no tasks"));
    }
}
