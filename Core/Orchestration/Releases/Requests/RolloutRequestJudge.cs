using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Outcome = SwarmOrleans.Contracts.RequestGroup.Types.Outcome;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>What the proxies have reported about a service's requests.</summary>
/// <param name="Groups">Of all versions.</param>
/// <param name="IsComplete">False while a proxy that may know more is worth waiting for.</param>
public sealed record ReportedRequests(IReadOnlyList<RequestGroup> Groups, bool IsComplete = true);

/// <summary>Judges the new tasks of a release by what their visitors get (REL-14). Pure.</summary>
internal sealed class RolloutRequestJudge
{
    private const double FailingShare = 0.9;
    private const double StillFailingShare = 0.75;

    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan QuietAfter = TimeSpan.FromSeconds(30);

    // The managers need this long to find that the node of a dependency is down.
    private static readonly TimeSpan OutageDetection = TimeSpan.FromSeconds(45);

    private readonly ServiceInput _input;
    private readonly Workspace _work;
    private readonly RequestVerdict _verdict;
    private readonly List<SwarmTask> _tasks;
    private readonly VersionComparison _requests;
    private readonly bool _isComplete;

    /// <param name="input">A service whose verdict is open, or has failed.</param>
    /// <param name="reported">Its requests.</param>
    public RolloutRequestJudge(ServiceInput input, ReportedRequests reported)
    {
        _input = input;
        _work = new Workspace(input);
        _verdict = input.Service!.RequestVerdict;
        _tasks = [.. _work.Tasks.Where(task => task.DesiredState < TaskState.Shutdown && !_work.IsDirty(task))];
        var versions = _tasks.Select(task => task.SpecVersion?.Index ?? 0).Append(_verdict.SpecVersion);
        _requests = new VersionComparison(_verdict, [.. versions], reported.Groups);
        _isComplete = reported.IsComplete;
    }

    /// <summary>The names of the services of its stack.</summary>
    public required IEnumerable<string> Stack { get; init; }

    /// <summary>Its rollout or release waits for nothing else.</summary>
    public required bool IsDue { get; init; }

    // The proxy that has seen the errors may be gone. Only answers refute them.
    private bool IsUnrefuted => _verdict.HasEnoughRequests && _requests.Latest.Errors == _requests.Latest.Requests;

    /// <summary>The verdict as it is to be stored.</summary>
    public RequestVerdict Decide()
    {
        var share = _verdict.State == State.Watching ? FailingShare : StillFailingShare;
        var fails = _requests.NewTasksFail(share) || (IsUnrefuted && _requests.Latest.Requests == 0);
        if (_verdict.State == State.Failed)
        {
            return fails || _requests.Latest.Answers == 0 ? _verdict : With(State.Passed);
        }

        return fails ? OfErrors() : Conclude(UntestedReason());
    }

    private RequestVerdict OfErrors()
    {
        var now = _input.Now;
        var failing = Failing();
        var since = failing.FailingSince.ToDateTimeOffset();
        var deadline = RolloutRules.ConfigOf(_work.Service).ProgressDeadline.Or(TimeSpan.Zero);
        var isOverdue = deadline > TimeSpan.Zero && now >= since + deadline;
        DateTimeOffset? overdueSince = isOverdue ? since : null;
        var outages = new DependencyOutages(_input, Stack, (now - _requests.SinceOldAnswer) ?? since);
        if (outages.Down is { } down && !failing.FailsAlone)
        {
            return outages.IsStopped || isOverdue ? Conclude($"{down} is down", overdueSince) : Keep(failing);
        }

        if (!failing.FailsAlone && IsSharedWithOld(outages))
        {
            var isUnexplained = isOverdue || now >= since + OutageDetection;
            return isUnexplained ? Conclude("the version before it was failing too", since) : Keep(failing);
        }

        var errorAt = (now - _requests.Latest.SinceError) ?? since;
        var isQuiet = _isComplete && now >= errorAt + QuietAfter;
        var isProven = failing.HasEnoughRequests && (IsUnrefuted || _requests.NewTasksFail(FailingShare));
        if (!isProven)
        {
            return isQuiet || isOverdue ? Conclude(UntestedReason(), overdueSince) : Keep(failing);
        }

        if (errorAt < outages.ReadyAt && (isQuiet || isOverdue))
        {
            return Conclude("it has had no request since another service was restarted", overdueSince);
        }

        var warmAt = (outages.ReadyAt > since ? outages.ReadyAt : since) + WarmUp;
        var hasLasted = errorAt >= warmAt || (isQuiet && now >= warmAt);
        var startsSlowly = failing.MayBeStarting
            || _tasks.Exists(task => SlowStartMarks.HasData(task) || ReleasePeers.Of(_work).AreRestarting(task));
        var hasFailed = (isOverdue && now >= outages.ReadyAt + WarmUp) || (hasLasted && !startsSlowly);
        return hasFailed ? new RequestVerdict(failing) { State = State.Failed } : Keep(failing);
    }

