using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>
/// Decides whether the pages of a routed service that worked before a release still work (REL-14). What follows from
/// a failure is up to its reconciler. Pure.
/// </summary>
internal sealed class SiteJudge
{
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan QuietAfter = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan MinWatch = TimeSpan.FromSeconds(5);

    private readonly ServiceInput _input;
    private readonly Service _service;
    private readonly RequestVerdict _verdict;
    private readonly List<SwarmTask> _tasks;
    private readonly SiteRequests _requests;
    private readonly bool _isComplete;

    /// <param name="input">A service whose verdict is open, or has failed.</param>
    /// <param name="reported">Its requests.</param>
    public SiteJudge(ServiceInput input, ReportedRequests reported)
    {
        var work = new Workspace(input);
        _input = input;
        _service = work.Service;
        _verdict = _service.RequestVerdict;
        _tasks = [.. work.Tasks.Where(task => task.DesiredState < TaskState.Shutdown && IsCurrent(task))];
        var versions = _tasks.Select(task => task.SpecVersion?.Index ?? 0).Append(_verdict.SpecVersion);
        versions = versions.Concat(_verdict.IsUnchanged ? _verdict.BaselineVersions : []);
        _requests = new SiteRequests(_verdict, [.. versions], reported.Groups, input.Now);
        _isComplete = reported.IsComplete;

        bool IsCurrent(SwarmTask task) => !work.IsDirty(task) && (_service.Canary is null || task.IsCanary());
    }

    /// <summary>The names of the services of its stack.</summary>
    public required IEnumerable<string> Stack { get; init; }

    /// <summary>The running release of its stack; null for none.</summary>
    public required Release? Release { get; init; }

    /// <summary>Its rollout and its release wait for nothing else.</summary>
    public required bool IsDue { get; init; }

    /// <summary>The proxies keep all but the allowed visitors from its project.</summary>
    public required bool IsClosed { get; init; }

    private DateTimeOffset Now => _input.Now;

    /// <summary>The verdict as it is to be stored.</summary>
    public RequestVerdict Decide()
    {
        var pages = _requests.Pages;
        if (_verdict.State == State.Failed)
        {
            return pages.AreFailing || pages.Count == 0 ? _verdict : With(State.Passed);
        }

        return pages.AreFailing ? OfErrors() : Conclude(UntestedReason());
    }

    private RequestVerdict OfErrors()
    {
        var failing = Failing();
        if (_verdict.IsUnchanged && !IsDue)
        {
            // The release may yet mend what it has broken on its way, and there is no rollout to stop.
            failing.FailingSince = null;
            return Keep(failing);
        }

        var since = failing.FailingSince.ToDateTimeOffset();
        var deadline = RolloutRules.ConfigOf(_service).ProgressDeadline.Or(TimeSpan.Zero);
        var isOverdue = deadline > TimeSpan.Zero && Now >= since + deadline;
        var others = new OtherServices(_input, Stack, Release, (Now - _requests.SinceAnswer) ?? since);
        var waits = MayRecover(failing, others);
        failing.WaitUntil = waits && deadline > TimeSpan.Zero ? (since + deadline).ToTimestamp() : null;

        var errorAt = Now - _requests.SinceError;
        var isMended = errorAt < MendedAt(others) && others.Down is null;
        var isUnvisited = _isComplete && _requests.SinceRequest >= QuietAfter;
        if (IsClosed && isUnvisited && !isMended && (waits || !failing.HasEnoughRequests))
        {
            // Nobody can show a recovery, so the time starts anew after the maintenance.
            failing.FailingSince = null;
            failing.WaitUntil = null;
            failing.IsInMaintenance = true;
            return Keep(failing);
        }

        var isQuiet = isUnvisited && Now >= since + QuietAfter;
        if (!failing.HasEnoughRequests)
        {
            return isQuiet || isOverdue ? Conclude(TooFewRequests(), isOverdue ? since : null) : Keep(failing);
        }

        if (isMended)
        {
            const string Reason = "its failing pages have had no request since another service was restarted";
            return isQuiet ? Conclude(Reason, isOverdue ? since : null) : Keep(failing);
        }

        var startedAt = new[] { since, others.DependenciesReadyAt, others.ChangesReadyAt }.Max();
        var warmAt = startedAt + (_requests.EarlierFailsToo ? OtherServices.OutageDetection : WarmUp);
        var hasLasted = errorAt >= warmAt || (isQuiet && Now >= warmAt);
        if (!isOverdue && (waits || !hasLasted))
        {
            return Keep(failing);
        }

        failing.State = State.Failed;
        failing.WaitUntil = null;
        failing.Reason += ContextOf(others);
        return failing;
    }

