using SwarmOrleans.Contracts;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Judges the change of one service that a command has made, whatever others do meanwhile. Pure.</summary>
/// <param name="changed">The service as the command has left it.</param>
internal sealed class OwnChange(Service changed)
{
    /// <param name="service">The service now.</param>
    /// <param name="seen">What its tasks say.</param>
    public ConvergenceStatus Decide(Service service, ConvergenceStatus seen)
    {
        if (service.PendingDelete)
        {
            return Failure(seen, "the service was removed");
        }

        if (!HasOwnSpec(service))
        {
            return OfOtherSpec(service, seen);
        }

        var isRolling = service is { Canary: null, UpdateStatus.State: State.Updating or State.RollbackStarted };
        if (seen.Outcome == Outcome.Done && isRolling && service.Spec.Schedule is null)
        {
            return seen with { Note = GoalCheck.Verifying, Outcome = Outcome.None };
        }

        // The spec is still the command's, so this is the rollback that it has asked for.
        return seen.Outcome == Outcome.RolledBack ? seen with { Outcome = Outcome.Done } : seen;
    }

    private static ConvergenceStatus OfOtherSpec(Service service, ConvergenceStatus seen)
    {
        var cause = service.Rollout?.Failure is { Length: > 0 } failure ? failure : service.UpdateStatus?.Message;
        return service.UpdateStatus?.State switch
        {
            State.RollbackStarted when service.PlacementWait is not null && seen.Outcome == Outcome.Failed => seen,
            State.RollbackStarted => seen with { Note = $"rolling back: {cause}", Outcome = Outcome.None },
            State.RollbackCompleted => Failure(seen, $"the service was rolled back: {cause}"),
            State.RollbackPaused => Failure(seen, $"the rollback is paused: {service.UpdateStatus.Message}"),
            _ => Failure(seen, "the update was superseded: another change has replaced the service's spec"),
        };
    }

    private static ConvergenceStatus Failure(ConvergenceStatus seen, string reason) =>
        new(seen.Progress, reason, Outcome.Failed);

    // The autoscaler changes the spec, but keeps its version.
    private bool HasOwnSpec(Service service) =>
        (service.SpecVersion?.Index ?? 0) == (changed.SpecVersion?.Index ?? 0) || service.Spec.Equals(changed.Spec);
}
