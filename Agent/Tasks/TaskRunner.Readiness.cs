using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Agent.Readiness;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent;

// A routed task. Its ports are watched while it starts and runs.
internal sealed partial class TaskRunner
{
    // The port monitor reports while a step runs.
    private readonly Lock _reporting = new();
    private readonly AsyncSignal _portsChanged = new();
    private volatile PortMonitor? _ports;

    private IEnumerable<string> Warnings
    {
        get
        {
            var warnings = _controller?.Warnings ?? [];
            return _ports?.Warning is { } warning ? warnings.Append(warning) : warnings;
        }
    }

    private PortMonitor? CreatePortMonitor(ITaskController controller) => controller.PortScanner is { } scanner
        ? new PortMonitor(scanner, () => Assigned.RoutedPorts, () => Status, OnPortsChanged, _time)
        : null;

    private async Task WatchingPortsAsync(Task step)
    {
        using var ended = new CancellationTokenSource();
        var watching = _ports?.RunAsync(ended.Token) ?? Task.CompletedTask;
        try
        {
            await step;
        }
        finally
        {
            ended.Cancel();
            await watching;
        }
    }

    // It must not be RUNNING for a moment if it ends first: a start-first update would stop its predecessor.
    private async Task WaitUntilReadyAsync(CancellationToken cancellationToken)
    {
        if (_ports is not { } ports || IsReady(ports))
        {
            return;
        }

        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var exit = _controller!.WaitAsync(waiting.Token);
        ports.Wake();
        while (!exit.IsCompleted && !IsReady(ports))
        {
            await Task.WhenAny(exit, _portsChanged.WaitAsync(waiting.Token));
            if (cancellationToken.IsCancellationRequested)
            {
                break;
            }
        }

        waiting.Cancel();
        try
        {
            await exit;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested && IsReady(ports))
        {
            return;
        }

        throw new TaskCompletedException();
    }

    private bool IsReady(PortMonitor ports) => Assigned.RoutedPorts.Count == 0 || ports.Ready is { IsUnhealthy: false };

    private void OnPortsChanged()
    {
        lock (_reporting)
        {
            PublishChange(Status.Clone());
        }

        _portsChanged.Set();
        _supervisor?.Wake();
    }

    private void AddNotes(SwarmTaskStatus status)
    {
        StatusNotes.SetClosedPorts(Status, status, _ports?.Closed);
        StatusNotes.SetHealthOutput(Status, status, _controller?.HealthOutput ?? "");
    }

    private void PublishChange(SwarmTaskStatus status)
    {
        AddNotes(status);
        if (status.Equals(Status))
        {
            return;
        }

        status.Timestamp = Timestamp.FromDateTimeOffset(_time.GetUtcNow());
        Volatile.Write(ref _status, status);
        _report(_task.Id, status);
    }
}