    // Whether the pages get the whole deadline.
    private bool MayRecover(RequestVerdict failing, OtherServices others)
    {
        var mayWaitForStart =
            others.HaveData || others.HasChangedDependency || failing.IsDiverted || _verdict.IsUnchanged;
        var hasData = _tasks.Exists(SlowStartMarks.HasData);
        return others.Down is not null
            || (hasData && !_verdict.IsUnchanged)
            || failing.AsksForTime
            || (failing.MayBeStarting && (hasData || mayWaitForStart));
    }

    // Errors before this time may have had a cause that is gone.
    private DateTimeOffset MendedAt(OtherServices others)
    {
        var hasChanges = Release?.Services.Any(entry => entry.Change != ReleasedService.Types.Change.None) == true;
        DateTimeOffset[] times =
        [
            others.DependenciesReadyAt,
            _verdict.IsUnchanged ? others.ChangesReadyAt : default,
            hasChanges && !Release!.StartedAt.Equals(_verdict.Since) ? Release.StartedAt.ToDateTimeOffset() : default,
        ];
        return times.Max();
    }

    private string ContextOf(OtherServices others)
    {
        if (others.Down is { } down)
        {
            return others.IsDownUnchecked
                ? $"; the release has changed {down}, which runs without a health check"
                : $"; {down} is down or starting";
        }

        return _requests.EarlierFailsToo
            ? "; the version before it fails too, so a migration or another service may be the cause"
            : "";
    }

    private RequestVerdict Failing()
    {
        var pages = _requests.Pages;
        var failing = Open(State.Failing);
        failing.FailingSince = _verdict.FailingSince ?? Now.ToTimestamp();
        failing.IsDiverted = _verdict.Diverts
            && !_requests.EarlierFailsToo
            && _input.Tasks.Any(task => task.IsServing() && Standbys.IsOfBaseline(_service, task));
        failing.FailingPaths.AddRange(pages.Failing.Select(page => page.Path).Order());
        _requests.Baseline.WriteTo(failing);
        if (_verdict.HasEnoughRequests && !_requests.HasEnoughErrors)
        {
            // A proxy has forgotten them.
            failing.HasEnoughRequests = true;
            failing.MayBeStarting = _verdict.MayBeStarting;
            failing.AsksForTime = _verdict.AsksForTime;
            failing.Reason = _verdict.Reason;
            return failing;
        }

        var latest = SiteRequests.Latest(_requests.Ended);
        var errors = latest.FindAll(group => group.IsError());
        var causes = SiteRequests.Latest(pages.Errors);
        var what = Mostly(errors, Outcome.Unanswered) ? "stayed unanswered" : "failed";
        failing.HasEnoughRequests = _requests.HasEnoughErrors;
        failing.MayBeStarting = !Mostly(causes, Outcome.Failed);
        failing.AsksForTime = 2 * causes.Where(IsStatus503).Requests() > causes.Requests();
        failing.Reason = $"{pages.Failing.Count} of {pages.Count} pages that worked are down: {errors.Requests()} of "
            + $"the last {latest.Requests()} requests to {(_verdict.IsUnchanged ? "it" : "its new tasks")} have {what}";
        return failing;

        static bool IsStatus503(RequestGroup group) => group is { Outcome: Outcome.Unavailable, IsGatewayError: false };

        static bool Mostly(List<RequestGroup> groups, Outcome outcome) =>
            2 * groups.Where(group => group.Outcome == outcome).Requests() > groups.Requests();
    }

