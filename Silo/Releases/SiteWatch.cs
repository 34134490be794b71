using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Orchestration.Releases;

namespace SwarmOrleans.Silo.Releasing;

/// <summary>The leader's questions about one routed service, and their last answers. One caller at a time.</summary>
/// <param name="probes">Tests tasks.</param>
/// <param name="answered">Called when a question has its answer.</param>
internal sealed class SiteWatch(ITaskProbes probes, Action answered)
{
    private const int MaxRunningTests = 16;

    // Longer than the old version gets, so that a slow page fails no release.
    private static readonly TimeSpan PageTimeout = TimeSpan.FromSeconds(30);

    private readonly Dictionary<string, Task<TaskTest>> _running = [];
    private readonly Dictionary<string, TaskTest> _tests = [];
    private Task<ReportedRequests>? _collecting;
    private ReportedRequests? _requests;
    private SiteStage? _stage;
    private DateTimeOffset _stageSince;

    /// <summary>Takes in the answers that have arrived.</summary>
    public async Task<SiteReports> ReadAsync(SiteStage stage, DateTimeOffset now)
    {
        if (stage != _stage)
        {
            _stage = stage;
            _stageSince = now;
        }

        if (_collecting is { IsCompleted: true })
        {
            _requests = await _collecting;
            _collecting = null;
        }

        foreach (var (taskId, test) in _running.Where(test => test.Value.IsCompleted).ToList())
        {
            _running.Remove(taskId);
            _tests[taskId] = await test;
        }

        return new SiteReports(stage, _stageSince, _requests, _tests);
    }

    /// <summary>Asks the proxies, unless their last report is from this stage and younger than the interval.</summary>
    public void Collect(Func<Task<ReportedRequests>> collect, TimeSpan interval, DateTimeOffset now)
    {
        var isCurrent = _requests?.At >= _stageSince && now < _requests.At + interval;
        if (_collecting is null && !isCurrent)
        {
            _collecting = Announced(collect());
        }
    }

    public void Test(
        List<SwarmTask> due, RequestVerdict verdict, DateTimeOffset now, CancellationToken cancellationToken)
    {
        foreach (var task in due.Where(task => !_running.ContainsKey(task.Id)).Take(MaxRunningTests - _running.Count))
        {
            _running[task.Id] = Announced(RunAsync(task));
        }

        async Task<TaskTest> RunAsync(SwarmTask task)
        {
            var answers = verdict.Pages.Select(page => probes.GetAsync(task, page.Url, PageTimeout, cancellationToken));
            return new TaskTest(now, task.Lifecycle()?.Starts ?? 0, await Task.WhenAll(answers));
        }
    }

    /// <summary>Forgets the tests of the tasks that are gone.</summary>
    public void Keep(Predicate<string> exists)
    {
        foreach (var taskId in _tests.Keys.Where(id => !exists(id)).ToList())
        {
            _tests.Remove(taskId);
        }
    }

    private Task<T> Announced<T>(Task<T> question)
    {
        question.GetAwaiter().OnCompleted(answered);
        return question;
    }
}
