using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.TaskLogs;

/// <summary>Passes on the messages of a subscription in the order of time. Live ones pass as they arrive.</summary>
/// <param name="read">Reads the next messages; null at the end.</param>
/// <param name="write">Prints messages.</param>
/// <param name="time">The clock.</param>
internal sealed class LogMerge(
    Func<Task<IReadOnlyList<LogMessage>?>> read, Func<IEnumerable<LogMessage>, Task> write, TimeProvider time)
{
    public bool IsFollowed { get; init; }

    /// <summary>False to pass everything on as it arrives.</summary>
    public bool Sorts { get; init; } = true;

    public async Task RunAsync()
    {
        var next = Sorts ? await SortBacklogAsync() : read();
        while (await next is { } messages)
        {
            await write(messages);
            next = read();
        }
    }

    /// <returns>The first read that is not a part of the backlog.</returns>
    private async Task<Task<IReadOnlyList<LogMessage>?>> SortBacklogAsync()
    {
        using var sorter = new LogSorter();
        var next = read();
        try
        {
            LogBacklog? backlog = null;
            while (await next is { } messages)
            {
                backlog ??= new LogBacklog(time, IsFollowed);
                foreach (var message in messages)
                {
                    backlog.Observe(message);
                    sorter.Add(message);
                }

                next = read();
                if (await ArrivesWithinAsync(next, backlog.Left))
                {
                    continue;
                }

                await write(sorter.Drain());
                if (IsFollowed)
                {
                    return next;
                }
            }
        }
        catch (RpcException) when (next.IsFaulted)
        {
            // What has arrived is printed first. The caller then gets the error from the same read.
        }

        await write(sorter.Drain());
        return next;
    }

    private async Task<bool> ArrivesWithinAsync(Task next, TimeSpan left)
    {
        if (left <= TimeSpan.Zero)
        {
            return false;
        }

        using var timer = new CancellationTokenSource();
        var first = await Task.WhenAny(next, Task.Delay(left, time, timer.Token));
        timer.Cancel();
        return first == next;
    }
}
