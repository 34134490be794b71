using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using Kind = SwarmOrleans.Contracts.ContainerVerdict.Types.Kind;

namespace SwarmOrleans.Agent.Volumes;

/// <summary>Another container that writes what a task is about to write.</summary>
/// <param name="Container">The container.</param>
/// <param name="Shared">The volume or path, as that container mounts it.</param>
/// <param name="Local">What this agent does with its task.</param>
internal sealed record OtherWriter(EngineContainer Container, string Shared, LocalTaskState Local)
{
    /// <summary>
    /// The managers' verdict; null for a standalone container.
    /// </summary>
    public ContainerVerdict? Verdict { get; init; }

    /// <summary>
    /// It may be from an earlier identity of this node, which the managers have not yet found to be DOWN.
    /// </summary>
    public bool MayBeAbandoned { get; init; }
}

/// <summary>Which other writers of its volumes a task must wait for (VOL-9). Pure.</summary>
internal static class WriterRules
{
    private const string StackLabel = "com.docker.stack.namespace";
    private const int MaxWarnings = 5;

    /// <summary>
    /// The containers that write, or are being started to write, something that <paramref name="own"/> mounts.
    /// </summary>
    public static List<OtherWriter> OthersOf(
        EngineContainer own, IEnumerable<EngineContainer> containers, Func<string, LocalTaskState> localState)
    {
        var others = new List<OtherWriter>();
        foreach (var container in containers.Where(c => c.Id != own.Id))
        {
            var isTask = container is { Task: not null, IsMislabelled: false };
            var local = isTask ? localState(container.Task!.TaskId) : LocalTaskState.Unknown;

            // The engine may be starting a container that it still lists as created.
            var mayWrite = container.IsRunning || local is LocalTaskState.Active or LocalTaskState.Stopping;
            var shared = container.Writes.FirstOrDefault(
                source => own.Writes.Any(mine => LocalMounts.Overlap(mine, source)));
            if (mayWrite && shared is not null)
            {
                others.Add(new OtherWriter(container, shared, local));
            }
        }

        return others;
    }

    public static GuardDecision Decide(SwarmTask task, IEnumerable<OtherWriter> others)
    {
        var warnings = new List<string>();
        foreach (var other in others.OrderBy(o => o.Container.Name, StringComparer.Ordinal))
        {
            var title = LocalMounts.IsBind(other.Shared) ? $"bind mount {other.Shared}" : $"volume {other.Shared}";
            if (ObstacleOf(task, other) is { } obstacle)
            {
                return new GuardDecision($"waiting for {title}: container {other.Container.Name} {obstacle}", []);
            }

            if (other.Verdict is null && other.Local == LocalTaskState.Unknown && warnings.Count < MaxWarnings)
            {
                warnings.Add($"{title} was in use by container {other.Container.Name} too when the task started");
            }
        }

        return new GuardDecision("", warnings);
    }

    private static string? ObstacleOf(SwarmTask task, OtherWriter other)
    {
        var container = other.Container;
        if (container.Task is null)
        {
            var project = container.ComposeProject;
            var isSameProject = project.Length > 0
                && project == task.ServiceAnnotations?.Labels.GetValueOrDefault(StackLabel);
            var command = container.IsComposeOneOff
                ? $"docker stop {container.Name}"
                : $"docker compose -p {project} stop";
            return isSameProject
                ? $"has it in use, as Docker Compose still runs this project; on this node, run \"{command}\""
                : null;
        }

        var stop = $"\"docker stop {container.Name}\"";
        if (other.Local is LocalTaskState.Stopping or LocalTaskState.Ended)
        {
            return $"is still stopping; if it hangs, run \"docker kill {container.Name}\" on this node";
        }

        var unknown = $"has it in use, and is not a known task of this swarm; on this node, run {stop}";
        if (other.Verdict is not { } verdict)
        {
            return other.Local == LocalTaskState.Unknown && container.Task.NodeId == task.NodeId ? unknown : null;
        }

        return verdict.Kind switch
        {
            Kind.Wanted => ObstacleOfWanted(task, other, verdict),
            Kind.Lost => $"has it in use for node {verdict.NodeName} ({container.Task.NodeId}), which is not READY; "
                + $"if that node is gone for good, run \"swarmctl node remove --force {container.Task.NodeId}\"",
            Kind.StoppingElsewhere or Kind.Unwanted =>
                $"should no longer run and has not exited yet; if it stays, run {stop} on this node",
            _ => unknown,
        };
    }

    private static string? ObstacleOfWanted(SwarmTask task, OtherWriter other, ContainerVerdict verdict)
    {
        var labels = other.Container.Task!;
        if (labels.ServiceId != task.ServiceId && verdict.Released.Contains(other.Shared))
        {
            return "has it in use until the update of its service replaces it; "
                + $"see \"swarmctl service explain {labels.ServiceId}\"";
        }

        if (labels.NodeId != task.NodeId && other.MayBeAbandoned)
        {
            return $"has it in use for node {verdict.NodeName} ({labels.NodeId}); "
                + "\"swarmctl node ls\" shows within a minute whether that node is alive";
        }

        return null;
    }
}
