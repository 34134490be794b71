using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary><c>swarmctl stack ps</c>. Each task is followed by its predecessors.</summary>
internal static class StackTasksCommand
{
    private static readonly ListFormat Fields = new("ID", "Name", "Image", "Node", "DesiredState", "CurrentState", "Error", "Ports");

    public static Command Create(GlobalOptions globals)
    {
        var stack = new Argument<string>("STACK");
        var flags = new ListFlags("id", "name", "label", "service", "node", "desired-state");
        var isWhole = new Option<bool>("--no-trunc") { Description = "do not truncate IDs, digests and errors (with --format or --quiet)" };
        var command = new Command("ps", "List the tasks of a stack") { stack, isWhole };
        flags.AddTo(command);
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.Client(result);
            var services = await StackServices.ListAsync(client, result.GetValue(stack)!, leaving: false, cancellationToken);
            if (services.Count == 0)
            {
                throw new CommandException($"stack {result.GetValue(stack)} not found");
            }

            var nodes = (await client.ListNodesAsync(new ListNodesRequest(), cancellationToken: cancellationToken)).Nodes;
            var request = new ListTasksRequest { Filters = FilterOf(flags.Filters(result), services, nodes) };
            var tasks = request.Filters is null ? [] : TaskTable.Sort((await client.ListTasksAsync(request, cancellationToken: cancellationToken)).Tasks).ToList();
            if (globals.IsJson(result))
            {
                globals.WriteJson(tasks);
            }
            else if (flags.Format(result) is null && !flags.IsQuiet(result))
            {
                await TaskTable.WriteAsync(globals, client, tasks, all: true, result, cancellationToken);
            }
            else
            {
                var format = flags.Format(result) ?? "table";
                var names = globals.ShowsIds(result) ? [] : nodes.ToDictionary(n => n.Id, Lookup.NameOf);
                Fields.Write(globals.Output, format, flags.IsQuiet(result), tasks.Select((task, i) => FieldsOf(
                    task, names, result.GetValue(isWhole), globals.ShowsIds(result), isOld: ListFormat.IsTable(format) && i > 0 && SlotOf(task) == SlotOf(tasks[i - 1]))));
            }
        });
        return command;
    }

    // Null when none of the stack's tasks can match.
    private static ListTasksRequest.Types.Filters? FilterOf(ILookup<string, string> given, IReadOnlyList<Service> services, IReadOnlyList<Node> nodes)
    {
        var own = services.Where(s => !given["service"].Any() || given["service"].Any(name => s.Id.StartsWith(name, StringComparison.Ordinal) || s.Spec.Annotations.Name == name)).ToList();
        if (own.Count == 0)
        {
            own = [.. services.Where(service => given["service"].Contains(ShortNames.Of(service)))];
        }

        var filter = new ListTasksRequest.Types.Filters
        {
            ServiceIds = { own.Select(s => s.Id) },
            IdPrefixes = { given["id"] },
            NamePrefixes = { given["name"] },
            DesiredStates = { given["desired-state"].Select(StateOf) },
            NodeIds =
            {
                given["node"].Select(name => nodes.FirstOrDefault(n => n.Id == name || Lookup.NameOf(n) == name)?.Id ?? throw new InvalidValueException("--filter", name, "is not a node")),
            },
        };
        ListFlags.AddLabels(filter.Labels, given["label"]);
        return own.Count > 0 ? filter : null;
    }

    private static TaskState StateOf(string word) => Enum.GetValues<TaskState>().Where(s => s.ToString().Equals(word, StringComparison.OrdinalIgnoreCase)).ToList() is [var state]
        ? state
        : throw new InvalidValueException("--filter", word, "is not a task state; use running, shutdown or accepted");

    private static (string, ulong, string) SlotOf(SwarmTask task) => (task.ServiceId, task.Slot, task.Slot == 0 ? task.NodeId : "");

    private static Dictionary<string, object?> FieldsOf(SwarmTask task, Dictionary<string, string> nodes, bool isWhole, bool showsIds, bool isOld)
    {
        var (image, error) = (task.Spec?.Container?.Image ?? "", task.Status?.Err ?? "");
        var place = task.Slot == 0 ? task.NodeId : $"{task.Slot}";
        return new()
        {
            ["ID"] = isWhole ? task.Id : DockerText.ShortId(task.Id),
            ["Name"] = $"{(isOld ? " \\_ " : "")}{(showsIds ? task.ServiceId : task.ServiceAnnotations?.Name)}.{place}",
            ["Image"] = isWhole ? image : DockerText.WithoutDigest(image),
            ["Node"] = nodes.GetValueOrDefault(task.NodeId, task.NodeId),
            ["DesiredState"] = DockerText.Of(task.DesiredState),
            ["CurrentState"] = task switch
            {
                { IsLost: true } => "Lost",
                { Status.IsUnconfirmed: true } => "Unconfirmed",
                _ => DockerText.WithAge(task.Status, TimeProvider.System.GetUtcNow()),
            },
            ["Error"] = error.Length == 0 ? "" : $"\"{(isWhole ? error : DockerText.Shorten(error))}\"",
            ["Ports"] = DockerText.TaskPorts(task.Status?.PortStatus?.Ports ?? []),
        };
    }
}
