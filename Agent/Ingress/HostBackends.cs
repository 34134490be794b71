using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Ingress;

/// <summary>Tasks that proxies reach at their node's address.</summary>
internal static class HostBackends
{
    private static readonly TimeSpan DrainDelay = TimeSpan.FromSeconds(1);

    /// <summary>Gives the proxies time to drop a stopping task. Without routers, nodes cannot confirm that to each other.</summary>
    public static Task DrainAsync(SwarmTask task, TimeProvider time, CancellationToken cancellationToken) =>
        Includes(task) ? Task.Delay(DrainDelay, time, cancellationToken) : Task.CompletedTask;

    public static bool Includes(SwarmTask task) => task.Endpoint?.Spec?.RouteTransport == RouteTransport.Host;
}
