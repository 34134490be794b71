using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Commands;

/// <summary>Caches the name of each log source: <c>service.slot@node</c>.</summary>
internal sealed class LogSourceNames(ControlRpc.ControlClient client, bool showsIds)
{
    private readonly Dictionary<LogContext, string> _names = [];
    private readonly Dictionary<string, string> _nodes = [];

    public async Task<string> NameAsync(LogContext context, CancellationToken cancellationToken)
    {
        if (showsIds)
        {
            return $"{context.TaskId}@{context.NodeId}";
        }

        if (!_names.TryGetValue(context, out var name))
        {
            name = $"{await TaskAsync(context.TaskId, cancellationToken)}@{await NodeAsync(context.NodeId, cancellationToken)}";
            _names.Add(context, name);
        }

        return name;
    }

    // Removed since: the id is all that is left.
    private static async Task<string> OrIdAsync(string id, Func<Task<string>> find)
    {
        try
        {
            return await find() is { Length: > 0 } name ? name : id;
        }
        catch (Grpc.Core.RpcException e) when (e.StatusCode == Grpc.Core.StatusCode.NotFound)
        {
            return id;
        }
    }

    private Task<string> TaskAsync(string id, CancellationToken cancellationToken) => OrIdAsync(id, async () =>
    {
        var task = (await client.GetTaskAsync(new GetTaskRequest { TaskId = id }, cancellationToken: cancellationToken)).Task;
        return task.ServiceAnnotations is { Name.Length: > 0 } service ? $"{service.Name}.{task.Slot}" : "";
    });

    private async Task<string> NodeAsync(string id, CancellationToken cancellationToken)
    {
        if (!_nodes.TryGetValue(id, out var name))
        {
            name = await OrIdAsync(id, async () => Lookup.NameOf((await client.GetNodeAsync(new GetNodeRequest { NodeId = id }, cancellationToken: cancellationToken)).Node));
            _nodes.Add(id, name);
        }

        return name;
    }
}
