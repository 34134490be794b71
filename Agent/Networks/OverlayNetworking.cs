using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Docker;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Retries;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Provides overlay networking for the containers of this host: keeps the router and the network daemon as the managers and the local tasks need them. Both keep
/// working while the agent is down.
/// </summary>
public sealed partial class OverlayNetworking : IAsyncDisposable
{
    /// <summary>The default UDP port for VXLAN traffic between nodes.</summary>
    public const uint DefaultPort = 4789;

    private static readonly TimeSpan BatchInterval = TimeSpan.FromMilliseconds(50), CheckInterval = TimeSpan.FromSeconds(3);
    private static readonly Backoff Retries = new(TimeSpan.FromSeconds(1), TimeSpan.FromSeconds(16));
    private static readonly TimeSpan DaemonCallInterval = TimeSpan.FromSeconds(5);

    private readonly AsyncSignal _changed = new();
    private readonly CancellationTokenSource _life = new();
    private readonly OverlayOptions _options;
    private readonly OverlayState _state;
    private readonly OverlayStorage _storage;
    private readonly Shell _shell;
    private readonly Router _router;
    private readonly PeerMonitor _monitor;
    private readonly LostTaskFence _fence;
    private readonly InheritedPorts _inheritedPorts;
    private IReadOnlyDictionary<string, Avoidance>? _avoided;
    private Task _running = Task.CompletedTask;
    private Attempt _last = new(0, "");
    private uint? _checkedFirewall;

    /// <summary>Loads the last known state. Nothing on the host changes before <see cref="OfferAsync"/>.</summary>
    public OverlayNetworking(OverlayOptions options)
    {
        (_options, Files) = (options, new NetworkFiles(options.StateDirectory));
        _state = new OverlayState(options.NodeId, _changed.Set) { NodesChanged = _pathsWake.Set };
        _storage = new OverlayStorage(Files, HostNames.ConfigFile, _state.ToMessage, options.Logger);
        _shell = new Shell(Files.Key);
        _router = new Router(_shell, Time, _state.Withdraw, _state.Readmit)
        {
            Resets = new ConnectionReset(Time, options.Logger, _life.Token),
        };
        _monitor = new PeerMonitor(_state, Time, options.Logger);
        _fence = new LostTaskFence(_state, Time, options.Logger) { Ask = AskToDropAsync, Answers = AnswersAsync };
        Daemon = new DaemonSupervisor(new DaemonLauncher(Files, _shell), Time);
        if (_storage.LoadSnapshot() is { } snapshot)
        {
            _state.Apply(NodePaths.Adopt(snapshot));
        }

        _inheritedPorts = new InheritedPorts(Files.InheritedPorts, _state);
    }

    /// <summary>
    /// Gets the ids of the tasks that accept connections, as an immutable set, and those that have entered or left it,
    /// or null if any may have. Other nodes learn that this one has dropped a task only after it returns.
    /// </summary>
    public Func<IReadOnlySet<string>, IReadOnlyCollection<string>?, CancellationToken, Task>? OnBackends { get; set; }

    /// <summary>Gets the routed tasks that new requests should avoid, whenever those change.</summary>
    public Func<AvoidedTasks, CancellationToken, Task>? OnAvoided { get; set; }

    /// <summary>Whether this node's proxy may have requests in flight to a task that it has dropped.</summary>
    public Func<string, bool>? HasRequests { get; set; }

    /// <summary>Lists the listeners whose traffic published ports leave alone.</summary>
    public Func<IEnumerable<HostListener>> ExemptListeners { get; set; } = () => [];

    internal TimeProvider Time => _options.TimeProvider;

    internal CancellationToken Stopping => _life.Token;

    internal NetworkFiles Files { get; }

    internal DaemonSupervisor Daemon { get; set; }

    internal HostLink Link { get; private set; } = HostLink.Ethernet;

    /// <summary>Starts the network daemon if the engine may have overlay networks, which it cannot use or remove without the driver.</summary>
    /// <exception cref="IOException">The daemon does not start.</exception>
    public static Task RestoreAsync(string stateDirectory, TimeProvider time) => new NetworkFiles(stateDirectory) is var files && HasNetworks(files)
        ? new DaemonSupervisor(new DaemonLauncher(files, new Shell()), time).EnsureAsync()
        : Task.CompletedTask;

