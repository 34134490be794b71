using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Control.Releases;

/// <summary>Finds the data that a rollback gives to an earlier version than its last writer. Pure.</summary>
internal static class RollbackRisks
{
    /// <summary>The admission rule, for the way back from a failure: a part of that change may have worked.</summary>
    public static void Warn(Proposal proposal, Admitted admitted)
    {
        if (proposal is not { Intent: ChangeIntent.Rollback, Client: ClientKind.Native })
        {
            return;
        }

        var hasFailed = ReleaseProblems.FailedRelease(proposal.View, proposal.Stack) is not null;
        foreach (var (stored, next) in proposal.Updated.Where(service => service.Next.SkippedRun is null))
        {
            var isWayBack = hasFailed || stored.UpdateStatus?.State == UpdateStatus.Types.UpdateState.Paused;
            var isSaid = admitted.Warnings.Contains(DataWarnings.OfLateTask(stored.Spec.Annotations.Name));
            if (isWayBack && !isSaid && Of(proposal.View, stored, next.Spec) is { } risk)
            {
                admitted.Warnings.Add($"this loses {risk}");
            }
        }
    }

    /// <summary>What a service may lose with an earlier spec; null if no other version has written its data.</summary>
    public static string? Of(StoreView view, Service service, ServiceSpec earlier)
    {
        var present = service.ActiveSpec().Task;
        if (service.IsJob() || present.Container is not { } container || earlier.Task.Container is not { } former)
        {
            return null;
        }

        var sources = container.Mounts
            .Where(mount => UpdateOrders.IsWritableVolume(mount) && mount.Source.Length > 0)
            .Where(mount => !DataMounts.IsScratch(mount.Target))
            .Select(mount => mount.Source);
        if (!sources.Intersect(former.Mounts.Select(mount => mount.Source)).Any())
        {
            return null;
        }

        var loss = $"access to the data of {service.Spec.Annotations.Name}, if the earlier version cannot read what";
        var isSameProgram = container.Image == former.Image
            && container.Command.Equals(former.Command)
            && container.Args.Equals(former.Args);
        if (!(isSameProgram && container.Env.Equals(former.Env)) && HasNewerRestore(view, service))
        {
            return $"{loss} was restored for the new one";
        }

        return !isSameProgram && HasServed(view, service, present) ? $"{loss} the new one has written" : null;
    }

    private static bool HasServed(StoreView view, Service service, TaskSpec spec)
    {
        var tasks = view.Tasks.OfService(service.Id).Where(task => NormalSpec.Equal(task.Spec, spec));
        if (tasks.Any(task => task.IsServing() && task.Lifecycle() is null or { ConsecutiveFailures: 0 }))
        {
            return true;
        }

        return view.ReleasesOf(ProblemObjects.StackOf(service))
            .Where(release => release.Services.Any(e => e.ServiceId == service.Id && e.Outcome == Outcome.Succeeded))
            .SelectMany(release => view.Find<ReleaseSpecs>(release.Id)?.Services ?? [])
            .Any(released => released.ServiceId == service.Id && NormalSpec.Equal(released.Spec.Task, spec));
    }

    // Files from before the update are the earlier version's own, as are those that an undo has brought back.
    private static bool HasNewerRestore(StoreView view, Service service)
    {
        var updatedAt = service.UpdateStatus?.StartedAt;
        var restores = view.All<VolumeRestore>()
            .Where(row => row.Progress is { Content: RestoreContent.Restored } p && p.UserIds.Contains(service.Id))
            .OrderByDescending(row => row.Progress.Sequence)
            .ToList();
        return updatedAt is not null && restores.DistinctBy(row => (row.TargetNodeId, row.Volume)).Any(IsNewer);

        bool IsNewer(VolumeRestore row)
        {
            var progress = row.Progress;
            if (restores.Find(other => other.Id == progress.UndoesId) is { } undone)
            {
                var before = restores.Find(
                    other => other.Volume == row.Volume && other.Progress.Sequence < undone.Progress.Sequence);
                return before is not null && IsNewer(before);
            }

            var writtenAt = progress.LoadsDump ? progress.EndedAt : progress.RestoredTime ?? progress.EndedAt;
            return writtenAt is null || writtenAt > updatedAt;
        }
    }
}
