using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Cli.Objects;

/// <summary>The state of a task in the words that Compose has for a container. Pure.</summary>
internal static class ContainerFacts
{
    public static string StateOf(SwarmTask task)
    {
        if (task.IsLost)
        {
            return "lost";
        }

        return task.LivePhase() switch
        {
            _ when task.Status.IsUnconfirmed => "unconfirmed",
            Phase.Restarting => "restarting",
            Phase.Paused => "paused",
            Phase.Stopped => "exited",
            not null => "running",
            null when task.Status.State > TaskState.Running => HasContainer(task) ? "exited" : "created",
            null => task.Status.State >= TaskState.Starting ? "running" : "created",
        };
    }

    /// <summary>Those of the routing mesh, and those on the task's node.</summary>
    public static IEnumerable<PortConfig> PortsOf(Service service, SwarmTask task) => (service.Endpoint?.Ports ?? [])
        .Where(port => port.PublishMode != PortConfig.Types.PublishMode.Host)
        .Concat(task.Status.PortStatus?.Ports ?? []);

    private static bool HasContainer(SwarmTask task) =>
        task.Status.State is TaskState.Complete or TaskState.Failed || task.Status.Container?.ContainerId.Length > 0;

    // A check that only the image declares is not known here once it passes.
    public static string HealthOf(SwarmTask task)
    {
        if (StateOf(task) != "running")
        {
            return "";
        }

        if (task.IsUnhealthy())
        {
            return "unhealthy";
        }

        if (!task.IsServing())
        {
            return "starting";
        }

        return task.Spec?.Container?.Healthcheck?.Test is [not "NONE", ..] ? "healthy" : "";
    }

    public static int ExitCodeOf(SwarmTask task)
    {
        if (task.Status.State > TaskState.Running)
        {
            return task.Status.Container?.ExitCode ?? 0;
        }

        return StateOf(task) is "exited" or "restarting" ? task.Lifecycle()?.LastExit?.Code ?? 0 : 0;
    }

    public static string StatusOf(SwarmTask task) => StateOf(task) switch
    {
        "running" => HealthOf(task) is { Length: > 0 } health ? $"Up ({health})" : "Up",
        "paused" => "Up (paused)",
        "restarting" => $"Restarting ({ExitCodeOf(task)})",
        "exited" => $"Exited ({ExitCodeOf(task)})",
        "lost" => "Lost (its node or engine is down)",
        "unconfirmed" => $"Unconfirmed ({Text.UnconfirmedReason})",
        _ => "Created",
    };
}
