using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.TaskLogs;

/// <summary>
/// The saved part of a subscription. A runtime is the source of every line that it still has, so of a task with a
/// container only the older lines come from the archive.
/// </summary>
internal sealed class RangeReader(
    SubscriptionMessage subscription, LogArchive archive, string nodeId, TimeProvider time)
{
    private static readonly Duration Nanosecond = new() { Nanos = 1 };
    private static readonly TimeSpan EngineTimeout = TimeSpan.FromSeconds(10);

    private readonly LogSelector _selector = subscription.Selector;
    private readonly LogSubscriptionOptions _options = subscription.Options;
    private readonly Dictionary<string, LogSubscriptionOptions> _ofLiveTasks = [];
    private readonly HashSet<string> _warnings = [];

    /// <summary>False if the archive has all that can be read of the task now.</summary>
    public bool HasRuntimeLines(ILoggedTask runner) => _ofLiveTasks.ContainsKey(runner.Assigned.Id);

    public async Task ReadAsync(IEnumerable<ILoggedTask> runners, LogQueue queue, CancellationToken cancellationToken)
    {
        foreach (var runner in runners)
        {
            await SplitAsync(runner, cancellationToken);
        }

        foreach (var log in archive.Services)
        {
            try
            {
                await ReadAsync(log, queue, cancellationToken);
            }
            catch (Exception e) when (LogArchive.IsFileError(e))
            {
                _warnings.Add($"a saved log cannot be read: {e.Message}");
            }
        }

        foreach (var warning in _warnings)
        {
            await queue.AddAsync([WarningOf(warning)], cancellationToken);
        }
    }

    private LogMessage WarningOf(string text) => new() { Context = new LogContext { NodeId = nodeId }, Warning = text };

    private async Task ReadAsync(ServiceLog log, LogQueue queue, CancellationToken cancellationToken)
    {
        var isSelected = _selector.ServiceIds.Contains(log.Source.ServiceId)
            || _selector.NodeIds.Contains(nodeId)
            || subscription.Saved.ServiceNames.Contains(log.Source.ServiceName)
            || subscription.Saved.Stacks.Contains(log.Source.Stack);
        if (!isSelected && _selector.TaskIds.Count == 0)
        {
            return;
        }

        var query = new SavedLogQuery(archive, log, _options, OptionsOf) { IsWholeService = isSelected };
        await foreach (var message in query.ReadAsync(cancellationToken))
        {
            message.Context.NodeId = nodeId;
            await queue.AddAsync([message], cancellationToken);
        }

        LogSubscriptionOptions? OptionsOf(string taskId)
        {
            var isWanted = isSelected || _selector.TaskIds.Any(id => taskId.StartsWith(id, StringComparison.Ordinal));
            return isWanted ? _ofLiveTasks.GetValueOrDefault(taskId, _options) : null;
        }
    }

    private async Task SplitAsync(ILoggedTask runner, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(EngineTimeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            var first = await runner.ReadRuntimeLogsAsync(new(), either.Token).FirstOrDefaultAsync(either.Token);
            if (first is null)
            {
                return;
            }

            WarnOfUnsavedGap(runner, first);
            var saved = new LogSubscriptionOptions(_options) { Until = (first.Timestamp ?? new()) - Nanosecond };
            if (_options.Until is { } until && until < saved.Until)
            {
                return;
            }

            if (_options.Tail < 0)
            {
                var present = new LogSubscriptionOptions(_options) { Follow = false };
                var count = await runner.ReadRuntimeLogsAsync(present, cancellationToken).CountAsync(cancellationToken);
                saved.Tail = Math.Min(-1, _options.Tail + count);
            }

            _ofLiveTasks.Add(runner.Assigned.Id, saved);
        }
        catch (Exception e) when (e is TaskException or IOException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            if (runner.Status.State is TaskState.Starting or TaskState.Running)
            {
                var cause = timeout.IsCancellationRequested ? "the engine does not answer" : e.Message;
                _warnings.Add($"only saved lines of {runner.Assigned.ServiceAnnotations?.Name} are shown: {cause}");
            }
        }
    }

    // The archive records it only with the next copy.
    private void WarnOfUnsavedGap(ILoggedTask runner, LogMessage first)
    {
        if (runner.Saver?.SavedUntil is not { } saved || saved.CompareTo(first.Timestamp) >= 0)
        {
            return;
        }

        var gap = new SavedLogChunk { Oldest = saved, Newest = first.Timestamp, Gap = LogCopier.Rotated };
        if (LineFilter.Overlaps(_options, gap))
        {
            _warnings.Add(SavedLogQuery.Describe(runner.Assigned.ServiceAnnotations?.Name, gap));
        }
    }
}