    // Errors of the version before excuse nothing once the outage that has caused them is over.
    private bool IsSharedWithOld(DependencyOutages outages)
    {
        var wasOutage = !(outages.ReadyAt < _input.Now - _requests.SinceOldAnswer);
        var isOver = wasOutage && outages.ReadyAt + WarmUp > _input.Now - _requests.Old.SinceError;
        return _requests.OldFailsToo && !isOver;
    }

    private RequestVerdict Failing()
    {
        var latest = _requests.Latest;
        var failing = new RequestVerdict(_verdict) { State = State.Failing };
        failing.FailingSince ??= _work.Timestamp;
        failing.AnsweredPaths.AddRange(failing.AnsweredPaths.Count == 0 ? _requests.PathsToStore : []);
        var hasEnough = latest.Requests >= VersionComparison.MinRequests;
        failing.FailsAlone |= _requests.NewTasksFailAlone;
        if (hasEnough || !IsUnrefuted)
        {
            var what = 2 * latest.CountOf(Outcome.Unanswered) > latest.Errors ? "stayed unanswered" : "failed";
            failing.HasEnoughRequests = hasEnough;
            failing.MayBeStarting = 2 * latest.CountOf(Outcome.Failed) <= latest.Errors;
            failing.Reason = $"{latest.Errors} of the last {latest.Requests} requests to its new tasks have {what}";
        }

        return failing;
    }

    // New counts alone are not worth a write.
    private RequestVerdict Keep(RequestVerdict failing) =>
        _verdict.Equals(new RequestVerdict(failing) { Reason = _verdict.Reason }) ? _verdict : failing;

    private RequestVerdict Conclude(string untestedReason, DateTimeOffset? failingSince = null)
    {
        var mayLearnMore = _requests.AwaitsFirstAnswer || (!_isComplete && untestedReason.Length > 0);
        if (!IsDue || mayLearnMore)
        {
            // Errors that have outlasted their wait do not get another.
            var watching = With(State.Watching);
            watching.IsDue = _verdict.IsDue;
            watching.FailingSince = failingSince?.ToTimestamp();
            watching.AnsweredPaths.AddRange(_verdict.AnsweredPaths);
            watching.AnsweredPaths.AddRange(watching.AnsweredPaths.Count == 0 ? _requests.PathsToStore : []);
            return watching;
        }

        var verdict = With(untestedReason.Length > 0 ? State.Untested : State.Passed);
        verdict.Reason = untestedReason;
        verdict.Warning = _requests.WarningOf(_work.Service);
        return verdict;
    }

    // Empty if the requests are enough.
    private string UntestedReason()
    {
        const int Minimum = VersionComparison.MinRequests;
        if (_requests.Judged.Requests >= Minimum || _requests.New.Answers >= Minimum)
        {
            return "";
        }

        return _requests.New.Requests < Minimum
            ? $"the proxies have reported {_requests.New.Requests} of the {Minimum} requests that a verdict needs"
            : "too few of its requests were for paths that an earlier version was answering";
    }

    private RequestVerdict With(State state) => new()
    {
        State = state,
        SpecVersion = _verdict.SpecVersion,
        BaselineVersions = { _verdict.BaselineVersions },
        InheritsRoute = _verdict.InheritsRoute,
    };
}
