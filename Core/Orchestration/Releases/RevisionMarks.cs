using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Tells the revisions that have run from those whose rollout failed or was overtaken (REL-6).</summary>
internal static class RevisionMarks
{
    /// <summary>The mark of a revision that is about to be noted.</summary>
    public static bool IsUnfinished(Workspace work, ServiceSpec spec, ulong version)
    {
        var revisions = work.Progress.Revisions;
        if (revisions.FirstOrDefault(revision => revision.SpecVersion.Index == version) is { } earlier)
        {
            return earlier.IsUnfinished;
        }

        if (work.Service.IsJob())
        {
            return false;
        }

        if (revisions.Count == 0)
        {
            return work.Service.Rollout?.Rule == RolloutStatus.Types.Rule.Release && work.Service.HasSafeDefaults;
        }

        return revisions[^1].IsUnfinished || !RolloutRules.HaveSameTasks(revisions[^1].Spec, spec);
    }

    /// <summary>The rollout of the current spec has ended well.</summary>
    public static void Finish(Workspace work)
    {
        var revisions = work.Progress.Revisions;
        if (revisions is not [.., { IsUnfinished: true } last] || last.SpecVersion.Index != work.SpecVersion)
        {
            return;
        }

        // Without an update, nothing has shown yet that its tasks work.
        last.IsUnfinished = work.Service is { UpdateStatus: null, Spec.Replicated: not { Replicas: 0 } }
            && !work.Tasks.Any(HasWorked);
        last.IsUnfinished |= RequestVerdicts.NewTasksFail(work.Service);

        bool HasWorked(SwarmTask task) =>
            (task.IsServing() || task.HasExitedCleanly() || task.Observed() == TaskState.Complete)
            && !work.IsDirty(task);
    }

    /// <summary>
    /// The task that has paused the update serves after all. It may have upgraded its data, so a later rollback must
    /// not skip its spec.
    /// </summary>
    public static void FinishLateStart(Workspace work)
    {
        var task = work.Find(work.Service.Rollout?.FailedTaskId ?? "");
        if (task?.IsServing() == true && SlowStartMarks.HasData(task) && !ExcusedExits.HasCrashed(work, task))
        {
            Finish(work);
        }
    }

    /// <summary>Notes what the tests have shown of the spec that the current one has overtaken.</summary>
    public static void MarkOvertaken(Workspace work)
    {
        var revisions = work.Progress.Revisions;
        if (RequestVerdicts.Of(work.Service) is { PreviousHasWorked: true } verdict)
        {
            revisions.LastOrDefault(r => r.SpecVersion.Index < verdict.SpecVersion)?.IsUnfinished = false;
        }

        if (work.Service.Rollout is { PreviousHasFailed: true })
        {
            revisions.LastOrDefault(r => r.SpecVersion.Equals(work.Service.PreviousSpecVersion))?.IsUnfinished = true;
        }
    }

    /// <summary>The index of the revision that a full history drops: never the last one that has run.</summary>
    public static int IndexToDrop(IList<Revision> revisions)
    {
        var isLastFinished = !revisions[0].IsUnfinished && revisions.Skip(1).All(revision => revision.IsUnfinished);
        return isLastFinished && revisions.Count > 2 ? 1 : 0;
    }
}