    /// <summary>The same at the agent's start, when the engine may be waiting for the driver. A failure is logged, and the agent retries later.</summary>
    public static async Task ResumeAsync(string stateDirectory, TimeProvider time, ILogger logger)
    {
        try
        {
            // If swarmd runs in a container, the engine is up and starts the daemon.
            await (OwnContainer.ReadId() is null ? RestoreAsync(stateDirectory, time) : Task.CompletedTask);
        }
        catch (NetworkException e)
        {
            LogDaemonFailure(logger, e.Message);
        }
    }

    /// <summary>Applies one message of the assignment stream.</summary>
    public void Apply(AssignmentsMessage message)
    {
        _state.Apply(message);
    }

    /// <summary>Stops the network daemon and removes the router, if this process holds the host's overlay networking.</summary>
    /// <param name="keepsRouter">Containers are still attached, and keep their connectivity.</param>
    public async Task RemoveAsync(bool keepsRouter = false)
    {
        await StopAsync();
        if (_hostLock is null)
        {
            return;
        }

        await Daemon.StopAsync();
        if (!keepsRouter)
        {
            await _router.RemoveAsync();
            _storage.Delete();
        }
    }

    /// <summary>Stops following changes. The router and the network daemon keep running.</summary>
    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _hostLock?.Dispose();
    }

    private static bool HasNetworks(NetworkFiles files) => File.Exists(files.BootConfig);

    private async Task StopAsync()
    {
        await _life.CancelAsync();
        await Task.WhenAny(_opening);
        await Task.WhenAny(_running);
        _storage.CompactConfig();
        _router.Dispose();
    }

    private Task RunAsync(CancellationToken cancellationToken)
    {
        _ = new DropWatch(_shell, () => _router.Applied?.Self.Port ?? DefaultPort, _options).RunAsync(cancellationToken);
        var probing = _monitor.RunAsync(() => _router.Peers?.Probes, cancellationToken);
        var finding = FindPathsAsync(cancellationToken);
        return Task.WhenAll(ReconcileAsync(cancellationToken), SuperviseAsync(cancellationToken), probing, finding);
    }

    private async Task ReconcileAsync(CancellationToken cancellationToken)
    {
        var (backoff, lastCheck) = (Retries.First, Time.GetTimestamp());
        var pacer = new BatchPacer(BatchInterval);
        while (true)
        {
            var idleSince = Time.GetTimestamp();
            var hasChanged = await _changed.WaitAsync(CheckInterval, Time, cancellationToken);
            var pause = pacer.NextPause(Time.GetElapsedTime(idleSince));
            var version = _state.Version;
            try
            {
                if (!hasChanged || Time.GetElapsedTime(lastCheck) > CheckInterval)
                {
                    lastCheck = Time.GetTimestamp();
                    hasChanged |= await CheckAsync(isQuiet: !hasChanged, cancellationToken);
                    await (_router.Peers?.Removal.InquireAsync(_state.ListDisputed()) ?? Task.CompletedTask);
                }

                await (hasChanged ? ApplyAsync(cancellationToken) : Task.CompletedTask);
                backoff = Retries.First;
            }
#pragma warning disable CA1031 // Every failure is reported to the waiting tasks and retried.
            catch (Exception e) when (e is not OperationCanceledException)
#pragma warning restore CA1031
            {
                LogFailure(_options.Logger, e.Message);
                _router.Invalidate();
                _state.DiscardPlan();
                _changed.Set();
                Publish(new Attempt(version, e.Message));
                await Task.Delay(backoff, Time, cancellationToken);
                backoff = Retries.After(backoff);
            }

            await Task.Delay(pause, Time, cancellationToken);
        }
    }

    // True if the desired state has to be applied again.
    private async Task<bool> CheckAsync(bool isQuiet, CancellationToken cancellationToken)
    {
        if (_router.Applied is not { } applied)
        {
            return false;
        }

        if (!applied.IsNeeded && isQuiet)
        {
            await _router.RemoveAsync();
            return true;
        }

        try
        {
            var firewall = await RouterProbe.ReadVersionAsync(applied.Self);
            if (firewall is null || firewall != _checkedFirewall)
            {
                await _shell.RunAsync(RouterScript.Check(applied.Self), cancellationToken);
                _checkedFirewall = firewall;
            }

            _inheritedPorts.Prune(_state);
            _inheritedPorts.Save();
            Link = HostNetwork.LinkOf(applied.Self.Address, _state.ListPeers());
            return Link != applied.Self.Link || OwnPortRules.Of(ExemptListeners()) != _router.OwnPorts;
        }
        catch (NetworkException e)
        {
            LogFailure(_options.Logger, e.Message);
            _router.Invalidate();
            _state.DiscardPlan();
            return true;
        }
    }

    private async Task ApplyAsync(CancellationToken cancellationToken)
    {
        // This reads all of the host's interfaces. While a router works, the periodic check does it instead.
        if (_state.Self is { } self && !(_router.IsWorking && _router.Applied?.Self.Address == self.Address))
        {
            Link = HostNetwork.LinkOf(self.Address, _state.ListPeers());
        }

        if (_state.Plan(Link) is not { } plan)
        {
            return;
        }

        plan.Router?.OwnPorts = OwnPortRules.Of(ExemptListeners());
        await _router.ApplyAsync(plan.Router, plan.RouterChange, cancellationToken);
        _monitor.Follow(_router.Applied, plan.RouterChange);
        _inheritedPorts.Save();
        _storage.Save(plan, Daemon.IsOfThisBuild);
        await ReportAvoidedAsync(plan.Avoided, cancellationToken);
        await (OnBackends?.Invoke(plan.Open, plan.Change?.OpenedOrClosed, cancellationToken) ?? Task.CompletedTask);
        await _router.Resets.Marked.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _router.Peers?.Removal.HasRequests = HasRequests;
        _router.Peers?.Removal.IsServing = IsServing;
        _router.Peers?.Removal.AvoidNode = AvoidNodeAsync;
        _router.Peers?.Removal.Lost = plan.Lost;
        _router.Peers?.Removal.Open = plan.Open;
        Publish(new Attempt(plan.Version, ""));
    }

    private async Task SuperviseAsync(CancellationToken cancellationToken)
    {
        var wasOfThisBuild = false;
        while (true)
        {
            if (wasOfThisBuild && !Daemon.IsOfThisBuild)
            {
                // The next daemon may not read the changes that are appended to its configuration.
                _state.Invalidate();
            }

            wasOfThisBuild = Daemon.IsOfThisBuild;
            try
            {
                await (Daemon.IsWanted || HasNetworks(Files) ? Daemon.EnsureAsync().WaitAsync(cancellationToken) : Task.CompletedTask);
                _daemonProblem = "";
            }
            catch (Exception e) when (e is NetworkException or System.ComponentModel.Win32Exception)
            {
                LogDaemonFailure(_options.Logger, _daemonProblem = e.Message);
                await Task.Delay(Retries.Max, Time, cancellationToken);
            }

            var calledAt = Time.GetTimestamp();
            do
            {
                await Task.Delay(Retries.First, Time, cancellationToken);
            }
            while (Daemon.IsRunning && Time.GetElapsedTime(calledAt) < DaemonCallInterval);
        }
    }

    private void Publish(Attempt attempt) => Interlocked.Exchange(ref _last, attempt).Next.TrySetResult();

    [LoggerMessage(6301, LogLevel.Warning, "reconfiguring the node's router: {Reason}")]
    private static partial void LogFailure(ILogger logger, string reason);

    [LoggerMessage(6307, LogLevel.Error, "containers on overlay networks cannot start or resolve names: {Reason}")]
    private static partial void LogDaemonFailure(ILogger logger, string reason);

    // The result of applying one version of the state.
    private sealed record Attempt(long Version, string Failure)
    {
        public TaskCompletionSource Next { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
