using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Raft;
using SwarmOrleans.Raft.Group;
using SwarmOrleans.Raft.Transport;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.AutomaticBackups;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Silo.Ingress;
using SwarmOrleans.Silo.Keys;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Silo.Restoring;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Silo.Serving;
using SwarmOrleans.Silo.Stats;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Log;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>Everything that makes a node a manager, from the log to the APIs. Built on start or promotion, disposed on stop or demotion.</summary>
public sealed partial class ManagerHost : IAsyncDisposable
{
    private readonly ManagerOptions _options;
    private readonly ILogger _logger;
    private readonly PeerChannels _peers;
    private readonly GroupJoiner _entry;
    private readonly CancellationTokenSource _stop = new();
    private readonly List<Task> _running = [];
    private SwarmStore? _store;
    private RaftLog? _log;
    private GroupMembers? _members;
    private WebApplication? _api;
    private SiloHost? _silo;
    private ImageServices? _images;

    private ManagerHost(ManagerOptions options)
    {
        _options = options;
        _logger = options.LoggerFactory.CreateLogger<ManagerHost>();
        _peers = new PeerChannels(options.Security);
        _entry = new GroupJoiner(options, _peers);
    }

    /// <summary>The replica.</summary>
    public ISwarmStore Store => _store!;

    /// <summary>Its control API for this process.</summary>
    public LocalApi Api { get; private set; } = null!;

    /// <inheritdoc cref="SiloHost.UsageClient" />
    public Orleans.IClusterClient? UsageClient => _silo?.UsageClient;

    /// <summary>True while it knows a leader: only then can it serve its own node's agent.</summary>
    public bool IsServing => _store!.Leadership is { IsLeader: true } or { LeaderAddress: not null };

    /// <summary>
    /// Completes, with the cause, when the manager cannot go on in this process: its log has failed, or the group goes on without it
    /// (<see cref="OutsideGroupException"/>).
    /// </summary>
    public Task Failed { get; private set; } = Task.CompletedTask;

