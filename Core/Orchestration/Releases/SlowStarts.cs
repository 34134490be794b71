using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>A container that runs and has not been ready yet may be upgrading data (REL-9). Pure.</summary>
public static class SlowStarts
{
    /// <summary>Its container runs, has not been ready since it started, and has a writable volume.</summary>
    public static bool MayBeUpgrading(SwarmTask task) => IsStarting(task) && SlowStartMarks.HasData(task);

    /// <summary>The same, or it is a new task with such a volume that listens and fails its requests.</summary>
    public static bool MayBeUpgrading(Service? service, SwarmTask task)
    {
        var failsRequests = RequestVerdicts.NewTasksFail(service)
            && task.SpecVersion?.Index >= service!.RequestVerdict.SpecVersion
            && task.IsWanted()
            && task.IsServing();
        return (failsRequests || IsStarting(task)) && SlowStartMarks.HasData(task);
    }

    /// <summary>The image lacks the program of its health check, so no wait makes it ready.</summary>
    public static bool HasBrokenCheck(SwarmTask task)
    {
        // The words of the runtime, of dash and BusyBox, and of bash.
        var output = task.Status?.HealthOutput ?? "";
        var isFromShell = output.StartsWith("/bin/sh: ", StringComparison.Ordinal)
            && output.EndsWith("not found", StringComparison.Ordinal);
        return isFromShell || output.Contains("executable file not found in $PATH", StringComparison.Ordinal);
    }

    /// <summary>Whether a task that fails its health check gets until the progress deadline.</summary>
    internal static bool IsTolerated(Workspace work, SwarmTask task)
    {
        if (!IsStarting(task) || !SlowStartMarks.HasDefaultRollback(work.Service))
        {
            return false;
        }

        // The failure only pauses the update of such a task.
        if (HasBrokenCheck(task) && SlowStartMarks.HasData(task) && !task.IsCanary())
        {
            return false;
        }

        return SlowStartMarks.ReachesData(work, task) || ReleasePeers.Of(work).AreRestarting(task);
    }

    /// <summary>Whether a canary's task is tolerated, and has either data of its own or time left.</summary>
    internal static bool SparesCanary(Workspace work, SwarmTask task)
    {
        var deadline = RolloutRules.ConfigOf(work.Service).ProgressDeadline.Or(TimeSpan.Zero);
        var isOverdue = deadline > TimeSpan.Zero && work.Now >= task.Meta?.CreatedAt?.ToDateTimeOffset() + deadline;
        return IsTolerated(work, task) && (SlowStartMarks.HasData(task) || !isOverdue);
    }

    /// <summary>A new task that may be upgrading its data, and has not crashed; null for none.</summary>
    internal static SwarmTask? FindUpgrading(Workspace work) => work.Tasks
        .Where(task => MayBeUpgrading(work.Service, task))
        .Where(task => !work.IsDirty(task) && !ExcusedExits.HasCrashed(work, task))
        .Where(task => !DiffersOnlyInItsCheck(task, RollbackTarget.Of(work.Service, work.Progress)?.Spec))
        .MinBy(task => task.Id, StringComparer.Ordinal);

    /// <summary>What the user can do about such a task.</summary>
    internal static string DescribeChoices(SwarmTask task, string onward, string back)
    {
        var choice = HasBrokenCheck(task)
            ? "its health check cannot pass, since the image lacks its program; deploy a fix"
            : $"let it finish and {onward}";
        return $"the new task keeps running, because it may be upgrading its data: {choice}, "
            + $"or interrupt it with \"swarmctl {back}\", which may leave data that the earlier version cannot read";
    }

    // The earlier spec runs the same program with the same settings, so it can read whatever the task has written.
    private static bool DiffersOnlyInItsCheck(SwarmTask task, ServiceSpec? earlier)
    {
        if (earlier?.Task?.Container is not { } container || task.Spec.Container is null)
        {
            return false;
        }

        var withNewCheck = earlier.Task.Clone();
        withNewCheck.Container.Healthcheck = task.Spec.Container.Healthcheck;
        return !Equals(container.Healthcheck, task.Spec.Container.Healthcheck)
            && NormalSpec.Equal(withNewCheck, task.Spec);
    }

    private static bool IsStarting(SwarmTask task)
    {
        if (task.DesiredState >= TaskState.Shutdown)
        {
            return false;
        }

        return task.Lifecycle() is { } lifecycle
            ? !lifecycle.WasHealthy && task.LivePhase() is Phase.Starting or Phase.Unhealthy or Phase.Paused
            : task.Status is { State: TaskState.Starting, WaitsForVolume: false, Err: "" };
    }
}
