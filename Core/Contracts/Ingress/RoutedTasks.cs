using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;

namespace SwarmOrleans.Contracts;

/// <summary>The tasks of services with routes.</summary>
public static class RoutedTasks
{
    /// <summary>Proxies send requests to it while it serves.</summary>
    public static bool IsRouted(this SwarmTask task) =>
        task.Endpoint?.Spec?.RouteTransport is RouteTransport.Overlay or RouteTransport.Host;

    /// <summary>Its agent is about to stop its container for a command, so it gets no new requests.</summary>
    public static bool DrainsForCommand(this SwarmTask task) =>
        task.Command is { Action: Action.Stop or Action.Restart } command
        && command.Sequence > task.Lifecycle()?.CommandSequence
        && task.IsRouted();
}
