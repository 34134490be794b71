using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Cause = SwarmOrleans.Contracts.ContainerExit.Types.Cause;
using Kind = SwarmOrleans.Contracts.TimelineEvent.Types.Kind;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Control.History;

/// <summary>The exits and the changes of health that an agent has reported. Pure.</summary>
internal static class TaskEvents
{
    public static IEnumerable<TimelineEvent> Of(SwarmTask old, SwarmTask task, StoreView view, Timestamp time)
    {
        if (task.ServiceId.Length == 0 || old.HasEnded() || (task.Lifecycle() is null && !task.HasEndedItself()))
        {
            return [];
        }

        var events = Describe(old, task, view.NodeName(task.NodeId), time).ToList();
        foreach (var happened in events)
        {
            happened.Of(task.ServiceId, task.ServiceAnnotations).On(view.Find<Node>(task.NodeId));
            happened.TaskId = task.Id;
        }

        return events;
    }

    /// <summary>The last exit of a container that restarts in place; null if it has no plausible time.</summary>
    public static TimelineEvent? LastExitOf(SwarmTask task, StoreView view, Timestamp now)
    {
        var exit = task.Lifecycle()?.LastExit;
        if (task.ServiceId.Length == 0 || exit is null || !TimelineEvents.Plausible(exit.Time, now).Equals(exit.Time))
        {
            return null;
        }

        var happened = OfExit(exit, view.NodeName(task.NodeId), exit.Time);
        happened.TaskId = task.Id;
        return happened.Of(task.ServiceId, task.ServiceAnnotations).On(view.Find<Node>(task.NodeId));
    }

    private static IEnumerable<TimelineEvent> Describe(SwarmTask old, SwarmTask task, string node, Timestamp time)
    {
        var exit = task.Lifecycle()?.LastExit;
        if (exit is not null && !exit.Equals(old.Lifecycle()?.LastExit))
        {
            var exitTime = TimelineEvents.Plausible(exit.Time, time);
            var unreported = Math.Min(Exits(task) - Exits(old), (long)(task.FailureCount() - old.FailureCount())) - 1;
            if (unreported > 0)
            {
                var text = $"a task exited on {node} earlier; only the last exit's status has reached a manager";
                var earlier = TimelineEvents.New(Kind.Exit, exitTime, text, isFailure: true);
                earlier.Count = (ulong)unreported;
                yield return earlier;
            }

            yield return OfExit(exit, node, exitTime);
        }
        else if (task.HasEndedItself())
        {
            yield return OfEnd(task, node, TimelineEvents.Plausible(task.Status.Timestamp, time));
        }

        if (IsUnhealthy(task) && !IsUnhealthy(old))
        {
            yield return TimelineEvents.New(Kind.Health, time, $"a task on {node} is unhealthy", isFailure: true);
        }
        else if (task.LivePhase() == Phase.Running && old.LivePhase() != Phase.Running && WasUnhealthy(old, task))
        {
            yield return TimelineEvents.New(Kind.Health, time, $"a task on {node} is healthy again");
        }
    }

    private static long Exits(SwarmTask task) =>
        task.Lifecycle() is { } lifecycle ? (long)lifecycle.Starts - (task.Status.Container.Pid == 0 ? 0 : 1) : 0;

    private static bool IsUnhealthy(SwarmTask task) =>
        task.IsUnhealthy() || (task.LivePhase() == Phase.Restarting && task.Status.Container.Pid != 0);

    private static bool WasUnhealthy(SwarmTask old, SwarmTask task) =>
        IsUnhealthy(old) || (old.LivePhase() != Phase.Paused && task.Lifecycle()?.LastExit?.Cause == Cause.Unhealthy);

    private static TimelineEvent OfExit(ContainerExit exit, string node, Timestamp time)
    {
        var kind = exit.Cause == Cause.OutOfMemory ? Kind.Oom : Kind.Exit;
        var isFailure = exit is { Cause: Cause.OutOfMemory or Cause.Unhealthy } or { Cause: Cause.Exited, Code: not 0 };
        var happened = TimelineEvents.New(kind, time, $"a task exited on {node}: {exit.Describe()}", isFailure);
        happened.ExitStatus = exit.Code;
        return happened;
    }

    private static TimelineEvent OfEnd(SwarmTask task, string node, Timestamp time)
    {
        var error = task.Status.Err;
        var exit = new ContainerExit { Code = task.Status.Container?.ExitCode ?? 0 };
        var plain = FormattableString.Invariant($"task: non-zero exit ({exit.Code})");
        if (error == $"{plain}: out of memory")
        {
            exit.Cause = Cause.OutOfMemory;
        }

        if (task.Observed() == TaskState.Complete || error == plain || exit.Cause == Cause.OutOfMemory)
        {
            return OfExit(exit, node, time);
        }

        var verb = task.Observed() == TaskState.Rejected ? "was rejected" : "failed";
        var happened = TimelineEvents.New(Kind.Exit, time, $"a task {verb} on {node}: {error}", isFailure: true);
        if (exit.Code > 0)
        {
            happened.ExitStatus = exit.Code;
        }

        return happened;
    }
}
