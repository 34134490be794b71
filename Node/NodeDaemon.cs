using System.Net;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Executors;
using SwarmOrleans.Agent.History;
using SwarmOrleans.Agent.Monitoring;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Agent.Nodes;
using SwarmOrleans.Agent.Releases;
using SwarmOrleans.Agent.Routes;
using SwarmOrleans.Agent.Secrets;
using SwarmOrleans.Agent.Sessions;
using SwarmOrleans.Agent.Tasks;
using SwarmOrleans.Contracts;
using SwarmOrleans.Csi;
using SwarmOrleans.Daemon.Addressing;
using SwarmOrleans.Daemon.Agents;
using SwarmOrleans.Daemon.Certificates;
using SwarmOrleans.Daemon.DockerApi;
using SwarmOrleans.Daemon.Forcing;
using SwarmOrleans.Daemon.Installation;
using SwarmOrleans.Daemon.Joining;
using SwarmOrleans.Daemon.Leaving;
using SwarmOrleans.Daemon.Metrics;
using SwarmOrleans.Daemon.ShuttingDown;
using SwarmOrleans.Daemon.Starting;
using SwarmOrleans.Disks;
using SwarmOrleans.EngineApi.Membership;
using SwarmOrleans.Restic;
using SwarmOrleans.Security;
using SwarmOrleans.ServiceDefaults;
using SwarmOrleans.Silo.Hosting;
using SwarmOrleans.Silo.Restoring;

namespace SwarmOrleans.Daemon;

/// <summary>One node: always an agent, and a manager while it has that role.</summary>
internal sealed partial class NodeDaemon(NodeOptions options, LocalNode local, ILoggerFactory loggers)
{
    private static readonly TimeSpan ManagerTimeout = TimeSpan.FromSeconds(5);

    // With nobody else to turn to, an early session would only take CPU from a slow manager, and time out.
    private static readonly TimeSpan OnlyManagerTimeout = TimeSpan.FromSeconds(30);

    private readonly ILogger _logger = loggers.CreateLogger<NodeDaemon>();
    private readonly DiskBudget _disks = new(TimeProvider.System);
    private readonly TaskCompletionSource _settled = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile SwarmAgent? _agent;
    private Task _ownManager = Task.CompletedTask;

    /// <summary>Completes when the node is ready for tasks.</summary>
    public Task Settled => _settled.Task;

    /// <summary>Runs until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var state = StateDirectory.Open(options.StateDirectory);
        await using var stateWatch = StateDirectoryWatch.Start(state, TimeProvider.System);
        state.RollBackBootstrap();

        // Calls into Silo are conditional, so that a worker does not load Orleans or Raft.
        var isRestored = Directory.Exists(Path.Combine(state.Path, RestoredCluster.Folder)) && RestoredCluster.Adopt(state.Path);
        options = options with { ForceNewCluster = isRestored || options.ForceNewCluster, StartsFromCopy = isRestored };
        var force = new ForcedStart(state, options.ForceFlags, _logger);
        using var following = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var flags = force.Flag.FollowOptionsAsync(PackagedUnit.CountForceFlags, TimeProvider.System, following.Token);
        try
        {
            if (!state.IsRemoved)
            {
                await RunMemberAsync(state, force, cancellationToken);
                return;
            }
        }
        catch (NodeRemovedException e) when (state.IsRemoved)
        {
            LogRemoved(e.Reason);
        }
        finally
        {
            await following.CancelAsync();
            await flags.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        throw await RemovedManager.ShutDownAsync(state, options, cancellationToken);
    }

