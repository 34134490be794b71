using System.CommandLine;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;

namespace SwarmOrleans.Cli.Commands.Lifecycle;

/// <summary>Stops, starts and restarts services, and waits until their nodes have done so.</summary>
internal sealed class ServiceCommander(GlobalOptions globals, ParseResult result)
{
    private static readonly TimeSpan SuccessorTimeout = TimeSpan.FromSeconds(10);

    /// <summary>Takes the place of the stop grace period; null for none.</summary>
    public Duration? StopTimeout { get; init; }

    /// <summary>Gets a line for each service. Standard output is kept for JSON if that was asked for.</summary>
    public TextWriter Output { get; init; } = globals.IsJson(result) ? globals.Error : globals.Output;

    /// <summary>Has the managers start services, each after those of the selection that it depends on.</summary>
    public async Task StoreStartsAsync(
        IEnumerable<Service> services, IEnumerable<Service> selection, CancellationToken cancellationToken)
    {
        var client = new ServiceLifecycle.ServiceLifecycleClient(globals.Connect(result));
        var request = new StartServicesRequest { ServiceIds = { services.Select(service => service.Id) } };
        request.AwaitedServiceIds.AddRange(selection.Select(service => service.Id).Except(request.ServiceIds));
        await client.StartServicesAsync(request, cancellationToken: cancellationToken);
    }

    public async Task<ServiceCommand> SendAsync(Action action, Service service, CancellationToken cancellationToken)
    {
        var client = new ServiceLifecycle.ServiceLifecycleClient(globals.Connect(result));
        var request = new ServiceCommandRequest { ServiceId = service.Id, StopTimeout = StopTimeout };
        using var call = action switch
        {
            Action.Stop => client.StopServiceAsync(request, cancellationToken: cancellationToken),
            Action.Start => client.StartServiceAsync(request, cancellationToken: cancellationToken),
            _ => client.RestartServiceAsync(request, cancellationToken: cancellationToken),
        };
        return (await call).Command;
    }

    /// <summary>Commands all the services at once, and waits for every node that is not down.</summary>
    /// <exception cref="CommandException">Another command has taken the place of one.</exception>
    public async Task RunAsync(Action action, IEnumerable<Service> services, CancellationToken cancellationToken)
    {
        var open = new Dictionary<string, OpenCommand>(StringComparer.Ordinal);
        foreach (var service in services)
        {
            if (action == Action.Stop)
            {
                globals.Live.Set(service.Spec.Annotations.Name, "stopping", RowState.Detail);
            }

            var command = await SendAsync(action, service, cancellationToken);
            open[service.Id] = new OpenCommand(command, new GracePeriod(TimeProvider.System, SuccessorTimeout));
        }

        while (open.Count > 0)
        {
            var pause = new PollInterval(TimeProvider.System);
            var states = await StackState.ReadByIdAsync(globals.Connect(result), open.Keys, cancellationToken);
            var left = new Dictionary<string, OpenCommand>(StringComparer.Ordinal);
            foreach (var state in states.OrderBy(state => state.Name, StringComparer.Ordinal))
            {
                if (!await TryFinishAsync(state, open[state.Service.Id], cancellationToken))
                {
                    left[state.Service.Id] = open[state.Service.Id];
                }
            }

            open = left;
            if (open.Count > 0)
            {
                await pause.WaitAsync(cancellationToken);
            }
        }
    }

    /// <summary>Says which tasks of a service could not be reached.</summary>
    public async Task WarnOfDownNodesAsync(
        string service, IEnumerable<SwarmTask> tasks, string consequence, CancellationToken cancellationToken)
    {
        foreach (var id in tasks.Select(task => task.NodeId).Distinct())
        {
            var request = new GetNodeRequest { NodeId = id };
            var found = await globals.Client(result).GetNodeAsync(request, cancellationToken: cancellationToken);
            StackReport.Warn(globals, [$"{service}: node {Lookup.NameOf(found.Node)} is down; {consequence}"]);
        }
    }

    private async Task<bool> TryFinishAsync(ServiceState state, OpenCommand open, CancellationToken cancellationToken)
    {
        var action = open.Command.Action;
        var stored = state.Service.Command;
        if (stored?.Sequence > open.Command.Sequence && state.Service.IsStopped() != (action == Action.Stop))
        {
            var other = state.Service.IsStopped() ? "stopped" : "started";
            throw new CommandException($"service {state.Name} was {other} by another command meanwhile");
        }

        var progress = CommandProgress.Of(state, open.Command);
        if (progress.Pending.Count > 0 && !open.Successors.IsOver(progress.AwaitsOnlySuccessors))
        {
            return false;
        }

        if (action == Action.Stop)
        {
            globals.Live.Remove(state.Name);
        }

        if (progress.Unreachable.Count > 0)
        {
            var consequence = action == Action.Stop
                ? "its task there may still run, and stops when the node returns"
                : "its task there was not reached";
            await WarnOfDownNodesAsync(state.Name, progress.Unreachable, consequence, cancellationToken);
        }
        else if (action == Action.Stop)
        {
            await Output.WriteLineAsync($"Stopped service {state.Name}");
        }

        return true;
    }

    private sealed record OpenCommand(ServiceCommand Command, GracePeriod Successors);
}
