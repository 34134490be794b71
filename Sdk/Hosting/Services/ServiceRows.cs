using System.Collections.Concurrent;
using Microsoft.Extensions.Hosting;
using SwarmOrleans.Contracts;
using SwarmOrleans.Hosting.Client;
using SwarmOrleans.Hosting.Commands;

namespace SwarmOrleans.Hosting.Services;

/// <summary>Keeps a row in the dashboard for each service of a swarm.</summary>
internal sealed class ServiceRows(
    IResourceBuilder<SwarmResource> swarm,
    SwarmClient client,
    Swarmctl swarmctl,
    TimeProvider time,
    ResourceNotificationService notifications,
    ResourceLoggerService loggers) : BackgroundService
{
    // Aspire cannot forget a resource, and insists on the same instance when its name returns.
    private readonly ConcurrentDictionary<string, Row> _rows = new(StringComparer.OrdinalIgnoreCase);
    private readonly ConcurrentDictionary<string, bool> _isWatched = new(StringComparer.OrdinalIgnoreCase);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await LoopGroup.RunAsync(stoppingToken, WatchViewersAsync, PollAsync);
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            // The application stops.
        }
    }

    private async Task WatchViewersAsync(CancellationToken cancellationToken)
    {
        await foreach (var change in loggers.WatchAnySubscribersAsync(cancellationToken))
        {
            _isWatched[change.Name] = change.AnySubscribers;
            if (_rows.TryGetValue(change.Name, out var row))
            {
                row.Log.Update(cancellationToken);
            }
        }
    }

    private async Task PollAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var began = time.GetTimestamp();
            var list = await client.ServicesAsync(cancellationToken);
            var took = time.GetElapsedTime(began);
            var gone = _rows.Values.Where(row => row.Resource.Service is not null).ToHashSet();
            foreach (var assessment in list?.Services ?? [])
            {
                var row = _rows.GetOrAdd(ServiceResource.NameOf(swarm.Resource, assessment.Service), NewRow);
                gone.Remove(row);
                row.Resource.Service = assessment.Service;
                await notifications.PublishUpdateAsync(
                    row.Resource, shown => ServiceSnapshots.Of(shown, swarm.Resource.Name, assessment, list!));
                row.Log.Update(cancellationToken);
            }

            foreach (var row in gone)
            {
                await (list is null
                    ? notifications.PublishUpdateAsync(row.Resource, ServiceSnapshots.Unknown)
                    : HideAsync(row, cancellationToken));
            }

            await Task.Delay(SwarmObserver.PauseAfter(took), time, cancellationToken);
        }
    }

    private Task HideAsync(Row row, CancellationToken cancellationToken)
    {
        row.Resource.Service = null;
        row.Log.Update(cancellationToken);
        return notifications.PublishUpdateAsync(row.Resource, ServiceSnapshots.Removed);
    }

    private Row NewRow(string name)
    {
        var resource = new ServiceResource(name);
        var builder = swarm.ApplicationBuilder.CreateResourceBuilder(resource).WithIconName("Apps");
        new ServiceRowCommands(resource, swarmctl, time).AddTo(builder);
        return new Row(resource, new ServiceLog(WatchedId, client, loggers.GetLogger(name), time));

        string? WatchedId() => _isWatched.GetValueOrDefault(name) ? resource.Service?.Id : null;
    }

    private sealed record Row(ServiceResource Resource, ServiceLog Log);
}
