using System.Collections.Immutable;
using System.Threading.Channels;
using Grpc.Core;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi.Events;

/// <summary>Shares one watch among all event subscribers and keeps recent events. A slow subscriber is disconnected, so it never blocks the others.</summary>
internal sealed partial class EventFeed(SwarmClients swarm, ILocalNode self, TimeProvider time, ILogger<EventFeed> logger) : BackgroundService
{
    private const int Kept = 256;
    private const int MaxWaiting = 4096;

    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);

    private readonly Lock _gate = new();
    private readonly Queue<SwarmEvent> _latest = new(Kept);
    private ImmutableList<Channel<SwarmEvent>> _readers = [];
    private ObjectVersion? _seen;

    /// <summary>The latest events, and those that follow until the reader is disposed of.</summary>
    public EventReader Subscribe()
    {
        var channel = Channel.CreateBounded<SwarmEvent>(new BoundedChannelOptions(MaxWaiting) { SingleReader = true });
        lock (_gate)
        {
            _readers = _readers.Add(channel);
            return new EventReader([.. _latest], channel.Reader, () => Leave(channel));
        }
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            try
            {
                // A call that begins earlier goes over the control socket, for as long as it lasts: that costs more than all that the API does for a new service.
                await self.WaitForManagerAsync(stoppingToken);
                await FollowAsync(stoppingToken);
            }
            catch (RpcException e)
            {
                // If the manager can no longer resume from that version, continue with new events.
                _seen = e.StatusCode == StatusCode.FailedPrecondition || e.StatusCode == StatusCode.InvalidArgument ? null : _seen;
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                LogInterrupted(e);
            }

            await Task.Delay(RetryInterval, time, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async Task FollowAsync(CancellationToken cancellationToken)
    {
        var request = new WatchRequest { IncludeOldObject = true, ResumeFrom = _seen };
        request.Entries.AddRange(((string[])["service", "node", "network", "secret", "config"]).Select(kind => new WatchRequest.Types.WatchEntry
        {
            Kind = kind,
            Action = WatchActionKind.WatchActionCreate | WatchActionKind.WatchActionUpdate | WatchActionKind.WatchActionRemove,
        }));
        using var call = swarm.Watch.Watch(request, cancellationToken: cancellationToken);
        await foreach (var message in call.ResponseStream.ReadAllAsync(cancellationToken))
        {
            foreach (var change in message.Events)
            {
                if (EventMapper.Of(change, time.GetUtcNow()) is { } happened)
                {
                    Publish(happened);
                }
            }

            _seen = message.Version ?? _seen;
        }
    }

    private void Publish(SwarmEvent happened)
    {
        ImmutableList<Channel<SwarmEvent>> readers;
        lock (_gate)
        {
            if (_latest.Count == Kept)
            {
                _latest.Dequeue();
            }

            _latest.Enqueue(happened);
            readers = _readers;
        }

        foreach (var reader in readers)
        {
            if (!reader.Writer.TryWrite(happened))
            {
                reader.Writer.TryComplete();
            }
        }
    }

    [LoggerMessage(7100, LogLevel.Error, "the Docker API event stream failed; retrying")]
    private partial void LogInterrupted(Exception exception);

    private void Leave(Channel<SwarmEvent> channel)
    {
        lock (_gate)
        {
            _readers = _readers.Remove(channel);
        }
    }
}

/// <summary>One reader of events.</summary>
/// <param name="Latest">What happened before.</param>
/// <param name="Next">What happens from now on.</param>
/// <param name="Leave">Ends it.</param>
internal sealed record EventReader(IReadOnlyList<SwarmEvent> Latest, ChannelReader<SwarmEvent> Next, Action Leave) : IDisposable
{
    public void Dispose() => Leave();
}
