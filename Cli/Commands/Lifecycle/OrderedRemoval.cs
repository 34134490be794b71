using System.CommandLine;
using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;
using StacksRpc = SwarmOrleans.Contracts.Stacks;

namespace SwarmOrleans.Cli.Commands.Lifecycle;

/// <summary>Removes the services of a project, each before those that it depends on.</summary>
internal sealed class OrderedRemoval(GlobalOptions globals, ParseResult result, DeployedProject project)
{
    private readonly HashSet<string> _reported = new(StringComparer.Ordinal);

    /// <summary>The command goes on to delete volumes, and reports itself what stays.</summary>
    public bool DeletesVolumes { get; init; }

    public async Task<List<StackChange>> RemoveServicesAsync(
        IReadOnlyList<ServiceState> selected, CancellationToken cancellationToken)
    {
        // Tasks on a node that is down may vanish from the store with their service.
        var ids = selected.Select(state => state.Service.Id).ToList();
        foreach (var state in await StackState.ReadByIdAsync(globals.Connect(result), ids, cancellationToken))
        {
            await ReportAsync(state, CommandProgress.OfRemoval(state), cancellationToken);
        }

        var changes = new List<StackChange>();
        foreach (var group in project.Graph.StopOrder(selected.Select(state => state.Name)))
        {
            var states = project.Named(group);
            foreach (var state in states)
            {
                globals.Live.Set(state.Name, "removing", RowState.Detail);
                await RemoveAsync(state.Service, cancellationToken);
                changes.Add(new StackChange
                {
                    Action = StackChange.Types.Action.Remove,
                    Kind = "service",
                    Name = state.Name,
                    Id = state.Service.Id,
                });
            }

            await WaitAsync(states.Select(state => state.Service.Id), cancellationToken);
            globals.Live.Finish();
        }

        return changes;
    }

    /// <summary>Removes all that is left of the stack.</summary>
    public async Task<IReadOnlyList<StackChange>> RemoveStackAsync(CancellationToken cancellationToken)
    {
        var response = new RemoveStackResponse();
        try
        {
            var request = new RemoveStackRequest { Name = project.Name };
            var stacks = new StacksRpc.StacksClient(globals.Connect(result));
            response = await stacks.RemoveStackAsync(request, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            // Nothing is left.
        }

        var client = globals.Client(result);
        var leaving = await StackServices.ListAsync(client, project.Name, leaving: true, cancellationToken);
        await WaitAsync(leaving.Select(service => service.Id), cancellationToken);
        return response.Changes;
    }

    private async Task RemoveAsync(Service service, CancellationToken cancellationToken)
    {
        try
        {
            var request = new RemoveServiceRequest { ServiceId = service.Id };
            var client = globals.Client(result);
            var response = await client.RemoveServiceAsync(request, cancellationToken: cancellationToken);
            StackReport.Warn(globals, DeletesVolumes ? [] : response.Warnings);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.NotFound)
        {
            // Someone else has removed it.
        }
    }

    // Until the services are gone, or have tasks only on nodes that are down.
    private async Task WaitAsync(IEnumerable<string> serviceIds, CancellationToken cancellationToken)
    {
        var waiting = serviceIds.ToList();
        while (waiting.Count > 0)
        {
            var pause = new PollInterval(TimeProvider.System);
            var states = await StackState.ReadByIdAsync(globals.Connect(result), waiting, cancellationToken);
            waiting.Clear();
            foreach (var state in states)
            {
                var progress = CommandProgress.OfRemoval(state);
                await ReportAsync(state, progress, cancellationToken);
                if (progress.Pending.Count > 0 || progress.Unreachable.Count == 0)
                {
                    waiting.Add(state.Service.Id);
                }
            }

            if (waiting.Count > 0)
            {
                await pause.WaitAsync(cancellationToken);
            }
        }
    }

    private Task ReportAsync(ServiceState state, CommandProgress progress, CancellationToken cancellationToken)
    {
        const string Consequence = "its task there may still run, and is removed when the node returns";
        var unreported = progress.Unreachable.Where(task => _reported.Add(task.Id)).ToList();
        return new ServiceCommander(globals, result)
            .WarnOfDownNodesAsync(state.Name, unreported, Consequence, cancellationToken);
    }
}
