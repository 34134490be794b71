using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Lifecycle;

/// <summary>Carries out a task's <see cref="ReadinessCheck"/>. It never takes readiness away.</summary>
internal sealed class FirstReadiness(
    IPortScanner scanner,
    Func<ReadinessCheck?> assigned,
    Func<SwarmTaskStatus> status,
    Action changed,
    TimeProvider time) : IReadinessCheck
{
    private static readonly TimeSpan FastPoll = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan SlowPoll = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan ReportDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan OtherPortsTimeout = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan OptionalTimeout = TimeSpan.FromMinutes(1);

    // A database may initialize its volume for minutes. The default progress deadline is five.
    private static readonly TimeSpan SilentServerTimeout = TimeSpan.FromMinutes(4);

    private readonly AsyncSignal _wake = new();
    private readonly AcceptProbe _accept = new();
    private volatile int _readyProcess;
    private int _process;
    private long _startedAt;
    private long? _blindSince;

    public Func<PortScan, uint, string, CancellationToken, Task<int?>> Get { get; init; } = HttpProbe.GetAsync;

    public bool HasPassed { get; private set; } = status().HasListened;

    /// <summary>Why the task is not ready; null during its first seconds.</summary>
    public ClosedPorts? Obstacle { get; private set; }

    public string? Warning { get; private set; }

    public bool IsReady(ContainerObservation container)
    {
        var isPassed = _readyProcess != 0 && (container.Pid == 0 || container.Pid == _readyProcess);
        var isReady = assigned() is null || isPassed || IsExempt(container.Pid);
        if (!isReady)
        {
            _wake.Set();
        }

        return isReady;
    }

    public void Wake() => _wake.Set();

    /// <summary>Watches until it is cancelled, and then returns.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var waking = cancellationToken.Register(_wake.Set);
        using var connection = _accept;
        while (!cancellationToken.IsCancellationRequested)
        {
            var pause = FastPoll;
            try
            {
                pause = await CheckAsync(cancellationToken);
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                // The step that runs meanwhile reports a runtime that does not answer.
            }

            await _wake.WaitAsync(pause, time, CancellationToken.None);
        }
    }

    /// <summary>Returns the time until the next check.</summary>
    internal async Task<TimeSpan> CheckAsync(CancellationToken cancellationToken)
    {
        var check = assigned();
        var scan = check is null ? null : await scanner.ScanAsync(PortsOf(check), cancellationToken);
        if (check is null || scan is null)
        {
            Publish(0, null);
            return check is null ? Timeout.InfiniteTimeSpan : SlowPoll;
        }

        if (scan.ProcessId != _process)
        {
            _process = scan.ProcessId;
            _startedAt = time.GetTimestamp();
            _blindSince = null;
        }

        // The sockets of a container that has exited are gone before its engine says so.
        _blindSince = scan.Obstacle is null ? null : _blindSince ?? time.GetTimestamp();
        var isWaiting = await _accept.IsWaitingAsync(scan, check.AcceptPort, cancellationToken);
        var reason = isWaiting
            ? $"port {check.AcceptPort} accepts no connection; a silo does so only once it has joined its cluster"
            : scan.Obstacle ?? await FindObstacleAsync(check, scan, cancellationToken);
        if (reason is null)
        {
            HasPassed = true;
            Publish(scan.ProcessId, null);
            return Timeout.InfiniteTimeSpan;
        }

        if (_readyProcess == scan.ProcessId || IsExempt(scan.ProcessId))
        {
            return SlowPoll;
        }

        var age = time.GetElapsedTime(_blindSince ?? _startedAt);
        var isOptional = check.IsOptional && !isWaiting;
        var timeout = check.AcceptPort != 0 && scan.Listeners.Count == 0 ? SilentServerTimeout : OptionalTimeout;
        if (scan.Obstacle is null ? isOptional && age >= timeout : age >= ReportDelay)
        {
            Warning = $"it counts as ready without its readiness check: {reason}";
            Publish(scan.ProcessId, null);
            return SlowPoll;
        }

        Publish(0, age < ReportDelay ? null : new ClosedPorts { Reason = $"it is not ready: {reason}" });
        return FastPoll;
    }

    private static List<uint> PortsOf(ReadinessCheck check) => [.. check.Endpoints.Select(e => e.Port).Distinct()];

    // After a restart in place, it waits only if it has listened before.
    private bool IsExempt(int process)
    {
        var current = status();
        var isSameStart = current.Container?.Lifecycle is null || current.Container.Pid == process;
        return current.State == TaskState.Running && (!HasPassed || (isSameStart && StatusNotes.IsServing(current)));
    }

    private async Task<string?> FindObstacleAsync(
        ReadinessCheck check, PortScan scan, CancellationToken cancellationToken)
    {
        if (check.IsOfBackend)
        {
            return BackendObstacleOf(check, scan);
        }

        var open = check.Endpoints.Where(endpoint => scan.OpenPorts.Contains(endpoint.Port)).ToList();
        if (open.Count == 0)
        {
            var others = scan.Listeners.Count == 0 ? "" : $"; it listens on {scan.Listeners[0]}";
            return $"port {string.Join(" and ", PortsOf(check))} is closed{others}";
        }

        foreach (var endpoint in open.Where(endpoint => endpoint.Path.Length > 0 && !HasPassed))
        {
            var request = $"GET {endpoint.Path} on port {endpoint.Port}";
            var code = await Get(scan, endpoint.Port, endpoint.Path, cancellationToken);
            if (code is null or >= 500)
            {
                return code is null ? $"{request} gets no response" : $"{request} answers {code}";
            }

            if (code >= 300)
            {
                Warning = $"{request} answers {code}, which counts as ready; make that path answer 200";
            }
        }

        return null;
    }

    // A server may open its port for metrics long before the one for requests.
    private string? BackendObstacleOf(ReadinessCheck check, PortScan scan)
    {
        var open = ProbeSockets.ReachablePortsOf(scan).ToList();
        var closed = PortsOf(check).Except(open).ToList();
        var hasSomePort = closed.Count < check.Endpoints.Count || (check.AnyPort && open.Count > 0);
        if (hasSomePort && (closed.Count == 0 || time.GetElapsedTime(_startedAt) >= OtherPortsTimeout))
        {
            return null;
        }

        var ports = closed.Count > 0 ? $"port {string.Join(" and ", closed)}" : "any port";
        return $"it does not listen on {ports}, unlike the version before it; if that is intended, name its port in "
            + "the label swarmorleans.ready, or set order and failure_action in its update_config";
    }

    private void Publish(int readyProcess, ClosedPorts? obstacle)
    {
        var isNews = readyProcess != _readyProcess || !Equals(obstacle, Obstacle) || HasPassed != status().HasListened;
        Obstacle = obstacle;
        _readyProcess = readyProcess;
        if (isNews)
        {
            changed();
        }
    }
}
