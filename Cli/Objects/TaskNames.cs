using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using ControlClient = SwarmOrleans.Contracts.Control.ControlClient;

namespace SwarmOrleans.Cli.Objects;

/// <summary>The names that lists and logs give tasks: <c>SERVICE.SLOT[.ID][@NODE]</c> or <c>SERVICE.NODE</c>.</summary>
internal static class TaskNames
{
    public static string Of(SwarmTask task, string node) => task switch
    {
        { ServiceAnnotations: null or { Name: "" } } => task.Id,
        { Spec.OneOff: not null } => $"{task.ServiceAnnotations.Name}.run",
        _ => $"{task.ServiceAnnotations.Name}.{(task.Slot == 0 ? node : task.Slot)}",
    };

    /// <summary>The current task of that name; null for none.</summary>
    /// <exception cref="CommandException">Several such tasks should run.</exception>
    public static async Task<SwarmTask?> FindAsync(
        ControlClient client, string text, CancellationToken cancellationToken)
    {
        if (text.Split('.', 2) is not [{ Length: > 0 } name, _])
        {
            return null;
        }

        var options = new Grpc.Core.CallOptions(cancellationToken: cancellationToken);
        var services = await client.ListServicesAsync(new() { Filters = new() { Names = { name } } }, options);
        if (services.Services is not [var service])
        {
            return null;
        }

        var nodes = (await client.ListNodesAsync(new(), options)).Nodes.ToDictionary(n => n.Id, Lookup.NameOf);
        var listed = await client.ListTasksAsync(new() { Filters = new() { ServiceIds = { service.Id } } }, options);
        var found = listed.Tasks.Where(t => AllOf(t, nodes.GetValueOrDefault(t.NodeId, "")).Contains(text)).ToList();
        var current = found.FindAll(task => task.ShouldRun() && !task.IsLost);
        if (current.Count > 1)
        {
            var ids = string.Join(", ", current.Take(10).Select(task => task.Id));
            throw new CommandException($"task {text} is ambiguous; use an ID: {ids}");
        }

        return current.FirstOrDefault() ?? found.MaxBy(task => task.Meta?.CreatedAt);
    }

    private static IEnumerable<string> AllOf(SwarmTask task, string node) =>
        new[] { Of(task, node), Of(task, task.NodeId), $"{task.ServiceAnnotations?.Name}.{task.Slot}" }
            .SelectMany(name => new[] { name, $"{name}.{task.Id}", $"{name}.{DockerText.ShortId(task.Id)}" })
            .SelectMany(name => new[] { name, $"{name}@{node}" });
}
