using Grpc.Core;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Contracts;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Reads the assessments and tasks of a stack's services.</summary>
internal static class StackState
{
    /// <summary>The services with these ids, also those that are being removed, and which nodes are down.</summary>
    public static async Task<IReadOnlyList<ServiceState>> ReadByIdAsync(
        CallInvoker invoker, IReadOnlyCollection<string> ids, CancellationToken cancellationToken)
    {
        var states = await ReadWithTasksAsync(invoker, ids, cancellationToken);
        if (states.Count == 0)
        {
            return [];
        }

        var client = new ControlRpc.ControlClient(invoker);
        var nodes = await client.ListNodesAsync(new ListNodesRequest(), cancellationToken: cancellationToken);
        var down = nodes.Nodes.Where(n => n.Status?.State == NodeStatus.Types.State.Down).Select(n => n.Id).ToHashSet();
        return [.. states.Select(state => state with { DownNodes = down })];
    }

    /// <summary>The services of a stack, without those that are being removed.</summary>
    public static async Task<IReadOnlyList<ServiceState>> ReadAsync(
        CallInvoker invoker, string stack, CancellationToken cancellationToken)
    {
        var client = new ControlRpc.ControlClient(invoker);
        var services = await StackServices.ListAsync(client, stack, leaving: false, cancellationToken);
        return await ReadAsync(invoker, services, cancellationToken);
    }

    public static Task<IReadOnlyList<ServiceState>> ReadAsync(
        CallInvoker invoker, IReadOnlyList<Service> services, CancellationToken cancellationToken) =>
        ReadWithTasksAsync(invoker, [.. services.Select(service => service.Id)], cancellationToken);

    private static async Task<IReadOnlyList<ServiceState>> ReadWithTasksAsync(
        CallInvoker invoker, IReadOnlyCollection<string> ids, CancellationToken cancellationToken)
    {
        var assessments = await new AssessmentReader(invoker).ReadAsync(ids, cancellationToken);
        if (assessments.Count == 0)
        {
            return [];
        }

        var client = new ControlRpc.ControlClient(invoker);
        var request = new ListTasksRequest { Filters = new() { ServiceIds = { ids } } };
        var listed = await client.ListTasksAsync(request, cancellationToken: cancellationToken);
        var tasks = listed.Tasks.ToLookup(task => task.ServiceId);
        return [.. assessments.Select(assessment => new ServiceState(assessment, [.. tasks[assessment.Service.Id]]))];
    }
}