    /// <summary>Starts a manager and returns when it is ready: it knows a leader and all that was committed before.</summary>
    /// <exception cref="LogCorruptException">A file of the log is damaged.</exception>
    /// <exception cref="IOException">A port or socket is in use.</exception>
    /// <exception cref="OutsideGroupException">The group goes on without this manager: it may start again without its log.</exception>
    public static async Task<ManagerHost> StartAsync(ManagerOptions options, CancellationToken cancellationToken)
    {
        var host = new ManagerHost(options);
        try
        {
            await host.StartAsync(cancellationToken);
            return host;
        }
        catch
        {
            await host.DisposeAsync();
            throw;
        }
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync()
    {
        if (_log is not null)
        {
            // While the rest stops, another one leads already.
            await _log.HandOverAsync(CancellationToken.None);
        }

        await _stop.CancelAsync();
        await Task.WhenAll(_running).ContinueWith(_ => { }, TaskScheduler.Default);
        if (_silo is not null)
        {
            await _silo.DisposeAsync();
        }

        // The log applies entries and writes snapshots to its end: it needs the store's keys.
        if (_log is not null)
        {
            await _log.DisposeAsync();
        }

        if (_store is not null)
        {
            await _store.DisposeAsync();
        }

        if (_api is not null)
        {
            await _api.DisposeAsync();
        }

        _images?.Dispose();
        _peers.Dispose();
        _stop.Dispose();
    }

    private async Task StartAsync(CancellationToken cancellationToken)
    {
        var time = _options.TimeProvider;
        var keyring = await ManagerKeyring.ObtainAsync(_options, _peers, cancellationToken);
        var self = _options.Security.Current.Self;
        _store = new SwarmStore(new SwarmStoreOptions
        {
            ManagerId = self.NodeId,
            BootId = RandomIdSource.Secure.NewId(),
            Keyring = keyring,
            TimeProvider = time,
        });
        var keys = new ManagerKeys(_options.State, _store, new KeySource(_peers, OtherManagers, time), time);
        var health = new ManagerHealth(_store, () => _log, () => _members?.Joining, _peers, time);
        var dispatcher = new DispatcherCore(
            _store, RandomIdSource.Secure, new DispatcherOptions { TimeProvider = time, Logger = _logger, Random = new Random(self.NodeId.GetHashCode(StringComparison.Ordinal)) });
        var listener = new RaftListener(_options.AdvertiseRemoteApi);
        ManagerApi.PrepareSocket(_options.ControlSocket);
        var connections = new PeerConnections(_store);
        var bootstrapped = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var serving = new ServingStore(_store, time) { Bootstrapped = _options.NewCluster is null ? Task.CompletedTask : bootstrapped.Task.WaitAsync(_stop.Token) };
        var silos = new SiloLink(_store);
        var (cache, journal) = (new HistoryCache(), new DecisionJournal(time, _options.LoggerFactory.CreateLogger<DecisionJournal>()));
        var backups = new BackupLoop(serving, new BackupDirectory(_options.State.BackupDirectory, self.ClusterId), time, _options.LoggerFactory.CreateLogger<BackupLoop>());
        var usage = new UsageCollector(_store, () => UsageClient, time);
        _api = ManagerApi.Build(
            _options, serving, dispatcher, health, listener, () => GroupService(backups), () => _members ?? throw Starting(), connections, _peers, silos, new HistoryService(serving, cache, journal, () => _silo?.Grains, time),
            () => _silo?.Grains, usage, _images = new ImageServices(_options, serving, _stop.Token));
        Api = new LocalApi(
            _api.Services.GetRequiredService<ControlService>(), _api.Services.GetRequiredService<WatchService>(), _api.Services.GetRequiredService<CallGuard>(), _stop.Token);
        await _api.StartAsync(cancellationToken);
        ManagerApi.ProtectSocket(_options.ControlSocket);

        await StartLogAsync(listener, keys, connections, cancellationToken);
        var watching = _entry.WatchAsync(_store, _stop.Token);
        _running.Add(watching);
        _running.Add(connections.RunAsync(_stop.Token));
        _running.Add(serving.RunAsync(_stop.Token));
        await EnterAsync(cancellationToken).UnlessAsync(watching);
        if (_options.NewCluster is not null)
        {
            _options.State.EndBootstrap();
            bootstrapped.SetResult();
        }

        _silo = new SiloHost(_store, _options, connections, silos, cache, journal);
        LeaderLoops loops = new(
            _store,
            [
                new AllocatorLoop(_store),
                new SchedulerLoop(_store, time, journal),
                new LocalVolumeLoop(_store, _api.Services.GetRequiredService<IVolumeAgents>(), time, journal),
                new ConstraintEnforcerLoop(_store, time),
                new VolumeEnforcerLoop(_store, time),
                new AutoscalerLoop(_store, usage.Grains, time, journal),
                new CanaryLoop(_store, usage.Grains, time, journal),
                new ReaperLoop(_store),
                new OneOffReaperLoop(_store, health.IsReachable, time),
                new NetworkReaperLoop(_store),
                new StandaloneRangeLoop(_store, RandomIdSource.Secure, time),
                new NodeMonitorLoop(_store, health.IsReachable, time, logger: _logger),
                new ClusterVolumeLoop(_store, _options.CsiPlugins, time, _options.LoggerFactory.CreateLogger<ClusterVolumeLoop>()),
                new NetworkKeyLoop(_store, time),
                new DataKeyLoop(_store, keys, health.IsReachable, time),
                new RootRotationLoop(_store, time),
                new RouteCertificateLoop(_store, _api.Services.GetRequiredService<IProxyStatuses>(), AcmeClient.HandlerFor, time, _options.LoggerFactory.CreateLogger<RouteCertificateLoop>()),
                new CertificateSigningLoop(
                    _store, new CfsslClient(_options.Security, time), time, _options.LoggerFactory.CreateLogger<CertificateSigningLoop>()),
                new RoleManagerLoop(_store, _members!, _log!.HandOverAsync, time, _options.LoggerFactory.CreateLogger<RoleManagerLoop>()) { BeforeLeaving = _images.Replica.RequireCopiesBesidesAsync },
            ],
            time,
            _options.LoggerFactory.CreateLogger<LeaderLoops>());
        _running.Add(dispatcher.RunAsync(_stop.Token));
        _running.Add(backups.RunAsync(_stop.Token));
        _running.Add(_images.Upkeep.RunAsync(_stop.Token));
        _running.Add(usage.RunAsync(_stop.Token));
        _running.Add(loops.RunAsync(_stop.Token));
        _running.Add(_silo.RunAsync(_stop.Token));
        _running.Add(new KeyReconciler(_store, keys, _log!.CompactAsync, time, _options.LoggerFactory.CreateLogger<KeyReconciler>()).RunAsync(_stop.Token));
        Failed = Task.WhenAny([.. _running, _log!.Failed]).Unwrap();
        LogReady(self.NodeId, _options.AdvertiseRemoteApi.ToString());
    }

    private IEnumerable<string> OtherManagers() =>
        _store!.Current.All<Manager>().Select(m => m.Addr).Concat(_options.Managers).Where(a => a != _options.AdvertiseRemoteApi.ToString());

    private ManagerGroupService GroupService(BackupLoop backups) => new(Log(), _store!, _store!.Keyring, id => ManagerRanks.Of(_store.Current, id))
    {
        AddStatus = status => (status.Backup, status.Joining) = (backups.Status, _members?.Joining ?? ""),
    };

    private RaftLog Log() => _log ?? throw Starting();

    private static RpcException Starting() => new(new Status(StatusCode.Unavailable, "this manager is starting"));

    private async Task StartLogAsync(RaftListener listener, ManagerKeys keys, PeerConnections connections, CancellationToken cancellationToken)
    {
        var directory = _options.State.RaftDirectory;
        var group = await RaftLog.ReadGroupAsync(directory, cancellationToken);
        var isNew = group is null;
        var place = _entry.FindPlaceAsync(group?.Members ?? [], cancellationToken);
        var hasMoved = group?.HasMovedTo(_options.AdvertiseRemoteApi.ToString()) == true && !_options.ForceNewCluster;
        if (hasMoved && !group!.IsAlone)
        {
            await _entry.AwaitOthersAsync(group.Members, cancellationToken);
        }
        else if (group is not null && !_options.ForceNewCluster)
        {
            await _entry.RequireMembershipAsync(group.Members, 0, cancellationToken);
        }

        _log = await RaftLog.StartAsync(
            new RaftLogOptions
            {
                Directory = directory,
                Address = _options.AdvertiseRemoteApi,
                Bootstrap = isNew && _options.NewCluster is not null,
                ForceNewGroup = hasMoved || (!isNew && _options.ForceNewCluster),
                ElectionTimeoutMs = _options.ElectionTimeoutMs ?? RaftLogOptions.DefaultElectionTimeoutMs,
                AdaptsTimeouts = _options.ElectionTimeoutMs is null,
                IsConnectedFrom = listener.IsConnectedFrom,
                Place = await place,
                Consumer = _store!,
                Listener = listener,
                Connector = new RaftConnector(_options.AdvertiseRemoteApi, to => PeerTls.ClientOptions(_options.Security, connections, to)),
                Peers = _peers.To,
                ObtainKey = keys.ObtainAsync,
                LoggerFactory = _options.LoggerFactory,
            },
            cancellationToken);
        _store!.Attach(_log);
        _members = new GroupMembers(_store, _log, _peers.AnswersAsync);
        if (isNew && _options.NewCluster is null)
        {
            await _entry.JoinAsync(_store.BootId, _log.LearnMembersAsync, cancellationToken);
        }
    }

    // Waits for a leader, catches up, and tells the others where this manager is.
    private async Task EnterAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                var view = await _store!.ReadAsync(cancellationToken);
                if (view.Cluster is null && _options.NewCluster is { } root)
                {
                    await _store.CommitAsync(
                        ClusterBootstrap.Objects(root, _options.Security.Current, _options.State.UnlockKey, _options.Ranges, RandomIdSource.Secure), cancellationToken);
                    continue;
                }

                if (view.Cluster is not null && (await _store.CommitAsync(Entry(view), cancellationToken)).IsCommitted)
                {
                    RestoredCluster.Forget(_options.State.Path);
                    return;
                }
            }
            catch (NotLeaderException e)
            {
                LogWaitingForLeader(e.Message);
            }

