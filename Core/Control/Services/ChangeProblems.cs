using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Services;

/// <summary>What admission has warned of, for as long as it lasts: not every client shows warnings. Pure.</summary>
internal static class ChangeProblems
{
    public static void Add(Assessment assessment, StoreView view, ServiceAssessment assessed, DateTimeOffset now)
    {
        var service = assessed.Service;
        var subject = ProblemObjects.Of(service);
        if (service.PlacementWait is { } wait)
        {
            Remedy[] remedies =
            [
                Remedy.Manual("give the new task a node; the update then continues"),
                ServiceRollbackRemedy.Of(view, service),
            ];
            var cause = PlacementHold.Describe(wait);
            assessment.Add(new Symptom(ProblemKinds.UpdateBlocked, Severity.Warning, subject, cause, remedies)
            {
                Since = wait.Since.ToDateTimeOffset(),
                Delay = wait.IsTemporary ? ProblemTimes.StartDelay : PlacementHold.Patience,
            });
        }

        if (DroppedLabelRule.LeftStackOf(service) is { } stack)
        {
            var cause = $"it no longer belongs to stack {stack}";
            var remedy = Remedy.Run("undo that", DroppedLabelRule.WayBack(service, stack));
            assessment.Add(new Symptom(ProblemKinds.LabelDropped, Severity.Advice, subject, cause, remedy));
        }

        DataProblems.AddTwins(assessment, view, assessed, now);
    }
}
