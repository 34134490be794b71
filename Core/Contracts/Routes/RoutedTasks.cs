using Action = SwarmOrleans.Contracts.ServiceCommand.Types.Action;

namespace SwarmOrleans.Contracts;

/// <summary>The tasks of services with routes.</summary>
public static class RoutedTasks
{
    /// <summary>The routes that lead to the service's tasks: all but redirects.</summary>
    public static IEnumerable<ServiceRoute> ForwardedRoutes(this ServiceSpec? spec) =>
        spec?.Routes.Where(route => route.IsForwarded) ?? [];

    /// <summary>Proxies send requests to the service's tasks.</summary>
    public static bool IsRouted(this ServiceSpec? spec) =>
        spec is { Routes.Count: > 0 } && spec.ForwardedRoutes().Any();

    /// <summary>Proxies send requests to it while it serves.</summary>
    public static bool IsRouted(this SwarmTask task) =>
        task.Endpoint?.Spec?.RouteTransport is RouteTransport.Overlay or RouteTransport.Host;

    /// <summary>Its agent is about to stop its container for a command, so it gets no new requests.</summary>
    public static bool DrainsForCommand(this SwarmTask task) =>
        (task.IsSuspended || AwaitsStop(task)) && task.IsRouted();

    private static bool AwaitsStop(SwarmTask task) =>
        task.Command is { Action: Action.Stop or Action.Restart } command
        && command.Sequence > task.Lifecycle()?.CommandSequence;
}
