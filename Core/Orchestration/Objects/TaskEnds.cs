using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Objects;

/// <summary>How managers themselves end a task: its node may not run it any more, or will not report on it again.</summary>
public static class TaskEnds
{
    /// <summary>A copy of the task that has ended in <paramref name="state"/>, its times those of the end.</summary>
    /// <param name="task">The task as it is stored.</param>
    /// <param name="state">REJECTED or ORPHANED.</param>
    /// <param name="now">The time.</param>
    /// <param name="message">What happened; null leaves what the agent said last.</param>
    /// <param name="error">Why; null leaves what the agent said last.</param>
    public static SwarmTask EndedAs(this SwarmTask task, TaskState state, DateTimeOffset now, string? message = null, string? error = null)
    {
        var ended = task.Clone();
        End(ended, state, Timestamp.FromDateTimeOffset(now));
        ended.Status.Message = message ?? ended.Status.Message;
        ended.Status.Err = error ?? ended.Status.Err;
        return ended;
    }

    /// <summary>Ends a task that may be changed.</summary>
    internal static void End(SwarmTask task, TaskState state, Timestamp now)
    {
        task.Status = task.Status?.Clone() ?? new SwarmTaskStatus();
        task.Status.State = state;
        task.Status.EndedByManager = true;

        // Rules go by the manager's time when there is one: with the old one the task would have ended when it began (DIR-10).
        (task.Status.Timestamp, task.Status.AppliedAt) = (now, now);
    }
}
