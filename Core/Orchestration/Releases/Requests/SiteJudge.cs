using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Evidence = SwarmOrleans.Contracts.RequestVerdict.Types.Evidence;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>
/// Keeps the clocks of a routed service's verdict (REL-14). <see cref="SiteEvidence"/> says what is wrong,
/// <see cref="VerdictTable"/> what that means after some time, and the reconciler what follows. Pure.
/// </summary>
internal static class SiteJudge
{
    /// <summary>The verdict as it is to be stored.</summary>
    public static RequestVerdict Decide(Workspace work, SiteReports reports, SiteEvidence site)
    {
        var stored = work.Service.RequestVerdict;
        var next = stored.Clone();
        next.HasPassedTest |= site.Tests.Passed.Any();
        if (!next.HasBaseline && reports.Requests is { IsComplete: true })
        {
            next.HasBaseline = true;
            next.BrokenPaths.AddRange(site.Requests.BrokenPaths);
        }

        if (site.Examine() is not { } finding)
        {
            return next;
        }

        Note(next, finding, work.Timestamp);
        var limit = RolloutRules.ConfigOf(work.Service).ProgressDeadline.Or(TimeSpan.Zero);
        var deadline = limit > TimeSpan.Zero ? next.FailingSince?.ToDateTimeOffset() + limit : null;
        var age = work.Now - (next.EvidenceSince?.ToDateTimeOffset() ?? work.Now);
        var outcome = VerdictTable.OutcomeOf(finding.Evidence, age, isOverdue: work.Now >= deadline);
        next.State = StateOf(stored, finding, outcome, reports.Stage);
        next.HasWorked |= outcome == State.Passed && reports.Stage != SiteStage.Rolling;
        var getsDeadline = next is { State: State.Failing, Evidence: Evidence.SlowStart };
        next.WaitUntil = getsDeadline ? deadline?.ToTimestamp() : null;
        next.IsDiverted = next.State is State.Failing or State.Failed && site.OldTaskAnswers;

        // New counts of requests alone are not worth a write.
        var isNews = next.State != stored.State || next.Evidence != stored.Evidence || finding.FailsTest;
        next.Reason = isNews || stored.FailsTest ? finding.Reason : stored.Reason;
        if (next.State == State.Passed && stored.State != State.Passed)
        {
            next.Warning = SiteWarnings.Of(site, work.Service);
        }

        return next;
    }

    private static void Note(RequestVerdict verdict, SiteFinding finding, Timestamp now)
    {
        var hasEvidence = finding.Evidence != Evidence.None;
        var isSame = finding.Evidence == verdict.Evidence && verdict.EvidenceSince is not null;
        verdict.RecoveredAt = verdict.FailsTest && !finding.FailsTest ? now : verdict.RecoveredAt;
        verdict.FailingSince = hasEvidence ? verdict.FailingSince ?? now : null;
        var since = isSame ? verdict.EvidenceSince : now;
        verdict.EvidenceSince = hasEvidence ? since : null;
        verdict.Evidence = finding.Evidence;
        verdict.FailsTest = finding.FailsTest;
    }

    private static State StateOf(RequestVerdict stored, SiteFinding finding, State? outcome, SiteStage stage)
    {
        if (outcome == State.Passed)
        {
            var isFinal = stage is SiteStage.ReleaseDue or SiteStage.Succeeded || stored.State == State.Failed;
            return isFinal ? State.Passed : State.Watching;
        }

        if (outcome == State.Failed || stored.State == State.Failed)
        {
            return State.Failed;
        }

        return finding.Evidence == Evidence.Doubt ? State.Watching : State.Failing;
    }
}
