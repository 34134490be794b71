using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Cli.Commands.Lifecycle;

/// <summary><c>swarmctl compose top</c>.</summary>
internal sealed class ComposeTopCommand(GlobalOptions globals, ProjectInput input)
{
    private const int ParallelCalls = 8;

    private readonly Argument<string[]> _services = ProjectInput.ServicesArgument();

    public Command Create()
    {
        var command = new Command("top", "List the processes of the project's tasks") { _services };
        command.SetAction(RunAsync);
        return command;
    }

    private async Task RunAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var tasks = await FindTasksAsync(result, cancellationToken);
        var listed = await globals.Client(result).ListNodesAsync(new(), cancellationToken: cancellationToken);
        var nodes = globals.ShowsIds(result) ? [] : listed.Nodes.ToDictionary(node => node.Id, Lookup.NameOf);
        var client = new LiveTasks.LiveTasksClient(globals.Connect(result));
        var rows = new Row[tasks.Count];
        var options = new ParallelOptions
        {
            MaxDegreeOfParallelism = ParallelCalls,
            CancellationToken = cancellationToken,
        };
        await Parallel.ForAsync(0, tasks.Count, options, async (index, stop) =>
        {
            var task = tasks[index];
            var node = nodes.GetValueOrDefault(task.NodeId, task.NodeId);
            rows[index] = new Row(task, node, await ReadAsync(client, task.Id, stop));
        });
        if (globals.IsJson(result))
        {
            globals.WriteJson(rows.Select(row => row.ToMessage()).ToList());
        }
        else
        {
            WriteTable(rows);
        }

        Report(rows);
    }

    private async Task<List<SwarmTask>> FindTasksAsync(ParseResult result, CancellationToken cancellationToken)
    {
        var named = await new ServiceKeys(globals, input, result) { TakesReplicas = true }
            .ReadAsync(result.GetValue(_services)!, cancellationToken);
        var project = await DeployedProject.ReadAsync(globals, input, result, named, cancellationToken);
        var services = named.Length > 0 ? project.Select(named) : project.Services;
        var tasks = services.SelectMany(service => service.Tasks)
            .Where(task => task.Observed() is TaskState.Starting or TaskState.Running);
        return [.. TaskTable.Sort(tasks)];
    }

    private static async Task<LiveTask> ReadAsync(
        LiveTasks.LiveTasksClient client, string taskId, CancellationToken cancellationToken)
    {
        try
        {
            return await client.ListTaskProcessesAsync(new() { TaskId = taskId }, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            // It has been removed meanwhile.
            return new LiveTask();
        }
    }

    private void WriteTable(Row[] rows)
    {
        var table = LiveTaskReport.ProcessTable("Name", "Node");
        foreach (var row in rows)
        {
            foreach (var process in row.Live.Inspection?.Processes ?? [])
            {
                table.Add([row.Name, row.Node, .. LiveTaskReport.CellsOf(process)]);
            }
        }

        table.WriteTo(globals.Output);
    }

    private void Report(Row[] rows)
    {
        var listed = rows.Where(row => row.Live.Inspection?.Processes.Count > 0).Select(row => row.Name).ToHashSet();
        var unknown = new HashSet<string>();
        foreach (var row in rows)
        {
            var error = row.Live.Inspection?.ProcessesError ?? row.Live.Error;
            if (error.Length > 0)
            {
                // A dead node keeps its replaced tasks for a day.
                var isReplaced = !row.Task.ShouldRun() && listed.Contains(row.Name);
                if (!isReplaced)
                {
                    unknown.Add(row.Name);
                }

                var state = ContainerFacts.StateOf(row.Task);
                StackReport.Warn(globals, [$"{row.Name} on {row.Node} is not listed (last state: {state}): {error}"]);
            }
            else if (row.Live.Inspection is { OmittedProcesses: > 0 and var omitted })
            {
                StackReport.Warn(globals, [$"{row.Name} has {omitted} more processes"]);
            }
        }

        if (unknown.Count > 0)
        {
            var replicas = rows.DistinctBy(row => row.Name).Count();
            throw new CommandException($"the processes of {unknown.Count} of {replicas} replicas are not listed");
        }
    }

    private sealed record Row(SwarmTask Task, string Node, LiveTask Live)
    {
        public string Name => TaskNames.Of(Task, Node);

        // The fields of "task explain" that say whose view it is.
        public TaskExplanation ToMessage() => new()
        {
            TaskId = Task.Id,
            ServiceId = Task.ServiceId,
            ServiceName = Task.ServiceAnnotations?.Name ?? "",
            Slot = Task.Slot,
            NodeId = Task.NodeId,
            NodeName = Node,
            DesiredState = Task.DesiredState,
            State = Task.Observed(),
            Live = Live,
        };
    }
}
