using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Images;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Carries out the leader's order to go back with the rest of a release (REL-19).</summary>
internal static class RollbackStep
{
    public static void Run(Workspace work)
    {
        if (work.Service.Rollout?.RollbackOrder is not { Length: > 0 } cause)
        {
            return;
        }

        work.EditService().Rollout.RollbackOrder = "";
        var obstacle = TryRollBack(work, cause);
        if (obstacle is null)
        {
            RolloutRules.NoteFailure(work.Service, cause, taskId: "");
        }

        work.Service.Rollout.KeptBecause = obstacle ?? "";
    }

    private static string? TryRollBack(Workspace work, string cause)
    {
        const string NoTarget = "it has no earlier version that has worked";
        var service = work.Service;
        if (service.DependencyWait is not null || service.IsJob())
        {
            return HeldRollouts.TryCancel(work, cause) ? null : NoTarget;
        }

        var target = RollbackRules.ChangesOnlyRoutes(service)
            ? new RollbackTarget(service.PreviousSpec, service.PreviousSpecVersion)
            : RollbackTarget.Of(service, work.Progress);
        var undone = work.Progress.Revisions.LastOrDefault(revision => revision.SpecVersion.Index == work.SpecVersion);
        if ((target is null ? NoTarget : SpecRestoration.Try(work, target, $"since {cause}")) is { } obstacle)
        {
            return obstacle;
        }

        undone?.IsUnfinished = true;
        PrefetchStep.DropAll(work);
        StandbyStep.Reinstate(work);
        return null;
    }
}
