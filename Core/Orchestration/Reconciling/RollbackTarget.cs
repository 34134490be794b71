using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration;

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
                ? new RollbackTarget(AtScaleOf(service.Spec, finished.Spec), finished.SpecVersion)
                : null;
        }

        if (service.PreviousSpec is { } previous && !RevisionStep.IsSameRollout(previous, service.Spec))
        {
            return new RollbackTarget(previous.Autoscale is null ? previous : AtScaleOf(service.Spec, previous), service.PreviousSpecVersion);
        }

        return progress.Revisions.LastOrDefault(r => !RevisionStep.IsSameRollout(r.Spec, service.Spec)) is { } revision
            ? new RollbackTarget(AtScaleOf(service.Spec, revision.Spec), revision.SpecVersion)
            : null;
    }

    /// <summary>An earlier spec with the number of tasks that is wanted now.</summary>
    public static ServiceSpec AtScaleOf(ServiceSpec now, ServiceSpec earlier)
    {
        var spec = earlier.Clone();
        switch (spec.ModeCase)
        {
            case ServiceSpec.ModeOneofCase.Replicated when now.Replicated is not null:
                spec.Replicated = spec.Autoscale is { } policy ? new ReplicatedService { Replicas = policy.Clamp(now.Replicated.Replicas) } : now.Replicated;
                break;
            case ServiceSpec.ModeOneofCase.ReplicatedJob when now.ReplicatedJob is not null:
                spec.ReplicatedJob = now.ReplicatedJob;
                break;
        }

        return spec;
    }
}
