using SwarmOrleans.Contracts;

namespace SwarmOrleans.Testing;

/// <summary>What a modelled agent does when it is asked to pull the image of a task's successor.</summary>
public static class Pulls
{
    /// <summary>The task after a successful pull; null if no request is open.</summary>
    public static SwarmTask? Answered(SwarmTask task)
    {
        ArgumentNullException.ThrowIfNull(task);
        if (task.Prefetch is not { } request || request.RequestedAt.Equals(task.Status.PrefetchedFor))
        {
            return null;
        }

        var answered = task.Clone();
        answered.Status.PrefetchedFor = request.RequestedAt;
        return answered;
    }
}
