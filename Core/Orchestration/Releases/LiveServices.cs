using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using Change = SwarmOrleans.Contracts.ReleasedService.Types.Change;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Decides whether a release's version of a service serves, before the release has ended. Pure.</summary>
public static class LiveServices
{
    /// <summary>What is left of its monitor period; null unless all of its tasks serve, and no earlier one.</summary>
    public static TimeSpan? RemainingMonitor(Release release, ReleasedService entry, RolloutProgress progress)
    {
        var service = progress.Service;
        var state = service.UpdateStatus?.State;
        var isGoingBack = state is State.RollbackStarted or State.RollbackCompleted;
        var isUndecided = release.Outcome == Release.Types.Outcome.Running
            && entry is { Change: Change.Created or Change.Updated, Outcome: Release.Types.Outcome.Running, Reason: "" }
            && !entry.GoesBack
            && state is not (State.Paused or State.RollbackPaused)
            && !RequestVerdicts.FailsRequests(service)
            && (!isGoingBack || release.RollbackTo > 0);
        var serves = progress is { IsJob: false, HasConverged: true, Done: > 0, Assessment.OldServingTasks: 0 }
            && progress.Current.All(slot => slot is { Phase: SlotPhase.Ready, Obstacle: SlotObstacle.None });
        if (!isUndecided || !serves || service.Canary is not null || service.Wait() is not null)
        {
            return null;
        }

        var config = isGoingBack ? RolloutRules.RollbackOf(service.Spec) : RolloutRules.UpdateOf(service.Spec);
        var end = progress.Current.Max(slot => slot.Task.StateTime()) + UpdateWatch.Monitor(config);
        var portsChecked = release.StartedAt.ToDateTimeOffset() + ServiceJudge.PortCheckTime;
        if (service.Spec.IsRouted() && end < portsChecked)
        {
            end = portsChecked;
        }

        return end - progress.Assessment.Time.ToDateTimeOffset();
    }
}
