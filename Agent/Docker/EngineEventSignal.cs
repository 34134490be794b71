using Docker.DotNet;
using Docker.DotNet.Models;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Docker;

/// <summary>Wakes a polling loop early when the engine reports a matching event. Events can be lost, so the loop still polls.</summary>
internal sealed class EngineEventSignal : IProgress<Message>, IDisposable
{
    private static readonly TimeSpan ReconnectInterval = TimeSpan.FromSeconds(1);

    private readonly AsyncSignal _signal;
    private readonly CancellationTokenSource _life = new();
    private readonly TimeProvider _time;
    private readonly Action<Message>? _observer;

    public EngineEventSignal(DockerClient client, TimeProvider time, params (string Name, string Value)[] filters)
        : this(client, time, new AsyncSignal(), filters, observer: null)
    {
    }

    /// <summary>Sets the given signal. Filters with the same name are alternatives.</summary>
    public EngineEventSignal(
        DockerClient client,
        TimeProvider time,
        AsyncSignal signal,
        (string Name, string Value)[] filters,
        Action<Message>? observer)
    {
        _observer = observer;
        _time = time;
        _signal = signal;
        var grouped = filters.GroupBy(filter => filter.Name, filter => filter.Value)
            .SelectMany(values => EngineNetworkCalls.Filter(values.Key, [.. values]));
        _ = WatchAsync(client, new ContainerEventsParameters { Filters = grouped.ToDictionary() }, _life.Token);
    }

    /// <summary>Returns after an event, or after the polling interval.</summary>
    public Task WaitAsync(TimeSpan interval, CancellationToken cancellationToken) => _signal.WaitAsync(interval, _time, cancellationToken);

    public void Report(Message value)
    {
        _observer?.Invoke(value);
        _signal.Set();
    }

    public void Dispose() => _life.Cancel();

    // However the stream ends, the next poll finds out whether the engine is down.
    private async Task WatchAsync(DockerClient client, ContainerEventsParameters parameters, CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.WhenAny(client.System.MonitorEventsAsync(parameters, this, cancellationToken));
            await Task.Delay(ReconnectInterval, _time, cancellationToken);
            _signal.Set();
        }
    }
}