            await Task.Delay(TimeSpan.FromMilliseconds(100), _options.TimeProvider, cancellationToken);
        }
    }

    private StoreTransaction Entry(StoreView view)
    {
        var transaction = OwnRow(view);
        if (!_options.ForceNewCluster)
        {
            return transaction;
        }

        // What the lost managers wrote last may be missing here: a version that one of their clients has seen must not come to mean something else.
        transaction.BeginNewHistory();
        if (view.Find<Node>(_options.Security.Current.Self.NodeId) is null)
        {
            // This manager comes from another cluster, and brought back this one.
            transaction.Create(ClusterBootstrap.OwnNode(_options.Security.Current));
        }

        foreach (var lost in view.All<Manager>().Where(m => m.Id != _store!.ManagerId))
        {
            transaction.Remove(lost);
        }

        foreach (var silo in view.All<SiloMember>())
        {
            transaction.Remove(silo);
        }

        return transaction;
    }

    private StoreTransaction OwnRow(StoreView view)
    {
        var self = _options.Security.Current.Self;
        var stored = view.Find<Manager>(self.NodeId);
        var row = stored?.Clone() ?? new Manager { Id = self.NodeId, RaftId = RaftIds.Of(self.NodeId) };
        row.Addr = _options.AdvertiseRemoteApi.ToString();
        row.WebAddr = _options.ConsoleAddress;
        row.BootId = _store!.BootId;
        (row.SiloAddr, row.Problem) = ("", "");
        return stored is null ? new StoreTransaction().Create(row) : new StoreTransaction().Update(row);
    }

    [LoggerMessage(5030, LogLevel.Information, "manager {NodeId} is ready at {Address}")]
    private partial void LogReady(string nodeId, string address);

    [LoggerMessage(5031, LogLevel.Warning, "waiting for a leader: {Reason}")]
    private partial void LogWaitingForLeader(string reason);
}
