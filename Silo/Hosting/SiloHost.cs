using System.Net;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Configuration;
using Orleans.Hosting;
using Orleans.Runtime;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Silo.Membership;
using SwarmOrleans.Silo.Reconciling;
using SwarmOrleans.Silo.Stats;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>
/// Hosts this manager's Orleans silo, and restarts it if peers declare it dead, for example after a long pause. Raft, APIs and sessions keep running meanwhile.
/// </summary>
/// <param name="store">The replica.</param>
/// <param name="options">What the manager knows.</param>
/// <param name="peers">Knows who is a manager; null to let everybody with a manager's certificate.</param>
/// <param name="link">Where other silos come in; null for a silo that none can reach.</param>
/// <param name="history">Takes what the grains decide and measure; null for one in memory.</param>
/// <param name="retirements">Gives the node grains their runner; null for a silo without agents.</param>
public sealed partial class SiloHost(ISwarmStore store, ManagerOptions options,
    PeerConnections? peers = null, SiloLink? link = null, ManagerHistory? history = null,
    Func<RetirementRunner>? retirements = null)
    : IAsyncDisposable, ISiloGrains
{
    private static readonly TimeSpan RebuildPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(5);

    // The first one of a process takes three seconds on a slow machine, and others may have to be declared dead first.
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(10);

    private const string Silent = "its silo, which reconciles services,";

    private readonly ILogger _logger = options.LoggerFactory.CreateLogger<SiloHost>();
    private readonly SiloLink _link = link ?? new SiloLink(store);
    private readonly ManagerHistory _history = history ?? new ManagerHistory(store, options.TimeProvider);
    private RunningSilo? _silo;
    private volatile IClusterClient? _client;

    /// <summary>Gives the task grains their way to agents; null for a silo without agents.</summary>
    public Func<ITaskInspector>? Inspector { get; init; }

    /// <summary>Calls to grains; null while the silo is down.</summary>
    public IGrainFactory? Grains => _silo?.Host.Services.GetService<IGrainFactory>();

    /// <summary>The silo's own client, for usage. Null until the silo is active.</summary>
    public IClusterClient? UsageClient => _client;

    internal ISiloLifecycle? Lifecycle => _silo?.Host.Services.GetService<ISiloLifecycleSubject>();

    /// <summary>Keeps a silo running until cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        using var meter = _history.Restarts.Publish();
        while (!cancellationToken.IsCancellationRequested)
        {
            try
            {
                await RunOnceAsync(cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
#pragma warning disable CA1031 // A silo that cannot start now may start later; the manager serves meanwhile.
            catch (Exception e)
#pragma warning restore CA1031
            {
                LogSiloFailed(e);
                await Task.WhenAny(NoteAsync(null, $"{Silent} does not start: {e.GetBaseException().Message}", cancellationToken));
            }

            await Task.WhenAny(Task.Delay(RebuildPause, options.TimeProvider, cancellationToken));
        }
    }

    /// <inheritdoc />
    public async ValueTask DisposeAsync() => await StopAsync(isDead: false);

    /// <summary>What the grains need to be activated.</summary>
    internal static void AddGrains(
        ISiloBuilder silo,
        ISwarmStore store,
        TimeProvider time,
        ManagerHistory history,
        RetirementRunner? retirements = null,
        ITaskInspector? inspector = null)
    {
        silo.AddSampleStorage(time);
        CodecServices.AddTo(silo.Services, container => new CodecServices(container, silo.Services));
        var services = silo.Services.AddSingleton(store);
        services.AddSingleton(
            new ServiceRunner(store, RandomIdSource.Secure, time, history.Journal) { Restarts = history.Restarts });
        services.AddSingleton(history);
        services.AddPlacementDirector<OnManager, OnManagerDirector>();
        services.AddSingleton(new NodeRunner(store, time, retirements));
        services.AddSingleton(new TaskRouter(store));
        if (inspector is not null)
        {
            services.AddSingleton(inspector);
        }
    }

    private async Task RunOnceAsync(CancellationToken cancellationToken)
    {
        if (!await TryBuryFutureSiloAsync(cancellationToken))
        {
            return;
        }

        var dead = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var endPoint = _link.NewEndPoint(options.AdvertiseRemoteApi.Address);
        var cut = new CancellationTokenSource();
        var host = Build(endPoint, OnDead, cut.Token);
        _silo = new RunningSilo(host, cut);
        try
        {
            var starting = host.StartAsync(ending.Token);
            if (!await Task.WhenAny(starting).WithinAsync(StartTimeout, options.TimeProvider, ending.Token))
            {
                await NoteAsync(null, $"{Silent} has not started within {StartTimeout.TotalSeconds} seconds", ending.Token);
            }

            await starting;
            await NoteAsync(endPoint, "", ending.Token);
            LogSiloActive(endPoint);
            _client = host.Services.GetRequiredService<IClusterClient>();
            var waker = new Waker(
                store,
                new RendezvousOwnership(store.ManagerId),
                ReconcileAsync,
                options.TimeProvider,
                options.LoggerFactory.CreateLogger<Waker>(),
                slots: Environment.ProcessorCount);
            await waker.RunAsync(ending.Token);
        }
        catch (OperationCanceledException) when (dead.Task.IsCompleted)
        {
            LogSiloDead(await dead.Task);
        }
        finally
        {
            // From here on its death is no news.
            await StopAsync(isDead: !dead.TrySetResult("it stops"));
        }

        void OnDead(string reason)
        {
            if (dead.TrySetResult(reason))
            {
                ending.Cancel();
            }
        }
    }

    // The next silo gets another endpoint then, and would wait for an answer from the former one.
    private async Task<bool> TryBuryFutureSiloAsync(CancellationToken cancellationToken)
    {
        var transaction = new StoreTransaction();
        if (_link.HasSiloFromFuture())
        {
            SiloRows.Bury(store.Current, store.ManagerId, transaction);
        }

        return transaction.IsEmpty || (await store.CommitAsync(transaction, cancellationToken)).IsCommitted;
    }

    private async Task<ReconcileResult> ReconcileAsync(ReconcileKey key, CancellationToken cancellationToken)
    {
        try
        {
            return await (key.IsNode ? Factory().GetGrain<INodeGrain>(key.Id).ReconcileAsync() : Factory().GetGrain<IServiceGrain>(key.Id).ReconcileAsync()).WaitAsync(cancellationToken);
        }
        catch (OrleansMessageRejectionException)
        {
            // Routine while a dead silo is still a member.
            return new ReconcileResult(0, options.TimeProvider.GetUtcNow() + RebuildPause);
        }
    }

    private IGrainFactory Factory() => Grains ?? throw new SiloUnavailableException("the silo is not running");

    private IHost Build(IPEndPoint endPoint, Action<string> onDead, CancellationToken cut)
    {
        var self = options.Security.Current.Self;
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton(options.LoggerFactory);
        builder.Services.AddSingleton<IFatalErrorHandler>(new DeathNotice(onDead));
        builder.UseOrleans(silo =>
        {
            silo.Configure<ClusterOptions>(o => (o.ClusterId, o.ServiceId) = (self.ClusterId, "swarm"));
            silo.Configure<SiloOptions>(o => o.SiloName = self.NodeId);
            _link.AddTo(silo.Services);
            silo.ConfigureEndpoints(endPoint.Address, endPoint.Port, gatewayPort: 0, listenOnAnyHostAddress: false);
            silo.Services.AddSingleton<IMembershipTable>(new StoreMembershipTable(store));
            AddGrains(silo, store, options.TimeProvider, _history, retirements?.Invoke(), Inspector?.Invoke());
            silo.Configure<SiloConnectionOptions>(o => o.ConfigureSiloOutboundConnection(c => c.UseSwarmTls(options.Security, peers, cut)));
            ConfigureTimes(silo);

            // Orleans activates no grain while this clock is behind its last collection of idle ones.
            silo.Services.AddKeyedSingleton<TimeProvider>(
                TimeProviderNames.ActivationManagement, new SteadyClock(TimeProvider.System));
        });
        return builder.Build();
    }

    // The measured profile: a killed silo is out in 1.5 s, a frozen one in 5 s, and no false death on a busy machine.
    private static void ConfigureTimes(ISiloBuilder silo)
    {
        silo.Configure<ClusterMembershipOptions>(o =>
        {
            o.ProbeTimeout = TimeSpan.FromSeconds(1);
            o.MinProbeTimeout = TimeSpan.FromSeconds(0.5);
            o.MaxProbeTimeout = TimeSpan.FromSeconds(3);
            o.NumMissedProbesLimit = 3;
            o.NumVotesForDeathDeclaration = 2;
            o.NumProbedSilos = 10;
            o.IAmAliveTablePublishTimeout = TimeSpan.FromSeconds(10);
            o.NumMissedTableIAmAliveLimit = 3;
            o.TableRefreshTimeout = TimeSpan.FromSeconds(5);
            o.MaxJoinAttemptTime = TimeSpan.FromMinutes(1);
            o.DefunctSiloExpiration = TimeSpan.FromHours(1);
        });
        silo.Configure<SiloMessagingOptions>(o =>
        {
            o.ResponseTimeout = TimeSpan.FromSeconds(30);
            o.SystemResponseTimeout = TimeSpan.FromSeconds(5);
        });
        silo.Configure<ConnectionOptions>(o =>
        {
            o.OpenConnectionTimeout = TimeSpan.FromSeconds(2);
            o.ConnectionRetryDelay = TimeSpan.FromMilliseconds(200);
        });
        // No grain is placed by load: each silo would tell every other its own once a second.
        silo.Configure<DeploymentLoadPublisherOptions>(o => o.DeploymentLoadPublisherRefreshTime = TimeSpan.FromMinutes(1));
        silo.Configure<GrainDirectoryOptions>(o => o.CacheSize = 30_000);
        silo.Configure<GrainCollectionOptions>(o =>
        {
            o.CollectionAge = TimeSpan.FromMinutes(5);
            o.CollectionQuantum = TimeSpan.FromSeconds(30);
            o.DeactivationTimeout = TimeSpan.FromSeconds(5);
        });
    }

    // Every manager tells its users. A problem cannot be written without a leader: that there is none is told anyway.
    private async Task NoteAsync(IPEndPoint? endPoint, string problem, CancellationToken cancellationToken)
    {
        while (store.Current.Find<Manager>(store.ManagerId) is { } stored)
        {
            var row = stored.Clone();
            (row.SiloAddr, row.Problem) = (endPoint?.ToString() ?? "", problem);
            if (row.Equals(stored))
            {
                return;
            }

            var outcome = (await store.CommitAsync(new StoreTransaction().Update(row), cancellationToken)).Outcome;
            if (outcome == CommitOutcome.Committed || (outcome == CommitOutcome.Unavailable && endPoint is null))
            {
                return;
            }
        }
    }

    private async Task StopAsync(bool isDead)
    {
        _client = null;
        if (Interlocked.Exchange(ref _silo, null) is not { } silo)
        {
            return;
        }

        // A silo that was declared dead has nobody left to say goodbye to, and without a leader nobody would hear it.
        var timeout = isDead || store.Leadership is { IsLeader: false, LeaderAddress: null } ? TimeSpan.Zero : StopTimeout;
        var stopped = StopAsync(silo, new CancellationTokenSource(timeout));
        if (!await stopped.WithinAsync(timeout + RebuildPause, options.TimeProvider, CancellationToken.None))
        {
            // Without a leader Orleans goes on for minutes trying to write its farewell. The others must find it dead meanwhile.
            await silo.Cut.CancelAsync();
            await _link.CutAsync();
        }
    }

    private async Task StopAsync(RunningSilo silo, CancellationTokenSource limit)
    {
        try
        {
            await StopHostAsync(silo.Host, limit.Token);
        }
#pragma warning disable CA1031 // However it ends, it has ended.
        catch (Exception e)
#pragma warning restore CA1031
        {
            LogSiloNotStopped(e);
        }

        silo.Host.Dispose();
        limit.Dispose();
    }

    private static async Task StopHostAsync(IHost host, CancellationToken cancellationToken)
    {
        try
        {
            await host.StopAsync(cancellationToken);
        }
        finally
        {
            // Orleans refuses to stop a silo that has not finished starting, whose loops would then retry for ever.
            var lifecycle = host.Services.GetRequiredService<ISiloLifecycleSubject>();
            var hasNoStageStopped = lifecycle.LowestStoppedStage == int.MaxValue;
            if (hasNoStageStopped)
            {
                await lifecycle.OnStop(new CancellationToken(canceled: true));
            }
        }
    }

    [LoggerMessage(5040, LogLevel.Information, "silo active at {EndPoint}")]
    private partial void LogSiloActive(IPEndPoint endPoint);

    [LoggerMessage(5041, LogLevel.Warning, "the silo was declared dead; restarting it: {Reason}")]
    private partial void LogSiloDead(string reason);

    [LoggerMessage(5042, LogLevel.Warning, "the silo failed; restarting it")]
    private partial void LogSiloFailed(Exception exception);

    [LoggerMessage(5043, LogLevel.Debug, "the silo did not shut down cleanly")]
    private partial void LogSiloNotStopped(Exception exception);

    // Cut ends all its connections.
    private sealed record RunningSilo(IHost Host, CancellationTokenSource Cut);

    // Orleans would end the whole process, log and sessions included.
    private sealed class DeathNotice(Action<string> onDead) : IFatalErrorHandler
    {
        public bool IsUnexpected(Exception exception) => exception is not ThreadInterruptedException;

        public void OnFatalException(object? sender, string? context, Exception? exception) => onDead($"{sender?.GetType().Name}: {context}");
    }
}
