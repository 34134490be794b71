using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>An operator's actions on a rollout. Each returns the changed service, or null when there is no rollout for it.</summary>
public static class Rollouts
{
    private const string PausedByOperator = "paused by an operator";

    /// <summary>No further slot is begun until <see cref="Resume"/>; null unless an update or rollback is in progress.</summary>
    public static Service? Pause(Service service)
    {
        return service.UpdateStatus?.State switch
        {
            State.Updating => With(service, State.Paused, $"update {PausedByOperator}"),
            State.RollbackStarted => With(service, State.RollbackPaused, $"rollback {PausedByOperator}"),
            _ => null,
        };
    }

    /// <summary>Resumes an update that an operator or failures paused, and resets its failures; null unless it is paused.</summary>
    public static Service? Resume(Service service)
    {
        return service.UpdateStatus?.State switch
        {
            State.Paused => With(service, State.Updating, UpdateStates.InProgress),
            State.RollbackPaused => With(service, State.RollbackStarted, "rollback resumed by an operator"),
            _ => null,
        };
    }

    /// <summary>Goes back to a revision, at today's scale; null when it is not kept any more or is the present one.</summary>
    /// <param name="service">The service.</param>
    /// <param name="progress">Its progress, which holds the revisions.</param>
    /// <param name="number">Number of the revision.</param>
    /// <param name="now">The time of the request.</param>
    public static Service? RollBackTo(Service service, ServiceProgress? progress, ulong number, DateTimeOffset now)
    {
        if (progress?.Revisions.FirstOrDefault(r => r.Number == number) is not { } revision
            || revision.SpecVersion.Index == (service.SpecVersion?.Index ?? 0))
        {
            return null;
        }

        var next = service.Clone();
        (next.PreviousSpec, next.PreviousSpecVersion) = (service.Spec, service.SpecVersion);
        (next.Spec, next.SpecVersion) = (ServiceScales.AtScaleOf(service.Spec, revision.Spec), revision.SpecVersion);
        next.UpdateStatus = new UpdateStatus
        {
            State = State.RollbackStarted,
            Message = $"manually requested rollback to revision {number}",
            StartedAt = Timestamp.FromDateTimeOffset(now),
        };
        return next;
    }

    private static Service With(Service service, State state, string message)
    {
        var next = service.Clone();
        next.UpdateStatus.State = state;
        next.UpdateStatus.Message = message;
        if (state is State.Paused or State.RollbackPaused)
        {
            next.Rollout ??= new RolloutStatus();
            next.Rollout.PausedByOperator = true;
        }
        else
        {
            RequestVerdicts.Reopen(next);
        }

        if (state == State.Updating && next.Rollout is { } rollout)
        {
            next.Rollout = new RolloutStatus { Rule = rollout.Rule, Backend = rollout.Backend };
            next.Rollout.BackendCheck = rollout.BackendCheck;
        }

        return next;
    }
}
