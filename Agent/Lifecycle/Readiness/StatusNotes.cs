using SwarmOrleans.Contracts;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Agent.Lifecycle;

/// <summary>
/// Adds closed ports and a health check's output to a task's status. Pure. Each change of them comes with a change of
/// the state, the container, the error or the message: only that makes managers of every version store a report.
/// </summary>
internal static class StatusNotes
{
    public static bool IsServing(SwarmTaskStatus status) =>
        status.State == TaskState.Running && PhaseOf(status) is null or Phase.Running;

    /// <summary>Describes the ports in the error of a task that is not ready, and otherwise in its message.</summary>
    public static void SetClosedPorts(SwarmTaskStatus previous, SwarmTaskStatus next, ClosedPorts? closed)
    {
        if (previous.ClosedPorts?.Describe() is { } old)
        {
            next.Err = next.Err == old ? "" : next.Err;
            next.Message = next.Message.Replace($"; {old}", "", StringComparison.Ordinal);
        }

        var isUp = next.State <= TaskState.Running && PhaseOf(next) is not (Phase.Restarting or Phase.Stopped);
        next.ClosedPorts = isUp ? closed : null;
        if (next.ClosedPorts is null)
        {
            return;
        }

        if (next.Err.Length == 0 && !IsServing(next))
        {
            next.Err = next.ClosedPorts.Describe();
        }
        else
        {
            next.Message += $"; {next.ClosedPorts.Describe()}";
        }
    }

    /// <summary>Takes the output when the task fails or turns unhealthy, and keeps it until the task serves.</summary>
    public static void SetHealthOutput(SwarmTaskStatus previous, SwarmTaskStatus next, string output)
    {
        var isGivenUp = next.State == TaskState.Shutdown && previous.State == TaskState.Starting;
        var isFailing = next.State == TaskState.Failed || PhaseOf(next) is Phase.Unhealthy or Phase.Restarting;
        var isNew = next.State != previous.State || PhaseOf(next) != PhaseOf(previous);
        if (IsServing(next))
        {
            next.HealthOutput = "";
        }
        else
        {
            var takesOutput = (isFailing || isGivenUp) && isNew && output.Length > 0;
            next.HealthOutput = takesOutput ? output : previous.HealthOutput;
        }
    }

    public static void SetUnmountedVolumes(
        SwarmTaskStatus previous, SwarmTaskStatus next, IReadOnlyList<string>? paths)
    {
        if (next.UnmountedVolumes.Count == 0)
        {
            next.UnmountedVolumes.AddRange(paths ?? previous.UnmountedVolumes);
        }
    }

    /// <summary>The message changes only for a task that an earlier release has started without that report.</summary>
    public static void SetNestedVolumes(SwarmTaskStatus previous, SwarmTaskStatus next, IReadOnlyList<string>? paths)
    {
        if (next.NestedVolumes.Count == 0)
        {
            next.NestedVolumes.AddRange(paths ?? previous.NestedVolumes);
        }

        if (next.State == previous.State && next.NestedVolumes.Count > previous.NestedVolumes.Count)
        {
            next.Message += "; its image has a volume below a mount";
        }
    }

    /// <summary>The message changes only for a task that an earlier release has started without that report.</summary>
    public static void SetServerVersion(SwarmTaskStatus previous, SwarmTaskStatus next, string? version)
    {
        next.ServerVersion = version ?? previous.ServerVersion;
        if (previous.State == TaskState.Running && next.ServerVersion != previous.ServerVersion)
        {
            next.Message += $"; its image has {next.ServerVersion}";
        }
    }

    public static void SetListened(SwarmTaskStatus previous, SwarmTaskStatus next, bool hasListened)
    {
        next.HasListened = previous.HasListened || hasListened;
        if (next.State == previous.State && next.HasListened != previous.HasListened)
        {
            next.Message += "; it listens";
        }
    }

    private static Phase? PhaseOf(SwarmTaskStatus status) => status.Container?.Lifecycle?.Phase;
}
