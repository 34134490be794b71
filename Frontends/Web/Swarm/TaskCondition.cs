using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using Phase = SwarmOrleans.Contracts.ContainerLifecycle.Types.Phase;

namespace SwarmOrleans.Web.Swarm;

/// <summary>A simplified task state, from best to worst. The names are also CSS classes.</summary>
public enum TaskCondition
{
    /// <summary>It belongs to the past.</summary>
    Past,

    Running,

    Stopping,

    /// <summary>Its node has it and prepares or starts it.</summary>
    Starting,

    /// <summary>It is on no node yet.</summary>
    Waiting,

    /// <summary>It has ended badly, and nothing takes its place.</summary>
    Failed,

    /// <summary>Its node is down, and nothing has replaced it yet.</summary>
    Lost,
}

/// <summary>Classifies tasks.</summary>
public static class TaskConditions
{
    /// <summary>It has done its work. A job's task has even if its restart policy is the default, "any".</summary>
    public static bool HasCompleted(SwarmTask task)
    {
        var isOfJob = task.JobIteration is not null || task.DesiredState == TaskState.Complete;
        return task.Observed() == TaskState.Complete && task.HasEndedItself() && (isOfJob || !task.HasFailed());
    }

    public static TaskCondition Of(SwarmTask task)
    {
        if (task.IsLost)
        {
            return task.DesiredState <= TaskState.Complete ? TaskCondition.Lost : TaskCondition.Stopping;
        }

        var state = task.Observed();
        return (task.IsWanted(), state) switch
        {
            _ when HasCompleted(task) => TaskCondition.Past,
            (true, > TaskState.Running) => task.HasFailed() ? TaskCondition.Failed : TaskCondition.Past,
            (false, > TaskState.Running or < TaskState.Assigned) => TaskCondition.Past,
            (false, _) => TaskCondition.Stopping,
            (true, _) when task.IsServing() => TaskCondition.Running,
            (true, _) when task.IsStopped() => TaskCondition.Waiting,
            (true, _) when task.LivePhase() is Phase.Restarting or Phase.Unhealthy => TaskCondition.Failed,
            (true, < TaskState.Assigned) => TaskCondition.Waiting,
            _ => TaskCondition.Starting,
        };
    }
}
