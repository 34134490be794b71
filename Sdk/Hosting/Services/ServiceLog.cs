using System.Globalization;
using Grpc.Core;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Hosting.Client;

namespace SwarmOrleans.Hosting.Services;

/// <summary>Copies a service's log to the dashboard while somebody looks at it.</summary>
/// <param name="watchedId">The service's ID; null if it is removed, or nobody looks.</param>
/// <param name="client">The swarm.</param>
/// <param name="logger">The row's log, which keeps its last lines between visits.</param>
/// <param name="time">Clock.</param>
internal sealed partial class ServiceLog(
    Func<string?> watchedId, SwarmClient client, ILogger logger, TimeProvider time)
{
    private const int Tail = 200;
    private const int MaxNames = 10_000;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly ShownLines _shown = new();
    private readonly Dictionary<string, string> _names = [];
    private string? _followedId;
    private string? _lastId;
    private CancellationTokenSource? _stop;
    private Task _following = Task.CompletedTask;

    /// <summary>Starts or ends the subscription.</summary>
    public void Update(CancellationToken cancellationToken)
    {
        lock (_lock)
        {
            var id = watchedId();
            if (id == _followedId)
            {
                return;
            }

            _stop?.Cancel();
            _stop?.Dispose();
            _stop = null;
            _followedId = id;
            if (id is not null)
            {
                _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
                _following = FollowAsync(_following, id, _stop.Token);
            }
        }
    }

    private async Task FollowAsync(Task previous, string id, CancellationToken cancellationToken)
    {
        await previous.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
        if (id != _lastId)
        {
            var start = _lastId is null ? "" : "This is a new service of that name. ";
            LogNote(logger, $"{start}The log begins with the last {Tail} lines of each task.");
            _lastId = id;
        }

        var request = new SubscribeLogsRequest
        {
            Selector = new LogSelector { ServiceIds = { id } },
            Options = new LogSubscriptionOptions { Follow = true, Tail = -Tail - 1 },
            Saved = new SavedLogSelector(),
        };
        var isInterrupted = false;
        while (true)
        {
            try
            {
                _shown.Resume();
                using var call = client.SubscribeLogs(request, cancellationToken);
                await foreach (var batch in call.ResponseStream.ReadAllAsync(cancellationToken))
                {
                    isInterrupted = false;
                    await ShowAsync(batch, cancellationToken);
                }
            }
            catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
            {
                if (!isInterrupted)
                {
                    LogNote(logger, $"The log was interrupted, and will continue: {e.Status.Detail}");
                }

                isInterrupted = true;
            }

            await Task.Delay(RetryInterval, time, cancellationToken);
        }
    }

    private async Task ShowAsync(SubscribeLogsMessage batch, CancellationToken cancellationToken)
    {
        foreach (var message in batch.Messages)
        {
            if (message.Warning.Length > 0)
            {
                LogNote(logger, message.Warning);
                continue;
            }

            var task = await NameOfAsync(message.Context, cancellationToken);
            var written = message.Timestamp?.ToDateTimeOffset() ?? time.GetUtcNow();
            var novelty = _shown.Add(message.Context.TaskId, written);
            if (novelty == Novelty.AfterGap)
            {
                LogNote(logger, $"Lines of {task} may be left out here; \"swarmctl service logs\" has them.");
            }

            if (novelty != Novelty.Shown)
            {
                // The dashboard's own timestamp is that of this call.
                var clock = written.ToLocalTime().ToString("HH:mm:ss", CultureInfo.InvariantCulture);
                var level = message.Stream == LogStream.Stderr ? LogLevel.Error : LogLevel.Information;
                var text = message.Data.ToStringUtf8().TrimEnd('\r', '\n');
                LogLine(logger, level, clock, task, text);
            }
        }
    }

    private async Task<string> NameOfAsync(LogContext context, CancellationToken cancellationToken)
    {
        if (context.TaskName.Length > 0)
        {
            return context.TaskName;
        }

        if (_names.TryGetValue(context.TaskId, out var name))
        {
            return name;
        }

        if (_names.Count > MaxNames)
        {
            _names.Clear();
        }

        var task = await client.TaskAsync(context.TaskId, cancellationToken);
        name = task is { Slot: > 0 } ? $"{task.ServiceAnnotations?.Name}.{task.Slot}" : context.TaskId;
        _names[context.TaskId] = name;
        return name;
    }

    [LoggerMessage(Message = "{Clock} {Task} | {Text}")]
    private static partial void LogLine(ILogger logger, LogLevel level, string clock, string task, string text);

    [LoggerMessage(Level = LogLevel.Warning, Message = "[swarm] {Text}")]
    private static partial void LogNote(ILogger logger, string text);
}
