using System.CommandLine;
using System.Globalization;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Objects;

/// <summary>The tasks of a service or node, by slot, newest first.</summary>
internal static class TaskTable
{
    public static async Task WriteAsync(
        GlobalOptions globals,
        ControlRpc.ControlClient client,
        IEnumerable<SwarmTask> tasks,
        bool all,
        ParseResult result,
        CancellationToken cancellationToken)
    {
        var shown = Sort(tasks.Where(t => all || t.ShouldRun())).ToList();
        if (globals.FitsLists)
        {
            // A service of which nothing runs shows how its tasks have ended.
            var ended = tasks.GroupBy(task => task.ServiceId)
                .Where(own => !all && !own.Any(task => task.ShouldRun()))
                .SelectMany(own => Sort(own).DistinctBy(task => TaskNames.Of(task, task.NodeId)));
            await TaskOverview.WriteAsync(globals, result, [.. Sort(shown.Concat(ended))], [], cancellationToken);
            return;
        }

        var nodes = globals.ShowsIds(result)
            ? []
            : (await client.ListNodesAsync(new ListNodesRequest(), cancellationToken: cancellationToken)).Nodes.ToDictionary(n => n.Id, Lookup.NameOf);

        // SwarmKit's columns, unless there is something to show beside them.
        string[] more = shown.Any(t => t.Status?.PortStatus is { Ports.Count: > 0 }) ? ["Ports"] : [];
        var table = new TextTable(["Task ID", "Service", "Slot", "Image", "Desired State", "Last State", "Node", .. more]);
        var now = TimeProvider.System.GetUtcNow();
        foreach (var task in shown)
        {
            table.Add(
            [
                task.Id,
                task.ServiceAnnotations?.Name ?? "",
                task.Spec?.OneOff is not null ? "run" : task.Slot == 0 ? "" : task.Slot.ToString(CultureInfo.InvariantCulture),
                globals.ImageOf(result, task.Spec?.Container),
                Text.Of(task.DesiredState),
                Text.StateOf(task, now) + (task.Status?.Err is { Length: > 0 } error ? $": {error}" : ""),
                nodes.GetValueOrDefault(task.NodeId, task.NodeId),
                .. more.Select(_ => Ports.Format(task.Status?.PortStatus?.Ports)),
            ]);
        }

        table.WriteTo(globals.Output);
    }

    public static IEnumerable<SwarmTask> Sort(IEnumerable<SwarmTask> tasks) => tasks
        .OrderBy(t => t.ServiceAnnotations?.Name, StringComparer.Ordinal).ThenBy(t => t.Slot)
        .ThenByDescending(t => t.Meta?.CreatedAt?.ToDateTimeOffset());
}
