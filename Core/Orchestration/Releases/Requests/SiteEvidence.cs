using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Evidence = SwarmOrleans.Contracts.RequestVerdict.Types.Evidence;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>What is wrong with a routed service at one moment, however long that has been so.</summary>
internal sealed record SiteFinding(Evidence Evidence, string Reason = "", bool FailsTest = false);

/// <summary>Finds what the swarm's tests and the visitors' requests show to be wrong (REL-14). Pure.</summary>
internal sealed class SiteEvidence(Workspace work, SiteReports reports, Func<OtherServices> assessOthers)
{
    // A dependency without a check counts as ready before it listens.
    private static readonly TimeSpan SettlingTime = TimeSpan.FromSeconds(5);

    private readonly RequestVerdict _verdict = work.Service.RequestVerdict;
    private readonly List<SwarmTask> _tasks =
    [
        .. work.Tasks.Where(task => task.DesiredState < TaskState.Shutdown
            && RequestVerdicts.IsOfJudgedVersion(work.Service, task, work.IsDirty(task))),
    ];

    /// <summary>When the release has succeeded; null before.</summary>
    public DateTimeOffset? SucceededAt { get; init; }

    public SiteTests Tests { get; } = new(work, reports);

    public SiteRequests Requests => field ??= new SiteRequests(_verdict, _tasks, reports.Requests ?? new([], work.Now));

    /// <summary>The visitors get the answers of the version before the release.</summary>
    public bool OldTaskAnswers => !EarlierFailsToo
        && (_tasks.Exists(task => task.AwaitsTest)
            || work.Tasks.Concat(work.Standbys).Any(t => t.IsServing() && Standbys.IsOfBaseline(work.Service, t)));

    private OtherServices Others => field ??= assessOthers();

    private bool EarlierFailsToo => Tests.EarlierFailsToo || Requests.EarlierFailsToo;

    /// <summary>The release may yet mend what it has broken on its way, and there is no rollout to stop.</summary>
    public static bool IsTooEarly(RequestVerdict verdict, SiteStage stage) =>
        verdict.IsUnchanged && stage < SiteStage.ReleaseDue;

    /// <summary>Null while a test or report is missing that could change the finding.</summary>
    public SiteFinding? Examine()
    {
        var finding = IsTooEarly(_verdict, reports.Stage) ? null : OfTests() ?? OfVisitors();
        if (SucceededAt is null || finding is null or { Evidence: Evidence.None })
        {
            return finding;
        }

        // After a success, a restart or an outage is a more likely cause than the release.
        var restartedAt = _tasks.Select(OtherServices.ReadySince).Append(Others.DependenciesReadyAt).Max();
        var isDisturbed = Others.Down is not null
            || _tasks.Exists(task => !task.IsServing())
            || (restartedAt > SucceededAt && work.Now < restartedAt + LateFailures.RecoveryTime);
        var isUnproven = finding.Evidence == Evidence.Doubt || Tests.Failure is { Answer: null };
        return isDisturbed || isUnproven ? new SiteFinding(Evidence.None) : finding;
    }

    private SiteFinding? OfTests()
    {
        if (Tests.Failure is { } failure)
        {
            var mayBeStarting = failure.Answer?.ToOutcome() is Outcome.Unavailable or Outcome.Unanswered;
            var asksForTime = failure.Answer is null or { Status: 503 };
            return OfErrors(failure.DescribeFailure(), mayBeStarting, asksForTime) with { FailsTest = true };
        }

        var live = _tasks.FindAll(task => !TaskPhases.IsUnreachable(task, work.NodeOf(task)) && !task.IsStopped());
        var hasCrashed = _verdict.IsUnchanged && live.Count > 0 && !live.Exists(task => task.IsServing());
        return hasCrashed && _verdict.Pages.Any(page => page.Baseline is not null)
            ? new SiteFinding(Evidence.SlowStart, "it has had no ready task since the release", FailsTest: true)
            : null;
    }

    private SiteFinding? OfVisitors()
    {
        if (!Tests.AreComplete || reports.Requests is not { } report || report.At < reports.StageSince)
        {
            return null;
        }

        if (!report.IsComplete && _verdict is { Evidence: > Evidence.Doubt, FailsTest: false })
        {
            // The proxy that has seen the errors may be the one that is silent.
            return new SiteFinding(_verdict.Evidence, _verdict.Reason);
        }

        if (!Requests.IsInDoubt)
        {
            return new SiteFinding(Evidence.None);
        }

        var recoveredAt = _verdict.FailsTest ? work.Now : _verdict.RecoveredAt?.ToDateTimeOffset() ?? default;
        var othersReadyAt = _verdict.IsUnchanged ? Others.AllReadyAt : Others.DependenciesReadyAt;
        var errors = Requests.ErrorsSince(new[] { recoveredAt, othersReadyAt + SettlingTime }.Max());

        // No visitor is left who could show that the start has ended.
        var isStale = errors is { AreUnvisited: true } && (errors.MayBeStarting || Others.Down is not null);
        return errors is null || isStale
            ? new SiteFinding(Evidence.Doubt)
            : OfErrors(errors.Description, errors.MayBeStarting, errors.AskForTime);
    }

    private SiteFinding OfErrors(string reason, bool mayBeStarting, bool asksForTime)
    {
        if (Others.Down is { } down)
        {
            var state = Others.IsDownUnchecked ? "may be starting, and has no health check" : "is down or starting";
            return new SiteFinding(Evidence.SlowStart, $"{reason}; {down} {state}");
        }

        if (EarlierFailsToo)
        {
            reason += "; the version before it fails too, so the cause may be elsewhere";
        }

        // Otherwise a rollback ends the outage, and can harm nothing.
        var mayWait = Others.HaveData || Others.HasChangedDependency || _tasks.Exists(SlowStartMarks.HasData)
            || OldTaskAnswers || _verdict.IsUnchanged || _verdict.BaselineVersions.Count == 0;
        if (SucceededAt is null && (asksForTime || (mayBeStarting && mayWait)))
        {
            return new SiteFinding(Evidence.SlowStart, reason);
        }

        var hasRemoteDependency = Others.DependencyNodes.Any(node => _tasks.Exists(task => task.NodeId != node));
        var mayBeOutage = hasRemoteDependency && (EarlierFailsToo || SucceededAt is not null);
        return new SiteFinding(mayBeOutage ? Evidence.Outage : Evidence.Errors, reason);
    }
}
