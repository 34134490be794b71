using SwarmOrleans.Contracts;
using Kind = SwarmOrleans.Contracts.Hold.Types.Kind;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Orchestration;

/// <summary>Explains the containers of a service that restart in place and do not serve.</summary>
internal static class LifecycleHolds
{
    public static IEnumerable<Hold> Of(Workspace work)
    {
        var start = $"run \"swarmctl service start {work.Service.Spec.Annotations.Name}\"";
        if (work.Service.IsStopped())
        {
            yield return new Hold { Kind = Kind.Stopped, Text = $"the service is stopped; {start}" };
            yield break;
        }

        var tasks = work.Tasks.Where(task => task.IsWanted() && task.LivePhase() is not null).InTime().ToList();
        if (tasks.FindAll(task => task.IsStopped()) is [.., var stopped] all)
        {
            yield return HoldOf(Kind.Stopped, all, $"a container is {stopped.Status.Err}; {start}");
        }

        // The failures of an outdated task say nothing about the current spec.
        tasks.RemoveAll(work.IsDirty);
        if (tasks.FindAll(task => task.IsUnhealthy()) is { Count: > 0 } unhealthy)
        {
            yield return HoldOf(Kind.Unhealthy, unhealthy, "containers are unhealthy, and are left running");
        }

        if (tasks.FindAll(IsFailing) is [.., var last] failing)
        {
            var lifecycle = last.Lifecycle()!;
            var text = FormattableString.Invariant(
                $"containers fail and are restarted in place; restarts: {lifecycle.Restarts}");
            var hold = HoldOf(Kind.RestartInPlace, failing, $"{text}; the last: {lifecycle.LastExit?.Describe()}");
            hold.Until = lifecycle.RestartAt;
            yield return hold;
        }
    }

    private static bool IsFailing(SwarmTask task) =>
        task.LivePhase() == Phase.Restarting || (task.Lifecycle()!.ConsecutiveFailures > 0 && !task.IsStopped());

    private static Hold HoldOf(Kind kind, List<SwarmTask> tasks, string text) =>
        new() { Kind = kind, Text = text, Count = (ulong)tasks.Count, ExampleTaskId = tasks[^1].Id };
}
