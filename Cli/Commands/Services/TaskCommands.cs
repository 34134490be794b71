using System.CommandLine;
using System.Globalization;
using SwarmOrleans.Cli.Commands.TaskLogs;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Services;

/// <summary><c>swarmctl task</c>.</summary>
internal static class TaskCommands
{
    public static Command Create(GlobalOptions globals) => new("task", "Manage tasks")
    {
        List(globals), Inspect(globals), ExplainCommands.Task(globals), LogCommands.OfTasks(globals), Remove(globals),
    };

    private static Command List(GlobalOptions globals)
    {
        var all = new Option<bool>("--all", "-a") { Description = "include stopped tasks and network attachments of standalone containers" };
        var quiet = new Option<bool>("--quiet", "-q") { Description = "only show IDs" };
        var command = new Command("ls", "List tasks") { all, quiet };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.Client(result);
            var tasks = TaskTable.Sort((await client.ListTasksAsync(new ListTasksRequest(), cancellationToken: cancellationToken)).Tasks)
                .Where(t => result.GetValue(all) || (t.ShouldRun() && !t.IsGuestRange())).ToList();
            if (globals.IsJson(result))
            {
                globals.WriteJson(tasks);
                return;
            }

            if (result.GetValue(quiet))
            {
                tasks.ForEach(t => globals.Output.WriteLine(t.Id));
                return;
            }

            if (globals.FitsLists)
            {
                await TaskOverview.WriteAsync(globals, result, tasks, vacant: [], cancellationToken);
                return;
            }

            var nodes = (await client.ListNodesAsync(new ListNodesRequest(), cancellationToken: cancellationToken)).Nodes.ToDictionary(n => n.Id, Lookup.NameOf);
            var table = new TextTable("ID", "Service", "Desired State", "Last State", "Node");
            var now = TimeProvider.System.GetUtcNow();
            foreach (var task in tasks)
            {
                var node = globals.ShowsIds(result) ? task.NodeId : nodes.GetValueOrDefault(task.NodeId, task.NodeId);
                var name = task.ServiceAnnotations is not { Name.Length: > 0 } service ? "-" : task.Spec?.OneOff is null ? $"{service.Name}.{task.Slot}" : $"{service.Name}.run";
                table.Add(task.Id, name, Text.Of(task.DesiredState), Text.StateOf(task, now), node);
            }

            table.WriteTo(globals.Output);
        });
        return command;
    }

    private static Command Inspect(GlobalOptions globals)
    {
        return BatchCommand.Command(globals, "inspect", "Show details of tasks", "TASK", async (result, id, cancellationToken) =>
        {
            var client = globals.Client(result);
            var task = await Lookup.TaskAsync(client, id, cancellationToken);
            if (globals.IsJson(result))
            {
                globals.WriteJson(task);
                return;
            }

            var summary = new Summary().Add("ID", task.Id).Add("Slot", task.Slot.ToString(CultureInfo.InvariantCulture))
                .Add("Service", task.ServiceAnnotations?.Name)
                .Head("Status").Add("  Desired State", Text.Of(task.DesiredState)).Add("  Last State", Text.Of(task.Status.State))
                .Add("  Timestamp", Text.Time(task.Status.Timestamp)).Add("  Message", task.Status.Message).Add("  Error", task.Status.Err);
            summary.Add("  Lost", task.IsLost ? "its node or engine is down" : null);
            summary.Add("  Unconfirmed", task.Status.IsUnconfirmed ? Text.UnconfirmedReason : null);
            if (task.Lifecycle() is { } lifecycle)
            {
                summary.Add("  Container", task.LivePhase() is { } phase ? Text.Upper(phase) : null);
                summary.Add("  Restarts", lifecycle.Restarts.ToString(CultureInfo.InvariantCulture));
                summary.Add("  Last Exit", lifecycle.LastExit?.Describe());
            }

            foreach (var warning in task.Status.Warnings)
            {
                summary.Add("  Warning", warning);
            }

            if (task.Status.Container is { } container)
            {
                summary.Add("  Pid", container.Pid.ToString(CultureInfo.InvariantCulture)).Add("  ContainerID", container.ContainerId)
                    .Add("  ExitCode", container.ExitCode.ToString(CultureInfo.InvariantCulture));
            }

            foreach (var port in task.Status.PortStatus?.Ports ?? [])
            {
                summary.Add("  Port", Ports.Format(port));
            }

            summary.Add("Node", task.NodeId).Head("Spec").Add("  Image", task.Spec.Container?.Image)
                .Add("  Command", string.Join(' ', task.Spec.Container?.Command ?? [])).Add("  Args", string.Join(' ', task.Spec.Container?.Args ?? []));
            summary.WriteTo(globals.Output);
        });
    }

    private static Command Remove(GlobalOptions globals)
    {
        var command = BatchCommand.Command(globals, "remove", "Remove tasks; their services create replacements", "TASK", async (result, id, cancellationToken) =>
        {
            var client = globals.Client(result);
            var task = await Lookup.TaskAsync(client, id, cancellationToken);
            await client.RemoveTaskAsync(new RemoveTaskRequest { TaskId = task.Id }, cancellationToken: cancellationToken);
            globals.Output.WriteLine(task.Id);
        });
        command.Aliases.Add("rm");
        return command;
    }
}