    private async Task RunMemberAsync(StateDirectory state, ForcedStart force, CancellationToken cancellationToken)
    {
        var isForcedByFlag = force.IsAskedFor() && !options.ForceNewCluster;
        options = options with { ForceNewCluster = isForcedByFlag || options.ForceNewCluster };
        await OverlayNetworking.ResumeAsync(state.Path, TimeProvider.System, _logger).WaitAsync(cancellationToken);
        local.Become(state.IsLocked ? LocalNodeState.Locked : LocalNodeState.Pending);
        if (state.IsLocked)
        {
            await UnlockAsync(state, cancellationToken);
        }

        var newCluster = await ObtainIdentityAsync(state, cancellationToken);
        var security = new SecurityConfig(state.LoadNearestIdentity(TimeProvider.System.GetUtcNow()))
        {
            Paths = ManagerPaths.Load(state, options.JoinAddresses, TimeProvider.System),
        };
        var self = security.Current.Self;
        if (options.ForceNewCluster && self.Role != NodeRole.Manager)
        {
            throw new JoinException("--force-new-cluster: this node is a worker; only a manager holds the cluster's state", isFinal: true);
        }

        var identity = new IdentityUpdater(state, security, TimeProvider.System);
        var authority = new OwnAuthority(state, self.NodeId);
        var keeper = new CertificateKeeper(
            identity, authority.FindAsync, TimeProvider.System, loggers.CreateLogger<CertificateKeeper>());
        await WaitForValidCertificateAsync(keeper, security, cancellationToken);

        Telemetry.NodeId = self.NodeId;
        LogIdentity(self.NodeId, NodeRoleNames.Of(self.Role), self.ClusterId);

        var addressing = new NodeAddressing(options, state, security, loggers);
        addressing.ClearObstacle();
        await ChooseAddressAsync(addressing, self, cancellationToken);
        if (isForcedByFlag)
        {
            options = await force.CheckAsync(options, security, cancellationToken);
            await ChooseAddressAsync(addressing, self, cancellationToken);
        }

        // The state directory stays open, and so a manager with autolock stays unlocked.
        var certificates = new OwnCertificates(identity, authority, keeper);
        while (true)
        {
            var before = options;
            try
            {
                await RunAtAddressAsync(state, security, certificates, addressing, newCluster, cancellationToken);
                return;
            }
            catch (AddressChangedException e)
            {
                LogAddressChanged(before.AdvertiseRemoteApi.Address, e.Address);
                options = before.Advertising(e.Address) with { ForceNewCluster = false };
                newCluster = null;
            }
        }
    }

    private async Task ChooseAddressAsync(
        NodeAddressing addressing, PeerIdentity self, CancellationToken cancellationToken)
    {
        if (options.DetectsAddress && self.Role == NodeRole.Manager)
        {
            var address = await addressing.Keeper.ChooseAsync(options.ForceNewCluster, cancellationToken);
            options = options.Advertising(address);
        }
    }

