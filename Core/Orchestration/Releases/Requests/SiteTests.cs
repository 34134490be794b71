using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using State = SwarmOrleans.Contracts.RequestVerdict.Types.State;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>Which tasks of a routed service the swarm tests next, and what its tests show (REL-18). Pure.</summary>
internal sealed class SiteTests
{
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WatchInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan QuietInterval = TimeSpan.FromMinutes(1);

    private readonly Workspace _work;
    private readonly RequestVerdict _verdict;
    private readonly SiteReports _reports;
    private readonly List<SwarmTask> _tested;
    private readonly SwarmTask? _earlier;

    public SiteTests(Workspace work, SiteReports reports)
    {
        _work = work;
        _verdict = work.Service.RequestVerdict;
        _reports = reports;
        var serving = work.Tasks
            .Where(task => task.IsWanted() && task.IsServing() && !TaskPhases.IsUnreachable(task, work.NodeOf(task)))
            .OrderBy(task => task.Id, StringComparer.Ordinal)
            .ToLookup(task => RequestVerdicts.IsOfJudgedVersion(work.Service, task, work.IsDirty(task)));
        var testsEach = !_verdict.IsUnchanged && reports.Stage != SiteStage.Succeeded;
        var count = testsEach ? int.MaxValue : 1;
        _tested = _verdict.Pages.Count > 0 ? [.. serving[true].Take(count)] : [];
        _earlier = serving[false].FirstOrDefault(task => !task.AwaitsTest);
    }

    /// <summary>The tasks that have passed their last test.</summary>
    public IEnumerable<SwarmTask> Passed => _tested.Where(task => LastOf(task) is not null && FailureOf(task) is null);

    /// <summary>The first page that a task has failed; null for none.</summary>
    public PageResult? Failure => _tested.Select(FailureOf).FirstOrDefault(failure => failure is not null);

    /// <summary>A task of the version before the release has failed the test too.</summary>
    public bool EarlierFailsToo => _earlier is not null && FailureOf(_earlier) is { Answer: not null };

    /// <summary>Every task has been tested, and one of them since the release has had no more to start.</summary>
    public bool AreComplete => _tested.TrueForAll(task => LastOf(task) is not null) && !NeedsFinalTest;

    /// <summary>The last answers of one task.</summary>
    public IEnumerable<PageResult> Results => _tested.Take(1).SelectMany(ResultsOf);

    private bool NeedsFinalTest =>
        _reports.Stage == SiteStage.ReleaseDue && _tested is [var first, ..] && LastOf(first)?.At < _reports.StageSince;

    public IEnumerable<SwarmTask> Due()
    {
        var retry = _verdict.State == State.Failed && _work.FindRelease() is null ? WatchInterval : RetryInterval;
        var due = _tested.Where(task => LastOf(task) is null || (FailureOf(task) is not null && IsOlder(task, retry)));

        // Only early failures roll a release back, so later tests can be rare.
        var earlyEnd = _reports.StageSince + LateFailures.RollbackWindow - RetryInterval;
        var isWatchDue = _reports.Stage == SiteStage.Succeeded
            && _tested is [var first, ..]
            && IsOlder(first, LastOf(first)?.At < earlyEnd ? WatchInterval : QuietInterval);
        if (NeedsFinalTest || isWatchDue)
        {
            due = due.Union(_tested.Take(1));
        }

        var compares = Failure is not null && _verdict.State != State.Failed;
        return compares && _earlier is not null && IsOlder(_earlier, WatchInterval) ? due.Append(_earlier) : due;
    }

    private bool IsOlder(SwarmTask task, TimeSpan age) => LastOf(task) is not { } last || last.At + age <= _work.Now;

    // A test says nothing about a later start of the task's container.
    private TaskTest? LastOf(SwarmTask task) =>
        _reports.Tests.GetValueOrDefault(task.Id) is { } test && test.Starts == (task.Lifecycle()?.Starts ?? 0)
            ? test
            : null;

    private IEnumerable<PageResult> ResultsOf(SwarmTask task) =>
        _verdict.Pages.Zip(LastOf(task)?.Answers ?? [], (page, answer) => new PageResult(page, answer));

    private PageResult? FailureOf(SwarmTask task) => ResultsOf(task).FirstOrDefault(result => result.IsWorse);
}

/// <summary>A task's answer for a tested page; it is null if no proxy could ask the task.</summary>
internal sealed record PageResult(TestedPage Page, PageAnswer? Answer)
{
    public bool IsWorse => Answer is null || WorseAnswers.IsWorse(Page.Baseline, Answer);

    public string DescribeFailure()
    {
        if (Answer is null)
        {
            return $"no ingress proxy can request {Page.Url} from its task";
        }

        var old = Page.IsSubstitute ? null : Page.Baseline;
        var before = old is null ? "" : $", and got {old.Describe()} before the release";
        var other = Answer.Status switch
        {
            0 => $", and {RequestVerdicts.Label}=false turns the test off",
            404 => ", and a health check gives a slow start more time",
            _ => "",
        };
        return $"GET {Page.Url} gets {Answer.Describe()}{before} "
            + $"(the label {RequestVerdicts.PageLabel} chooses another page{other})";
    }
}
