using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>Reads the tasks of a stack's services.</summary>
internal static class StackState
{
    /// <summary>The services with these ids, also those that are being removed, and which nodes are down.</summary>
    public static async Task<IReadOnlyList<ServiceState>> ReadByIdAsync(
        ControlRpc.ControlClient client, IReadOnlyCollection<string> ids, CancellationToken cancellationToken)
    {
        if (ids.Count == 0)
        {
            return [];
        }

        var request = new ListServicesRequest { Filters = new() { IdPrefixes = { ids } } };
        var listed = await client.ListServicesAsync(request, cancellationToken: cancellationToken);
        var states = await ReadAsync(client, [.. listed.Services.Where(s => ids.Contains(s.Id))], cancellationToken);
        var nodes = await client.ListNodesAsync(new ListNodesRequest(), cancellationToken: cancellationToken);
        var down = nodes.Nodes.Where(n => n.Status?.State == NodeStatus.Types.State.Down).Select(n => n.Id).ToHashSet();
        return [.. states.Select(state => state with { DownNodes = down })];
    }

    /// <summary>The services of a stack, without those that are being removed.</summary>
    public static async Task<IReadOnlyList<ServiceState>> ReadAsync(
        ControlRpc.ControlClient client, string stack, CancellationToken cancellationToken)
    {
        var services = await StackCommands.ServicesOfAsync(client, stack, leaving: false, cancellationToken);
        return await ReadAsync(client, services, cancellationToken);
    }

    public static async Task<IReadOnlyList<ServiceState>> ReadAsync(ControlRpc.ControlClient client, IReadOnlyList<Service> services, CancellationToken cancellationToken)
    {
        if (services.Count == 0)
        {
            return [];
        }

        var (all, upToDate) = (await TasksAsync(false), await TasksAsync(true));
        return [.. services.Select(s => new ServiceState(s, [.. all[s.Id]], [.. upToDate[s.Id]]))];

        async Task<ILookup<string, SwarmTask>> TasksAsync(bool onlyUpToDate)
        {
            var request = new ListTasksRequest { Filters = new() { ServiceIds = { services.Select(s => s.Id) }, UpToDate = onlyUpToDate } };
            return (await client.ListTasksAsync(request, cancellationToken: cancellationToken)).Tasks.ToLookup(t => t.ServiceId);
        }
    }
}
