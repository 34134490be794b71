using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Says what is wrong with a new task, without its error, which may quote its command line.</summary>
internal static class TaskFailures
{
    public static string Describe(SwarmTask task)
    {
        if (task.Observed() == TaskState.Rejected)
        {
            return "a new task could not start";
        }

        if (task.IsUnhealthy())
        {
            var mayBeWorker = task is { Spec: { Project: not null, Container.Healthcheck: null } } && !task.IsRouted();
            return mayBeWorker
                ? "a new task is unhealthy by its image's check; if it is no server, set healthcheck: {disable: true}"
                : "a new task is unhealthy";
        }

        if (task.Lifecycle()?.LastExit is { } exit)
        {
            return $"a new task has failed with {exit.Describe()}";
        }

        var code = task.Status?.Container?.ExitCode ?? 0;
        var hasExited = code != 0 || task.Observed() == TaskState.Complete;
        return hasExited
            ? FormattableString.Invariant($"a new task has failed with exit status {code}")
            : "a new task has failed";
    }

    public static string DescribeOverdue(SwarmTask? task, TimeSpan deadline)
    {
        var limit = FormattableString.Invariant($"the progress deadline of {deadline.TotalSeconds} s");
        if (task?.Status?.ClosedPorts is { } closed)
        {
            return $"a task was not ready within {limit}: {closed.Describe()}";
        }

        if (task is not null && TaskPhases.IsStranded(task))
        {
            return $"a task was not ready within {limit}: its node is down; deploy again to run it on another";
        }

        var hasNode = task?.Observed() >= TaskState.Assigned;
        return hasNode ? $"a task was not ready within {limit}" : $"a task got no node within {limit}";
    }
}
