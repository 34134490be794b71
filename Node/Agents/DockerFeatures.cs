using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Backups;
using SwarmOrleans.Agent.Executors;
using SwarmOrleans.Agent.Images;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Agent.Routes;
using SwarmOrleans.Agent.Secrets;
using SwarmOrleans.Agent.Tasks;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Csi;
using SwarmOrleans.Daemon.DockerApi;
using SwarmOrleans.Daemon.ShuttingDown;
using SwarmOrleans.Disks;
using SwarmOrleans.Restic;
using SwarmOrleans.Security;

namespace SwarmOrleans.Daemon.Agents;

/// <summary>
/// What an agent has only with a Docker engine: images and, if the engine is on this machine, overlay networks, volumes
/// and API sockets for tasks. With another executor it has none of them.
/// </summary>
internal sealed class DockerFeatures(
    NodeOptions options, StateDirectory state, SecurityConfig security, DiskBudget disks, ILoggerFactory loggers)
    : IAsyncDisposable
{
    private readonly ILogger _logger = loggers.CreateLogger<DockerFeatures>();
    private readonly TimeProvider _time = TimeProvider.System;
    private DockerExecutor? _localEngine;
    private IAsyncDisposable? _images;
    private BackupAgent? _backups;

    public OverlayNetworking? Overlay { get; private set; }

    public LocalVolumeAgent? LocalVolumes { get; private set; }

    public VolumeMounter? ClusterVolumes { get; private set; }

    /// <summary>Sets up all that needs no call to the engine.</summary>
    public void Attach(IExecutor executor, RemoteManagers managers, CsiPlugins plugins, IngressAgent ingress)
    {
        if (executor is not DockerExecutor docker)
        {
            return;
        }

        var isLocal = options.Engine.Scheme == "unix";
        var threshold = isLocal ? options.ImageCleanupThreshold : DiskLimits.NoCleanup;
        docker.Allow(options.HostAccess);
        docker.Disks = disks;
        docker.FilesDirectory = MemoryDirectory.Of(state.Path) ?? state.FilesDirectory;
        docker.CleanupDirectory = options.ImageCleanupDirectory;
        _images = docker.ManageImages(
            new ManagerImages(managers.Each, _time), state.WorkerDirectory, threshold, _time, _logger);
        if (!isLocal)
        {
            return;
        }

        _localEngine = docker;
        Overlay = CreateOverlay();
        Overlay.OnBackends = ingress.SetOpenTasksAsync;
        Overlay.OnAvoided = ingress.SetAvoidedTasksAsync;
        Overlay.HasRequests = ingress.HasRequests;
        plugins.ListManaged = docker.ListCsiPluginsAsync;
    }

    /// <summary>
    /// Takes up the networks of the tasks that are running, and opens the API sockets and the volumes.
    /// </summary>
    public async Task StartAsync(
        TaskDatabase database,
        LocalNode local,
        CsiPlugins plugins,
        StartupWatchdog startup,
        CancellationToken cancellationToken)
    {
        if (_localEngine is null || Overlay is null)
        {
            return;
        }

        startup.Step = "overlay networking";
        await _localEngine.UseOverlayAsync(Overlay, database.Load(), cancellationToken);
        startup.Step = "the container engine";
        if (local.ApiSockets is { } sockets)
        {
            _localEngine.MemberEngineSocket = options.IsMigrated ? await sockets.OpenTaskSocketAsync(
                cancellationToken) : "";
            await _localEngine.UnlessUnresponsiveAsync(
                _localEngine.ApiMounts.AttachAsync(sockets, _time, cancellationToken));
        }

        LocalVolumes = _localEngine.CreateLocalVolumes(security.Current.Self.NodeId, _time, _logger);
        _backups = _localEngine.StartBackups(
            LocalVolumes,
            new ResticRepositories(_time),
            options.Engine.LocalPath,
            state.WorkerDirectory,
            options.DisablesExec,
            _time,
            _logger);
        var records = new MountRecordFiles(state.WorkerDirectory);
        ClusterVolumes = new VolumeMounter(
            plugins, records, _time, loggers.CreateLogger(AgentLogs.VolumeMounter));
    }

    public Task ServeDirectoryProbeAsync(NodeStream stream, CancellationToken cancellationToken) =>
        ProjectDirectoryHandler.ServeAsync(
            stream, _localEngine is null ? null : _localEngine.ContainsAgentAsync, cancellationToken);

    public Task ServeSeededVolumeAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        if (_localEngine is null)
        {
            throw new NodeStreamException("access to volumes needs a Docker engine on a unix socket");
        }

        return _localEngine.ServeSeededVolumeAsync(stream, cancellationToken);
    }

    public Task ServeVolumesAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        if (LocalVolumes is null)
        {
            throw new NodeStreamException("access to volumes needs a Docker engine on a unix socket");
        }

        return LocalVolumes.ServeAsync(stream, cancellationToken);
    }

    public Task ServeBackupsAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        if (_backups is null)
        {
            throw new NodeStreamException("backups of volumes need a Docker engine on a unix socket");
        }

        return _backups.ServeAsync(stream, cancellationToken);
    }

    public Task ServeRestoresAsync(NodeStream stream, CancellationToken cancellationToken) =>
        _backups?.ServeRestoreAsync(stream, cancellationToken)
        ?? throw new NodeStreamException("restores need a Docker engine on a unix socket");

    public Task ServeWalAsync(NodeStream stream, CancellationToken cancellationToken) =>
        _backups?.ServeWalAsync(stream, cancellationToken)
        ?? throw new NodeStreamException("continuous backups need a Docker engine on a unix socket");

    public async Task ServeTrafficCheckAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        var overlay = Overlay ?? throw new NodeStreamException("it has no overlay networking");
        var check = await stream.ReceiveAsync<TrafficCheck>(cancellationToken);
        await stream.SendAsync(await overlay.CheckTrafficAsync(check, cancellationToken), cancellationToken);
    }

    public async Task ServeMachineProbeAsync(NodeStream stream, CancellationToken cancellationToken)
    {
        var overlay = Overlay ?? throw new NodeStreamException("it has no overlay networking");
        var request = await stream.ReceiveAsync<ProbeMachineRequest>(cancellationToken);
        var path = await overlay.ProbeNodeAsync(request.NodeId, cancellationToken)
            ?? throw new NodeStreamException("it has no router, or that node answers no probes");
        await stream.SendAsync(path, cancellationToken);
    }

    /// <summary>Runs the agent. If the machine shuts down, it ends only after its requests.</summary>
    public Task RunAgentAsync(
        Func<CancellationToken, Task> runAgent,
        Func<Task> announceShutdown,
        IngressAgent ingress,
        CancellationToken cancellationToken)
    {
        var logger = loggers.CreateLogger<OrderlyShutdown>();
        var shutdown = new OrderlyShutdown(_time, logger)
        {
            IsMachineShuttingDown = () => MachineState.IsShuttingDownAsync(_time, logger),
            TellManagers = announceShutdown,
            DrainBackends = stop => Overlay?.WithdrawNodeAsync(stop) ?? Task.CompletedTask,
            DrainProxy = stop => Overlay is null ? Task.CompletedTask : ingress.DrainProxyAsync(stop),
        };
        return shutdown.RunAsync(runAgent, cancellationToken);
    }

    /// <summary>For a node whose tasks stop with it.</summary>
    public async Task RemoveOverlayAsync()
    {
        if (_localEngine is not null && Overlay is not null)
        {
            await _localEngine.RemoveOverlayAsync(Overlay, disconnects: true);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await using (_images)
        await using (Overlay)
        await using (_backups)
        {
            LocalVolumes?.Dispose();
        }
    }

    private OverlayNetworking CreateOverlay()
    {
        // A manager's own agent reaches it by a socket, which says nothing of an address.
        var usesApiAddress = options.DataPathAddress.Length == 0 && security.Current.Self.Role == NodeRole.Manager;
        return new OverlayNetworking(new OverlayOptions
        {
            NodeId = security.Current.Self.NodeId,
            Address = usesApiAddress ? options.AdvertiseRemoteApi.Address.ToString() : options.DataPathAddress,
            IsAddressDetected = usesApiAddress && options.DetectsAddress,
            JoinAddress = JoinRecord.Load(state.Path)?.Ip ?? "",
            OnPeerAddress = security.Paths.NoteSource,
            Port = options.DataPathPort,
            StateDirectory = state.Path,
            Logger = loggers.CreateLogger(AgentLogs.OverlayNetworking),
        });
    }
}
