using SwarmOrleans.Contracts;
using SwarmOrleans.Control.History;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.History;

/// <summary>Records, copies and trims this manager's history. No failure here stops the manager.</summary>
internal sealed class HistoryUpkeep(
    ManagerHistory history, HistoryCopies copies, ProblemList problems, ISwarmStore store, TimeProvider time)
{
    private static readonly TimeSpan ProblemInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan PullInterval = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan TrimInterval = TimeSpan.FromMinutes(10);

    private readonly ChangeRecorder _changes = new(history, store);
    private readonly ProblemEvents _problems = new(time);

    public Task RunAsync(CancellationToken cancellationToken) => LoopGroup.RunAsync(
        cancellationToken,
        stop => store.FollowAsync(BeginAsync, RecordAsync, stop),
        stop => RepeatAsync(TimeSpan.FromSeconds(1), () => history.Timeline.RunAsync(stop), stop),
        stop => RepeatAsync(ProblemInterval, RecordProblemsAsync, stop),
        stop => RepeatAsync(PullInterval, copies.PullAsync, stop),
        stop => RepeatAsync(TimeSpan.FromMinutes(1), copies.StoreMinutesAsync, stop),
        stop => RepeatAsync(TrimInterval, history.Timeline.TrimAsync, stop),
        stop => RepeatAsync(TrimInterval, history.Minutes.TrimAsync, stop));

    private async Task BeginAsync(StoreView view)
    {
        try
        {
            await _changes.BeginAsync(view);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            history.Timeline.Report($"the last exits cannot be recorded: {e.Message}");
        }
    }

    private Task RecordAsync(ChangeBatch batch)
    {
        try
        {
            _changes.Record(batch);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            history.Timeline.Report($"a change cannot be recorded: {e.Message}");
        }

        return Task.CompletedTask;
    }

    private async Task RecordProblemsAsync()
    {
        // A start that is still queued would be recorded again.
        if (history.Timeline.WriteError is not null || (await CompareProblemsAsync()).Count == 0)
        {
            return;
        }

        // The last leader may have recorded the same.
        await copies.PullAsync();
        history.Timeline.Record(await CompareProblemsAsync());
        await history.Timeline.FlushAsync();
    }

    private async Task<List<TimelineEvent>> CompareProblemsAsync()
    {
        var open = await history.Timeline.OpenProblemsAsync();
        return _problems.Compare(problems.Observe(), open, store.Current, store.Leadership.IsLeader);
    }

    // At each multiple of the interval, so that a minute is stored as soon as it is over.
    private async Task RepeatAsync(TimeSpan interval, Func<Task> work, CancellationToken cancellationToken)
    {
        string? lastError = null;
        while (true)
        {
            var passed = TimeSpan.FromTicks(time.GetUtcNow().UtcTicks % interval.Ticks);
            await time.DelayAsync(interval - passed + TimeSpan.FromMilliseconds(20), cancellationToken);
            try
            {
                await work();
                lastError = null;
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                if (e.Message != lastError)
                {
                    history.Timeline.Report($"the history is not kept up to date: {e.Message}");
                }

                lastError = e.Message;
            }
        }
    }
}
