using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Agent.Routes;

/// <summary>Keeps this node's ingress proxy running and up to date. On a node without one it does nothing. Disposing it leaves the proxy running.</summary>
public sealed partial class IngressAgent : IAsyncDisposable
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1), SyncTimeout = TimeSpan.FromSeconds(1), StatusTimeout = TimeSpan.FromSeconds(5);
    private static readonly Backoff Retries = Backoff.Linear(TimeSpan.Zero, PollInterval, TimeSpan.FromSeconds(16));
    private static readonly TimeSpan DrainPollInterval = TimeSpan.FromMilliseconds(100);

    private readonly ProxyConfig _config = new();
    private readonly AsyncSignal _changed = new();
    private readonly CancellationTokenSource _life = new();
    private readonly string _directory;
    private readonly ProxyLauncher _launcher;
    private readonly ProxyReplacement _replacement;
    private readonly RequestQueries _queries;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly Task _running;
    private TaskCompletionSource _nextRound = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private ProxyStatus _status = new() { Problem = "it is starting" };
    private ProxyConnection? _proxy;
    private RouteMetrics? _metrics;
    private bool _hasPrestarted;

    /// <summary>No route changes before the first assignments arrive.</summary>
    public IngressAgent(string stateDirectory, TimeProvider time, ILogger logger)
    {
        (_directory, _time, _logger, _launcher) = (stateDirectory, time, logger, new ProxyLauncher(stateDirectory, time));
        _replacement = new ProxyReplacement(time);
        _queries = new RequestQueries(_changed, time);
        _running = RunAsync(_life.Token);
    }

    /// <summary>Receives the requests that the proxy has served since the last call.</summary>
    public Action<IEnumerable<RequestCounts>>? OnRequests { get; set; }

    /// <summary>Applies one message of the assignment stream.</summary>
    public void Apply(AssignmentsMessage message)
    {
        if (_config.Apply(message))
        {
            _changed.Set();
        }
    }

    /// <summary>Waits until the proxy sends requests to no overlay task but these, or until a timeout.</summary>
    /// <param name="open">Their ids. The set must not change.</param>
    /// <param name="changed">The ids that have entered or left it since the last call; null if any may have.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    public Task SetOpenTasksAsync(
        IReadOnlySet<string> open, IReadOnlyCollection<string>? changed, CancellationToken cancellationToken) =>
        _config.SetOpen(open, changed) ? NextRoundAsync(SyncTimeout, cancellationToken) : Task.CompletedTask;

    /// <summary>Waits until new requests avoid these tasks, or until a timeout.</summary>
    public Task SetAvoidedTasksAsync(AvoidedTasks avoided, CancellationToken cancellationToken)
    {
        return _config.SetAvoided(avoided) ? NextRoundAsync(SyncTimeout, cancellationToken) : Task.CompletedTask;
    }

    /// <summary>Whether the proxy may have requests in flight to a task that was dropped.</summary>
    public bool HasRequests(string taskId) => _proxy is not null && _config.HasRequests(taskId);

    /// <summary>Serves <see cref="ProxyProtocol.StatusStream"/>.</summary>
    public async Task ServeStatusAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        await NextRoundAsync(StatusTimeout, cancellationToken);
        await stream.SendAsync(_status, cancellationToken);
    }

    /// <summary>Serves the stream <see cref="StreamNames.Requests"/>.</summary>
    public Task ServeRequestsAsync(NodeStream stream, CancellationToken cancellationToken) =>
        _queries.ServeAsync(stream, cancellationToken);

    /// <summary>Stops the proxy of a node whose agent does not run.</summary>
    public static async Task StopLeftProxyAsync(
        string stateDirectory, TimeProvider time, CancellationToken cancellationToken)
    {
        using var proxy = await ProxyConnection.OpenAsync(stateDirectory, time, cancellationToken);
        if (proxy is not null)
        {
            await proxy.StopAsync();
        }
    }

    /// <summary>Stops the proxy too.</summary>
    public async Task RemoveAsync()
    {
        await _life.CancelAsync();
        await Task.WhenAny(_running);
        await StopProxyAsync();
    }

    /// <summary>Makes the proxy close its ports, and waits until it has finished its requests and exited.</summary>
    public async Task DrainProxyAsync(CancellationToken cancellationToken)
    {
        await _life.CancelAsync();
        await _running.WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _proxy ??= await ProxyConnection.OpenAsync(_directory, _time, cancellationToken);
        if (_proxy is { } proxy)
        {
            await proxy.StopAsync().WaitAsync(cancellationToken);
            await proxy.WaitForExitAsync(cancellationToken);
        }
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        await _life.CancelAsync();
        await Task.WhenAny(_running);
        _proxy?.Dispose();
        _metrics?.Dispose();
    }

    private static bool HasOtherPorts(ProxySettings? running, ProxySettings wanted) =>
        running is not null && (running.HttpPort, running.HttpsPort, running.ListenAddress) != (wanted.HttpPort, wanted.HttpsPort, wanted.ListenAddress);

    private Task<bool> NextRoundAsync(TimeSpan timeout, CancellationToken cancellationToken)
    {
        var round = Volatile.Read(ref _nextRound).Task;
        _changed.Set();
        return round.WithinAsync(timeout, _time, cancellationToken);
    }

    // After a boot, the process loads while the manager does. It opens no port before it has settings.
    private async Task PrestartAsync(CancellationToken cancellationToken)
    {
        if (!File.Exists(ProxyProtocol.PidFileIn(_directory)))
        {
            return;
        }

        try
        {
            using var proxy = await ProxyConnection.OpenAsync(_directory, _time, cancellationToken)
                ?? await _launcher.StartAsync(cancellationToken);
            _hasPrestarted = true;
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            // The first round tries again.
            SetStatus(new ProxyStatus { Problem = e.Message });
        }
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        await PrestartAsync(cancellationToken);
        for (var backoff = Retries.First; ;)
        {
            var interval = _proxy?.Status.DrainingTaskIds.Count > 0 ? DrainPollInterval : PollInterval;
            await _changed.WaitAsync(_proxy is null ? Timeout.InfiniteTimeSpan : interval, _time, cancellationToken);
            var round = Interlocked.Exchange(ref _nextRound, new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously));
            try
            {
                await RunRoundAsync(cancellationToken);
                backoff = Retries.First;
            }
            catch (Exception e) when (!cancellationToken.IsCancellationRequested)
            {
                SetStatus(new ProxyStatus { Problem = e.Message });
                Interlocked.Exchange(ref _proxy, null)?.Dispose();
                await Task.Delay(backoff, _time, cancellationToken);
                backoff = Retries.After(backoff);
                _changed.Set();
            }

            round.SetResult();
        }
    }

    private async Task RunRoundAsync(CancellationToken cancellationToken)
    {
        if (!_config.IsReceived)
        {
            await SendAvoidedAsync(cancellationToken);
        }
        else if (_config.Settings is { } settings)
        {
            await UpdateAsync(settings, cancellationToken);
        }
        else
        {
            await StopProxyAsync();
        }
    }

    // Without a manager, a running proxy keeps its routes, but must still avoid nodes that fail.
    private async Task SendAvoidedAsync(CancellationToken cancellationToken)
    {
        if (_config.TakeAvoided() is not { } avoided)
        {
            return;
        }

        using var proxy = await ProxyConnection.OpenAsync(_directory, _time, cancellationToken);
        if (proxy is not null)
        {
            await proxy.CallAsync(new ProxyRequest { Avoided = avoided }, cancellationToken);
        }
    }

    private async Task UpdateAsync(ProxySettings settings, CancellationToken cancellationToken)
    {
        _metrics ??= new RouteMetrics(_config, () => _status.Problem.Length == 0);
        var isNew = _proxy is null;
        if (isNew && (_proxy = await ProxyConnection.OpenAsync(_directory, _time, cancellationToken)) is { } adopted)
        {
            // The requests from while the agent was down belong to no current rate.
            _metrics.Add((await adopted.CallAsync(new ProxyRequest(), cancellationToken)).Requests);
        }

        // Without root, a proxy cannot open other ports.
        var mustRestart = _proxy is null || HasOtherPorts(_proxy.Status.Settings, settings);
        var reason = mustRestart ? null : _replacement.ReasonFor(_proxy!.Status);
        if (mustRestart)
        {
            using var old = _proxy;
            (_proxy, isNew) = (await _launcher.StartAsync(cancellationToken), true);
            await _proxy.CallAsync(new ProxyRequest(), cancellationToken);
            await (old?.StopAsync() ?? Task.CompletedTask);
            _replacement.NoteStart(_proxy.Status);
        }
        else if (reason is not null)
        {
            // New protection must not wait for the successor's start.
            _metrics.Add((await _proxy!.CallAsync(_config.TakeRequest(isNew), cancellationToken)).Requests);
            await TryReplaceAsync(reason, cancellationToken);
            isNew = true;
        }

        var status = await _proxy!.CallAsync(_config.TakeRequest(isNew), cancellationToken);
        _config.Confirm(status.DrainingTaskIds);
        status.Requests.AddRange(await _queries.AnswerAsync(_proxy, cancellationToken));
        _metrics.Add(status.Requests);
        OnRequests?.Invoke(status.Requests);
        SetStatus(new ProxyStatus
        {
            Problem = status.Problem,
            Settings = status.Settings,
            Build = status.Build,
            HasRouteProtection = status.HasRouteProtection,
            HasPredecessor = _replacement.HasPredecessor,
        });
    }

    // The successor is ready before its predecessor stops, and one that fails leaves the predecessor serving.
    private async Task TryReplaceAsync(string reason, CancellationToken cancellationToken)
    {
        LogReplacing(reason);
        ProxyConnection? spare = null;
        try
        {
            spare = await _launcher.StartAsync(cancellationToken);
            await spare.CallAsync(_config.TakeRequest(isComplete: true), cancellationToken);
            _replacement.NoteStart(spare.Status);
            spare = Interlocked.Exchange(ref _proxy, spare)!;
            await spare.StopAsync();
            _replacement.NoteHandover();
        }
        catch (IOException e)
        {
            _replacement.NoteFailure();
            LogNotReplaced(e.Message);
        }
        finally
        {
            spare?.Dispose();
        }
    }

    private async Task StopProxyAsync()
    {
        if (Interlocked.Exchange(ref _hasPrestarted, false))
        {
            _proxy ??= await ProxyConnection.OpenAsync(_directory, _time, CancellationToken.None);
        }

        using var proxy = Interlocked.Exchange(ref _proxy, null);
        await (proxy?.StopAsync() ?? Task.CompletedTask);
        File.Delete(ProxyProtocol.PidFileIn(_directory));
        File.Delete(ProxyProtocol.SocketIn(_directory));
        File.Delete(ProxyProtocol.HandoverSocketIn(_directory));
        File.Delete(ProxyProtocol.TestSocketIn(_directory));
        if (_config.IsReceived && _config.Settings is null)
        {
            // No proxy is left to clear it when the log is turned off.
            File.Delete(AccessLogRing.PathIn(_directory));
        }

        Interlocked.Exchange(ref _metrics, null)?.Dispose();
        _status = new ProxyStatus { Problem = "it is starting" };
    }

    private void SetStatus(ProxyStatus status)
    {
        if (Interlocked.Exchange(ref _status, status).Problem == status.Problem)
        {
            return;
        }

        if (status.Settings is { } settings)
        {
            LogServing(settings.HttpPort, settings.HttpsPort);
        }
        else
        {
            LogProblem(status.Problem);
        }
    }

    [LoggerMessage(6951, LogLevel.Information, "the ingress proxy serves ports {HttpPort} and {HttpsPort}")]
    private partial void LogServing(uint httpPort, uint httpsPort);

    [LoggerMessage(6952, LogLevel.Error, "the ingress proxy does not serve: {Reason}")]
    private partial void LogProblem(string reason);

    [LoggerMessage(6953, LogLevel.Information, "replacing the ingress proxy: {Reason}")]
    private partial void LogReplacing(string reason);

    [LoggerMessage(6954, LogLevel.Warning, "the outdated ingress proxy stays, since its successor failed: {Reason}")]
    private partial void LogNotReplaced(string reason);
}
