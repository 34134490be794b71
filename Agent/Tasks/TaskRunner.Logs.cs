using System.Runtime.CompilerServices;
using SwarmOrleans.Agent.Restarting;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent;

// A task's log comes from its runtime, or from the tail that was saved when the task was replaced.
internal sealed partial class TaskRunner
{
    /// <summary>Null if a log goes with its container.</summary>
    public SavedLogs? SavedLogs { get; init; }

    /// <summary>True when the selector names the task, its service or its node.</summary>
    public bool IsSelected(LogSelector selector) => selector.TaskIds.Contains(_task.Id)
        || selector.ServiceIds.Contains(_task.ServiceId)
        || selector.NodeIds.Contains(_task.NodeId);

    /// <summary>What the task has written and, if followed, writes until it has ended or is removed.</summary>
    /// <exception cref="TaskException">Its runtime has nothing to read.</exception>
    public async IAsyncEnumerable<LogMessage> ReadLogsAsync(
        LogSubscriptionOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var context = new LogContext { NodeId = _task.NodeId, ServiceId = _task.ServiceId, TaskId = _task.Id };
        var messages = SavedLogs?.Has(_task.Id) == true
            ? SavedLogs.Read(_task.Id, options).ToAsyncEnumerable()
            : ReadRuntimeLogsAsync(options, cancellationToken);
        await foreach (var message in messages)
        {
            message.Context = context;
            yield return message;
        }
    }

    private async IAsyncEnumerable<LogMessage> ReadRuntimeLogsAsync(
        LogSubscriptionOptions options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using var either =
            CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _stop.Token, _retired.Token);
        if (options.Follow)
        {
            await _resolved.Task.OrCancelledAsync(either.Token);
        }

        if (_controller is not { } controller)
        {
            yield break;
        }

        var messages = options.Follow && _supervisor?.RestartsInPlace == true
            ? new FollowedLogs(controller, () => Status, _time).ReadAsync(options, either.Token)
            : controller.ReadLogsAsync(options, either.Token);
        await foreach (var message in messages)
        {
            yield return message;
        }
    }

    private Task SaveLogAsync(CancellationToken cancellationToken) =>
        SavedLogs?.SaveAsync(_task.Id, _controller!, cancellationToken) ?? Task.CompletedTask;
}
