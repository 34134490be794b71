using SwarmOrleans.Contracts;
using State = SwarmOrleans.Contracts.UpdateStatus.Types.UpdateState;

namespace SwarmOrleans.Cli.Progress;

/// <summary>Puts the managers' verdict on a service of a release in the place of the client's own. Pure.</summary>
/// <param name="Service">The service now.</param>
/// <param name="Entry">What the release says about it.</param>
/// <param name="HasEnded">The release has ended.</param>
/// <param name="Goal">What the client waits for.</param>
/// <param name="IsMigration">It must exit, not just run.</param>
internal sealed record ReleasedStatus(
    Service Service, ReleasedService Entry, bool HasEnded, WaitGoal Goal, bool IsMigration)
{
    private bool AwaitsRelease => Goal is WaitGoal.Converged or WaitGoal.Running;

    /// <summary>Nobody is going to start the service, so the release could only run into its deadline.</summary>
    public bool StaysStopped(ConvergenceStatus seen) =>
        !HasEnded && !ReleaseWatch.HasFailed(Entry) && seen.Outcome == Outcome.Failed && Service.IsStopped();

    /// <param name="seen">What the client would conclude without a release.</param>
    public ConvergenceStatus Decide(ConvergenceStatus seen)
    {
        if (ReleaseWatch.HasFailed(Entry))
        {
            return OfFailure(seen);
        }

        // The release has failed because of another service.
        if (Entry.Outcome == Release.Types.Outcome.Superseded)
        {
            return seen with { Note = "another change has overtaken it", Outcome = Outcome.Done };
        }

        if (HasEnded)
        {
            return OfSuccess(seen);
        }

        if (seen.Outcome == Outcome.None || StaysStopped(seen))
        {
            return seen;
        }

        if (seen.Outcome is Outcome.Failed or Outcome.RolledBack)
        {
            return seen with { Note = Service.DependencyWait?.Message ?? "", Outcome = Outcome.None };
        }

        if (!AwaitsRelease)
        {
            return seen;
        }

        var isFinal = seen.Progress.IsJob || seen.Progress.HasCompleted;
        return seen with { Note = isFinal ? seen.Note : ConvergenceWatch.Verifying, Outcome = Outcome.None };
    }

    private ConvergenceStatus OfFailure(ConvergenceStatus seen)
    {
        if (ReleaseWatch.IsRollingBack(Entry))
        {
            return seen with { Note = $"rolling back: {Entry.Reason}", Outcome = Outcome.None };
        }

        var isRolledBack = Entry.Outcome == Release.Types.Outcome.RolledBack;
        var note = isRolledBack ? $"the service was rolled back: {Entry.Reason}" : Entry.Reason;
        return seen with { Note = note, Outcome = AwaitsRelease && !HasEnded ? Outcome.None : Outcome.Failed };
    }

    private ConvergenceStatus OfSuccess(ConvergenceStatus seen)
    {
        var mayExit = Goal != WaitGoal.Running || IsMigration || seen.Progress.IsJob;
        if (!mayExit && seen.Progress.Exited is { } exited)
        {
            return seen with { Note = ServiceWatch.HasExited, Outcome = Outcome.Failed, Task = exited };
        }

        if (seen.Outcome == Outcome.Done)
        {
            return seen;
        }

        var isUpdated = Entry.Change == ReleasedService.Types.Change.Updated
            && Service.UpdateStatus?.State == State.Completed;
        var note = isUpdated ? "the update is complete" : "the service has converged";
        return seen with { Note = Entry.Reason.Length > 0 ? Entry.Reason : note, Outcome = Outcome.Done };
    }
}