    private RequestVerdict Conclude(string untestedReason, DateTimeOffset? failingSince = null)
    {
        var isUnvisited = IsClosed && untestedReason.Length > 0;
        var isInMaintenance = isUnvisited || new SitePages(_requests.OwnPages).AreInMaintenance;
        var notice = isUnvisited ? SiteWarnings.Closed : SiteWarnings.Maintenance;
        var warning = isInMaintenance ? notice : SiteWarnings.Of(_requests, _service);
        var isEarly = _requests.Baseline.Pages.Count > 0 && Now < _verdict.Since?.ToDateTimeOffset() + MinWatch;
        var mayLearnMore = isEarly
            || (!_requests.Pages.AreFailing && _requests.IsInDoubt)
            || (!_isComplete && untestedReason.Length > 0);
        if (!IsDue || mayLearnMore)
        {
            // Errors that have outlasted their wait do not get another.
            var watching = Open(State.Watching);
            watching.FailingSince = failingSince?.ToTimestamp();
            watching.IsInMaintenance = IsClosed;
            watching.HasWorked = untestedReason.Length == 0 && !isInMaintenance;
            watching.Warning = _service.Canary is null ? "" : warning;
            _requests.Baseline.WriteTo(watching);
            return Keep(watching);
        }

        var verdict = With(untestedReason.Length > 0 || isInMaintenance ? State.Untested : State.Passed);
        verdict.Reason = untestedReason;
        verdict.Warning = warning;
        verdict.IsInMaintenance = isInMaintenance;
        if (_requests.Pages.AreFailing)
        {
            // No answer has shown a recovery, so the next release is compared with the same pages.
            verdict.FailingPaths.AddRange(_requests.Pages.Failing.Select(page => page.Path).Order());
            _requests.Baseline.WriteTo(verdict);
        }

        return verdict;
    }

    // Empty if the requests are enough.
    private string UntestedReason()
    {
        var answers = _requests.OwnPages.Where(group => group.IsAnswer());
        var isTested = _requests.Ended.Requests() >= SiteRequests.MinRequests
            || answers.Requests() >= SiteRequests.MinRequests;
        return isTested ? "" : TooFewRequests();
    }

    private string TooFewRequests()
    {
        const int Minimum = SiteRequests.MinRequests;
        var count = _requests.OwnPages.Where(group => group.Outcome != Outcome.Pending).Requests();
        if (count < Minimum)
        {
            return $"the proxies have reported {count} of the {Minimum} requests that a verdict needs";
        }

        if (_requests.Pages.AreFailing)
        {
            return $"its failing pages have had fewer than the {Minimum} requests that a verdict needs";
        }

        return _requests.Baseline.WasFailing
            ? "the site was failing before the release began"
            : "too few of its requests were for pages that an earlier version was answering";
    }

    // New counts and pages alone are not worth a write.
    private RequestVerdict Keep(RequestVerdict next) => Essence(next).Equals(Essence(_verdict)) ? _verdict : next;

    private static RequestVerdict Essence(RequestVerdict verdict)
    {
        var essence = new RequestVerdict(verdict) { Reason = "", Warning = verdict.Warning.Length > 0 ? "any" : "" };
        essence.AnsweredPaths.Clear();
        essence.AnsweredPaths.AddRange(verdict.AnsweredPaths.Count > 0 ? [0] : []);
        essence.UsualWaits.Clear();
        essence.FailingPaths.Clear();
        return essence;
    }

    private RequestVerdict Open(State state)
    {
        var verdict = With(state);
        verdict.IsDue = _verdict.IsDue;
        verdict.HasBaseline = _verdict.HasBaseline || _isComplete;
        verdict.Diverts = _verdict.Diverts;
        verdict.PreviousHasWorked = _verdict.PreviousHasWorked;
        verdict.FailedVersions.AddRange(_verdict.FailedVersions);
        return verdict;
    }

    private RequestVerdict With(State state) => new()
    {
        State = state,
        SpecVersion = _verdict.SpecVersion,
        BaselineVersions = { _verdict.BaselineVersions },
        InheritsRoute = _verdict.InheritsRoute,
        Since = _verdict.Since,
        IsUnchanged = _verdict.IsUnchanged,
    };
}