    private async Task RunAtAddressAsync(
        StateDirectory state,
        SecurityConfig security,
        OwnCertificates certificates,
        NodeAddressing addressing,
        RootCa? newCluster,
        CancellationToken cancellationToken)
    {
        var (identity, authority, keeper) = certificates;
        var self = security.Current.Self;
        local.Enter(options, security, state.ManagersFile);
        var random = new Random(self.NodeId.GetHashCode(StringComparison.Ordinal));
        var managers = new RemoteManagers(state.ManagersFile, security, random, options.JoinAddresses);
        using var plugins = new CsiPlugins(options.CsiPlugins, TimeProvider.System);
        var duty = new ManagerSupervisor(options, state, security, managers, addressing, local, plugins, _disks, loggers)
        {
            CountLocalTasks = stop => _agent?.CountRunningAsync(stop) ?? Task.FromResult<int?>(null),
        };
        await using var metrics = options.ListenMetrics is null ? null : await MetricsHost.StartAsync(options.ListenMetrics, loggers, cancellationToken);
        using var stopping = new CancellationTokenSource();
        authority.Supervisor = duty;
        var manager = Task.Run(() => duty.RunAsync(newCluster, stopping.Token), CancellationToken.None);

        var renewer = new CertificateRenewer(
            identity,
            managers,
            TimeProvider.System,
            new Random(random.Next()),
            loggers.CreateLogger<CertificateRenewer>());
        var background = LoopGroup.RunAsync(
            stopping.Token,
            renewer.RunAsync,
            stop => keeper.RunAsync(renewer, stop),
            addressing.Finder.RunAsync,
            new ResticRepositories(TimeProvider.System).CleanUpAsync,
            WatchAddressAsync);

        // A manager's agent turns to it first. To others only when it takes long: they may know that it is a manager no more.
        var hasOthers = managers.Others.Any(address => address != options.AdvertiseRemoteApi.ToString());
        var patience = hasOthers ? ManagerTimeout : OnlyManagerTimeout;
        _ownManager = Task.WhenAny(duty.Settled, Task.Delay(patience, cancellationToken));
        using var stopAgent = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var agent = Task.CompletedTask;
        try
        {
            agent = RunAgentsAsync(
                kind => RunAgentAsync(kind, state, security, managers, renewer, plugins, random, stopAgent.Token));
            await agent.UnlessAsync(Task.WhenAny(manager, background).Unwrap());
        }
        finally
        {
            // After a manager failure the agent still runs, and in a standby process it would outlive the node. Its tasks keep running.
            options = options with { StopTasksOnExit = false };
            await stopAgent.CancelAsync();
            await Task.WhenAny(agent);
            await stopping.CancelAsync();
            await Task.WhenAny(Task.WhenAll(manager, background));
            newCluster?.Dispose();
        }

        async Task WatchAddressAsync(CancellationToken stop)
        {
            // The creation of a group must not be interrupted.
            if (newCluster is not null || options.ForceNewCluster)
            {
                await duty.Settled.WaitAsync(stop);
            }

            if (options.DetectsAddress && self.Role == NodeRole.Manager)
            {
                await addressing.Keeper.WatchAsync(
                    options.AdvertiseRemoteApi.Address, () => duty.Replica?.Current.Count<Manager>(), stop);
            }

            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, stop);
        }
    }

    private async Task WaitForValidCertificateAsync(
        CertificateKeeper keeper, SecurityConfig security, CancellationToken cancellationToken)
    {
        if (await keeper.TryRecoverAsync(cancellationToken))
        {
            return;
        }

        // The only manager of a new group needs no certificate to ask an external CA for one.
        var now = TimeProvider.System.GetUtcNow();
        if (options.ForceNewCluster && now >= security.Current.Validity.End)
        {
            return;
        }

        local.Become(LocalNodeState.Error, CertificateAdvice.For(security.Current, now) ?? "");
        await keeper.WaitUntilValidAsync(cancellationToken);
        local.Become(LocalNodeState.Pending);
    }

    private async Task UnlockAsync(StateDirectory state, CancellationToken cancellationToken)
    {
        using var unlocked = new CancellationTokenSource();
        var notice = Silo.Monitoring.LockNotice.ShowAsync(options.ListenRemoteApi, unlocked.Token);
        try
        {
            await LockedManager.OpenAsync(state, options.UnlockKey, options.ControlSocket, loggers, cancellationToken);
        }
        finally
        {
            await unlocked.CancelAsync();
            await notice;
        }
    }

    private async Task<RootCa?> ObtainIdentityAsync(StateDirectory state, CancellationToken cancellationToken)
    {
        if (state.HasIdentity || options.JoinAddresses.Count > 0)
        {
            await new JoinClient(TimeProvider.System) { OnApprovalNeeded = LogWaitsForApproval }.EnsureIdentityAsync(state, options.JoinAddresses, options.JoinToken, options.Availability, cancellationToken);
            return null;
        }

        return options.JoinToken.Length > 0
            ? throw new JoinException("--join-token needs --join-addr", isFinal: true)
            : ClusterBootstrap.CreateIdentity(state, options.Autolock, RandomIdSource.Secure, TimeProvider.System);
    }

    // Only the agent restarts for another executor: a manager with autolock stays unlocked.
    private async Task RunAgentsAsync(Func<ExecutorKind, Task<ExecutorKind?>> runAgent)
    {
        ExecutorKind? next = options.Executor;
        while (next is { } kind)
        {
            next = await runAgent(kind);
        }
    }

    /// <returns>The executor of the next agent; null if the node stops.</returns>
    private async Task<ExecutorKind?> RunAgentAsync(
        ExecutorKind kind,
        StateDirectory state, SecurityConfig security, RemoteManagers managers, CertificateRenewer renewer, CsiPlugins plugins, Random random, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(state.WorkerDirectory);
        using var startup = new StartupWatchdog(TimeProvider.System, _logger) { Step = "the container engine" };
        await using var executor = await ExecutorSelection.WaitAsync(
            kind,
            options.Engine,
            state.ProcessDirectory,
            options.Hostname,
            TimeProvider.System,
            _logger,
            cancellationToken);
        executor.Routing?.ChecksPorts = !options.DisablesPortChecks;
        executor.Routing?.DrainsRequests = !options.DisablesRequestDraining;
        await using var ingress = new IngressAgent(state.Path, TimeProvider.System, loggers.CreateLogger(AgentLogs.IngressAgent));
        await using var docker = new DockerFeatures(options, state, security, _disks, loggers);
        docker.Attach(executor, managers, plugins, ingress);
        var listeners = OwnListeners.Watch(options, security, docker.Overlay);
        var group = new SessionGroup(state.WorkerDirectory);
        var files = MemoryDirectory.Of(state.Path) ?? state.FilesDirectory;
        using var database = new TaskDatabase(state.TaskDatabase);
        if (executor is not ProcessExecutor)
        {
            await LeftProcesses.RemoveAsync(
                state.ProcessDirectory, database, TimeProvider.System, _logger, cancellationToken);
        }

        await docker.StartAsync(database, local, plugins, startup, cancellationToken);
        var usage = new UsageSampler(new HostUsageSource(executor, TimeProvider.System), TimeProvider.System);
        ingress.OnRequests = usage.Add;
        WatchedDirectory[] directories =
        [
            new("state", "swarmd's state", state.Path),
            new("images", "the swarm's image store", state.ImageDirectory),
        ];
        var lacksEngine = options.ExpectsDocker && executor is ProcessExecutor;
        var joinWarnings = new JoinWarningsFile(state.Path);
        SwarmAgent? agent = null;
        await using var export = new ClusterExport(() => agent?.Manager);
        agent = new SwarmAgent(new AgentOptions
        {
            Executor = executor,
            Database = database,
            Managers = managers,
            FilesDirectory = files,
            LogDirectory = state.WorkerDirectory,
            Disks = _disks,
            ClusterVolumes = docker.ClusterVolumes,
            AgentId = RandomIdSource.Secure.NewId(),
            MachineStart = MachineState.Start,
            MachineName = Environment.MachineName,
            Hostname = options.Hostname,
            TlsInfo = () => security.Current.TlsInfo,
            OnDescription = description =>
            {
                description.SwarmdVersion = BuildVersion.WithCommit;
                description.LacksEngine = lacksEngine;
                description.OverlayProblem = docker.Overlay?.HostProblem ?? "";
            },
            OnSessionFailed = e =>
            {
                joinWarnings.NoteFailure(e);
                var hadSession = agent?.Ready.IsCompleted == true;
                ForeignManager.Refuse(e, string.Join(", ", options.JoinAddresses), hadSession);
            },
            ConfirmRemoval = (manager, stop) => RemovedManager.ConfirmAsync(state, security, manager, stop),
            LastGroupId = () => group.Id,
            OnSessionMessage = message =>
            {
                group.Observe(message);
                renewer.Observe(message);
                export.Set(message.ExportsTelemetry, message.Node?.Description?.Hostname ?? options.Hostname);
                joinWarnings.Answer(message, docker.Overlay);
            },
            OnAssignments = message =>
            {
                // The proxy must know a task before the router opens it.
                ingress.Apply(message);
                docker.Overlay?.Apply(message);
            },
            Diagnostics = new NodeDiagnostics(executor, security, state.WorkerDirectory, docker.Overlay, new Random(random.Next()), TimeProvider.System, loggers.CreateLogger(AgentLogs.NodeDiagnostics)),
            LocalVolumes = docker.LocalVolumes,
            Usage = usage,
            Listeners = listeners,
            Downtimes = new DowntimeRecorder(state.WorkerDirectory, TimeProvider.System),
            Conditions = new ConditionMonitor(
                executor.EngineHealth, directories, TimeProvider.System,
                loggers.CreateLogger(AgentLogs.ConditionMonitor)),
            DisablesExec = options.DisablesExec,
            StreamHandlers =
            {
                [ProxyProtocol.StatusStream] = ingress.ServeStatusAsync,
                [StreamNames.Requests] = ingress.ServeRequestsAsync,
                [StreamNames.PageTest] = new PageTestRelay(state.Path).ServeAsync,
                [AccessLogFormat.Stream] = new AccessLogServer(state.Path).ServeAsync,
                [DirectoryProbe.Protocol] = docker.ServeDirectoryProbeAsync,
                [SeedChecksums.Protocol] = docker.ServeSeededVolumeAsync,
                [VolumeStreams.Protocol] = docker.ServeVolumesAsync,
                [BackupNames.Protocol] = docker.ServeBackupsAsync,
                [BackupNames.RestoreProtocol] = docker.ServeRestoresAsync,
                [StreamNames.Wal] = docker.ServeWalAsync,
                [StreamNames.TrafficCheck] = docker.ServeTrafficCheckAsync,
                [StreamNames.MachineProbe] = docker.ServeMachineProbeAsync,
            },
            Security = security,
            Random = random,
            Logger = loggers.CreateLogger(AgentLogs.SwarmAgent),
        });
        _agent = agent;
        using var gauges =
            options.ListenMetrics is null ? null : new NodeGauges(security, () => agent.Machine, database);
        startup.Step = "the engine's description and a session with a manager";
        var isManager = security.Current.Self.Role == NodeRole.Manager;
        var expected = isManager ? ContainersFirst.CountExpected(database.Load()) : 0;
        _ = local.ContainersFirst.WatchAsync(expected, agent.CountRunningAsync, cancellationToken);
        await _ownManager.WaitAsync(cancellationToken);
        var engineWatch = new EngineWatch(options.Engine, database, TimeProvider.System);
        Func<CancellationToken, Task> run = stop => agent.RunAsync(() => options.StopTasksOnExit, stop);
        var running = docker.RunAgentAsync(
            lacksEngine ? stop => engineWatch.RunAsync(run, stop) : run,
            agent.AnnounceShutdownAsync,
            ingress,
            cancellationToken);
        if (await Task.WhenAny(agent.Ready, running) == agent.Ready)
        {
            startup.Step = null;
            LogReady();
            _settled.TrySetResult();
        }

        try
        {
            await running;
        }
        finally
        {
            MemoryDirectory.RemoveIfEmpty(files);
            await (options.StopTasksOnExit || running.Exception?.InnerException is NodeRemovedException ? ingress.RemoveAsync() : Task.CompletedTask);
            if (options.StopTasksOnExit)
            {
                await docker.RemoveOverlayAsync();
            }
        }

        if (!lacksEngine || cancellationToken.IsCancellationRequested)
        {
            return null;
        }

        // A task may have arrived while the agent was ending.
        return engineWatch.CanSwitch ? ExecutorKind.Auto : ExecutorKind.Process;
    }

    [LoggerMessage(7001, LogLevel.Information, "node {NodeId} is a {Role} of cluster {ClusterId}")]
    private partial void LogIdentity(string nodeId, string role, string clusterId);

    [LoggerMessage(7002, LogLevel.Information, "node is ready")]
    private partial void LogReady();

    [LoggerMessage(7003, LogLevel.Warning, "waiting for join approval; on a manager, run swarmctl node accept {NodeId}")]
    private partial void LogWaitsForApproval(string nodeId);

    [LoggerMessage(7016, LogLevel.Error, "{Reason}; this manager stops for good")]
    private partial void LogRemoved(string reason);

    [LoggerMessage(7083, LogLevel.Warning, "this manager's address changes from {From} to {To}; tasks keep running")]
    private partial void LogAddressChanged(IPAddress from, IPAddress to);

    private sealed record OwnCertificates(IdentityUpdater Identity, OwnAuthority Authority, CertificateKeeper Keeper);
}
