using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Lifecycle;

/// <summary>
/// Holds a job's next attempt during a release, since it would fail while its database recovers from a power cut
/// (REL-21). The check comes at the start, because a node may report the job's end before that of the database.
/// </summary>
internal static class JobRetries
{
    // No event tells a job that its dependency is ready again.
    private static readonly TimeSpan Recheck = TimeSpan.FromSeconds(1);

    public static bool AwaitDependency(Workspace work)
    {
        var mayWait = work.Service.IsJob()
            && work.Service.Spec.DependsOn.Count > 0
            && work.Tasks.Any(task => task.DesiredState == TaskState.Ready)
            && work.FindRelease() is not null;
        var waits = mayWait && work.Service.Spec.DependsOn.Any(
            other => new DependencyCheck(other, work).Unmet(work.FindDependency) is { Failed: false });
        if (waits)
        {
            work.Wake(work.Now + Recheck);
        }

        return waits;
    }
}
