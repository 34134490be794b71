using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Csi;
using SwarmOrleans.Restic;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.LocalVolumes;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Silo.Membership;
using SwarmOrleans.Silo.OffsiteBackups;
using SwarmOrleans.Silo.Reconciling;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Consensus;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.Sabotage;

namespace SwarmOrleans.Tests.Simulation.World;

/// <summary>A manager without Orleans, gRPC and disk: the same store, dispatcher, leader loops and reconcilers.</summary>
internal sealed class SimManager(SimWorld world, string id) : IManagerReachability, IManagerHealth
{
    private readonly SimDisk _disk = new();
    private CancellationTokenSource _life = new();

    public string Id => id;

    public SimLog Log { get; private set; } = null!;

    public SwarmStore Store { get; private set; } = null!;

    public DispatcherCore Dispatcher { get; private set; } = null!;

    /// <summary>The machine's clock, which goes on when the manager does not.</summary>
    public SimClock Clock { get; } = world.NewClock();

    /// <summary>The services of the leader loops, and the use cases of volumes and backups.</summary>
    public IServiceProvider Features { get; private set; } = null!;

    public bool IsUp { get; private set; }

    /// <summary>Cancelled when the process ends.</summary>
    public CancellationToken Life => _life.Token;

    public void Start()
    {
        _life = new CancellationTokenSource();
        IsUp = true;
        Store = new SwarmStore(new SwarmStoreOptions
        {
            ManagerId = id,
            BootId = world.Ids.NewId(),
            Keyring = world.Keyring,
            TimeProvider = Clock,
        });
        Log = new SimLog(world.Group, id, _disk);
        Log.Start(Store);
        Store.Attach(Log);
        Dispatcher = new DispatcherCore(world.Saboteur.Does(InjectedBug.MissChanges) ? new DeafStore(Store) : Store, world.Ids, new DispatcherOptions { TimeProvider = Clock, Random = world.Group.Random });
        var services = new ServiceRunner(Store, world.Ids, Clock);
        var operations = new VolumeOperations(Store, world.LocalVolumes, VolumeBackups.Instance, world.Ids);
        var nodes = new NodeRunner(Store, Clock, new RetirementRunner(Store, this, operations, Clock));
        var waker = new Waker(
            Store,
            world.Saboteur.Does(InjectedBug.ReconcileBlindly) ? new OwnerOfAll() : new RendezvousOwnership(id),
            (key, token) => key.IsNode ? nodes.ReconcileAsync(key.Id, token) : services.ReconcileAsync(key.Id, token),
            Clock,
            NullLogger<Waker>.Instance);
        Features = LoopServices();
        var loops = new LeaderLoops(
            Store,
            [.. SimLoops.Create(Features), new SimMembership(Store, world, IsReachable)],
            Clock,
            NullLogger<LeaderLoops>.Instance);
        world.Watch(RunUnlessEndedAsync(EnterAsync));
        world.Watch(RunUnlessEndedAsync(Dispatcher.RunAsync));
        world.Watch(RunUnlessEndedAsync(waker.RunAsync));
        world.Watch(RunUnlessEndedAsync(loops.RunAsync));
    }

    /// <summary>The process is killed.</summary>
    public void Crash()
    {
        IsUp = false;
        Log.Crash();
        _life.Cancel();
        world.Watch(Store.DisposeAsync().AsTask());
    }

    public bool IsReachable(string address) => world.Managers[address] is { IsUp: true } other && world.Group.Connected(Log, other.Log);

    public Task<GroupHealth> ObserveAsync(CancellationToken cancellationToken) => Task.FromResult(
        new GroupHealth(Store.Leadership.LeaderAddress, world.Managers.Keys.Where(m => !IsReachable(m)).ToHashSet()));

    private static ServiceCollection VolumeFeatures()
    {
        var services = new ServiceCollection();
        services.AddLocalVolumes();
        services.AddOffsiteBackups();
        return services;
    }

    // All that the leader loops get here. It owns none of it, and so needs no disposal.
    private ServiceProvider LoopServices() => VolumeFeatures()
        .AddSingleton<ISwarmStore>(Store)
        .AddSingleton<IRepositories>(world.Target)
        .AddSingleton<IClusterUploads>(world.Target)
        .AddSingleton<IBackupAgents>(world.Backups)
        .AddSingleton<IRestoreAgents>(world.Backups)
        .AddSingleton<IWalAgents>(world.Wal)
        .AddSingleton<INodeStreams>(world.Backups)
        .AddSingleton(new ManagerContext(Store, Store, Life))
        .AddSingleton<TimeProvider>(Clock)
        .AddSingleton<IIdSource>(world.Ids)
        .AddSingleton<ILoggerFactory>(NullLoggerFactory.Instance)
        .AddSingleton<IManagerReachability>(this)
        .AddSingleton<IVolumeAgents>(world.LocalVolumes)
        .AddSingleton<ICsiPlugins>(world.Storage.PluginOf(id))
        .BuildServiceProvider();

    private async Task RunUnlessEndedAsync(Func<CancellationToken, Task> run)
    {
        var life = _life.Token;
        try
        {
            await run(life);
        }
        catch (OperationCanceledException) when (life.IsCancellationRequested)
        {
            // Killed.
        }
    }

    // The rows that a manager and its silo write, again whenever the silo was declared dead meanwhile.
    private async Task EnterAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var view = Store.Current;
            if (view.Cluster is not null)
            {
                if (view.Find<Manager>(id)?.BootId != Store.BootId)
                {
                    var row = view.Find<Manager>(id)?.Clone() ?? new Manager { Id = id, Addr = id, SiloAddr = id, RaftId = 1 };
                    var isNew = row.Meta is null;
                    row.BootId = Store.BootId;
                    await Store.CommitAsync(isNew ? new StoreTransaction().Create(row) : new StoreTransaction().Update(row), cancellationToken);
                }
                else if (SimMembership.ActiveRow(view, id) is not { } active)
                {
                    await Store.CommitAsync(
                        new StoreTransaction().Create(SimMembership.NewRow(world.Ids.NewId(), id, Store.BootId, Clock)), cancellationToken);
                }
                else if (active.HostName != Store.BootId)
                {
                    await Store.CommitAsync(new StoreTransaction().Update(SimMembership.Dead(active)), cancellationToken);
                }
            }

            await Task.Delay(TimeSpan.FromMilliseconds(300), world.Time, cancellationToken);
        }
    }
}
