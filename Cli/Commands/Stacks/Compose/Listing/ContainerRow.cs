using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Cli.Projects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>A task in the words that Compose has for a container. Pure.</summary>
internal static class ContainerRow
{
    public static readonly string[] States =
        ["created", "running", "restarting", "paused", "exited", "lost", "unconfirmed"];

    public static readonly ListFormat Format = new(
        "ID", "Name", "Project", "Service", "Image", "Node",
        "State", "Health", "ExitCode", "Restarts", "Status", "Ports");

    /// <summary>Managers mark no task as lost that they were already shutting down.</summary>
    public static SwarmTask WithLoss(SwarmTask task, ServiceState state) =>
        state.DownNodes.Contains(task.NodeId) ? new SwarmTask(task) { Lost = true } : task;

    /// <summary>Compose lists it without <c>--all</c>.</summary>
    public static bool IsUp(SwarmTask task) => ContainerFacts.StateOf(task) is "running" or "restarting" or "paused";

    public static Dictionary<string, object?> Of(string project, Service service, SwarmTask task, string node)
    {
        return new Dictionary<string, object?>
        {
            ["ID"] = task.Id,
            ["Name"] = $"{service.Spec.Annotations.Name}.{(task.Slot == 0 ? task.NodeId : task.Slot)}",
            ["Project"] = project,
            ["Service"] = StackServices.KeyOf(project, service.Spec),
            ["Image"] = DockerText.WithoutDigest(task.Spec?.Container?.Image ?? ""),
            ["Node"] = node,
            ["State"] = ContainerFacts.StateOf(task),
            ["Health"] = ContainerFacts.HealthOf(task),
            ["ExitCode"] = (long)ContainerFacts.ExitCodeOf(task),
            ["Restarts"] = (long)(task.Lifecycle()?.Restarts ?? 0),
            ["Status"] = ContainerFacts.StatusOf(task),
            ["Ports"] = Ports.Format(ContainerFacts.PortsOf(service, task)),
        };
    }
}
