using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>Reads the tasks of a stack's services.</summary>
internal static class StackState
{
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
