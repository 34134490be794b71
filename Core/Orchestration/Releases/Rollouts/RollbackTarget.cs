using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>The spec that a failed update goes back to, and the version it had.</summary>
internal sealed record RollbackTarget(ServiceSpec Spec, ObjectVersion? Version)
{
    /// <summary>
    /// The previous spec. If that differs only in scale or labels, as after scaling during the update, the last revision with other differences, at the current
    /// scale. Null when there is neither.
    /// </summary>
    public static RollbackTarget? Of(Service service, ServiceProgress progress)
    {
        var skipsUnfinished = service.Rollout is { Rule: not RolloutStatus.Types.Rule.Docker }
            && RevisionChoice.IsPreviousUnfinished(service, progress.Revisions);
        var others = progress.Revisions.Where(r => !RevisionStep.IsSameRollout(r.Spec, service.Spec));
        if (skipsUnfinished)
        {
            return RevisionChoice.LastFinished(service, others) is { } finished
                ? new RollbackTarget(ServiceScales.AtScaleOf(service.Spec, finished.Spec), finished.SpecVersion)
                : null;
        }

        if (service.PreviousSpec is { } previous && !RevisionStep.IsSameRollout(previous, service.Spec))
        {
            return new RollbackTarget(previous.Autoscale is null ? previous : ServiceScales.AtScaleOf(service.Spec, previous), service.PreviousSpecVersion);
        }

        return progress.Revisions.LastOrDefault(r => !RevisionStep.IsSameRollout(r.Spec, service.Spec)) is { } revision
            ? new RollbackTarget(ServiceScales.AtScaleOf(service.Spec, revision.Spec), revision.SpecVersion)
            : null;
    }

    /// <summary>The latest revision with one of these spec versions; null if none is kept.</summary>
    public static RollbackTarget? OfVersions(Workspace work, ICollection<ulong> versions) =>
        work.Progress.Revisions.LastOrDefault(r => versions.Contains(r.SpecVersion.Index)) is { } found
            ? new RollbackTarget(ServiceScales.AtScaleOf(work.Service.Spec, found.Spec), found.SpecVersion)
            : null;

    /// <summary>The latest spec that leaves the task as it is; null if none is kept.</summary>
    public static RollbackTarget? OfTask(Workspace work, SwarmTask task)
    {
        var service = work.Service;
        var earlier = work.Progress.Revisions.Select(r => new RollbackTarget(r.Spec, r.SpecVersion));
        var found = earlier.Append(new RollbackTarget(service.PreviousSpec, service.PreviousSpecVersion))
            .LastOrDefault(target => target.Spec is not null && !IsDirtyUnder(target));
        return found is null ? null : found with { Spec = ServiceScales.AtScaleOf(service.Spec, found.Spec) };

        bool IsDirtyUnder(RollbackTarget target) =>
            new DirtyCheck(new Service { Spec = target.Spec, SpecVersion = target.Version })
                .IsDirty(task, work.NodeOf(task));
    }
}
