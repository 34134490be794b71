using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Reconciling;

/// <summary>
/// Wakes the reconcilers of this manager's services. A service stays dirty until its reconciler has looked at a view that contains the change,
/// and all of them are looked at every minute, so that no wake-up is lost.
/// </summary>
/// <param name="store">The replica.</param>
/// <param name="ownership">Which services are this manager's.</param>
/// <param name="reconcile">Reconciles one service or node; never called twice at once for the same.</param>
/// <param name="time">Clock.</param>
/// <param name="logger">Log.</param>
/// <param name="slots">How many are reconciled at once, without those that take long.</param>
public sealed partial class Waker(
    ISwarmStore store,
    IOwnership ownership,
    Func<ReconcileKey, CancellationToken, Task<ReconcileResult>> reconcile,
    TimeProvider time,
    ILogger<Waker> logger,
    int slots = 8)
{
    private static readonly TimeSpan CatchUpPause = TimeSpan.FromMilliseconds(5);
    private static readonly TimeSpan QuickLook = TimeSpan.FromMilliseconds(20);
    private static readonly TimeSpan MaxRest = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RescanPeriod = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan ErrorPause = TimeSpan.FromSeconds(1);

    private readonly ILogger _logger = logger;
    private readonly Dictionary<ReconcileKey, KeyState> _keys = [];
    private readonly ReconcileSlots _slots = new(slots);
    private readonly Lock _lock = new();

    /// <summary>Runs until cancelled.</summary>
    public Task RunAsync(CancellationToken cancellationToken) =>
        LoopGroup.RunAsync(cancellationToken, FollowAsync, RescanAsync);

    /// <summary>
    /// Whom the changes concern. A node's concern the services with tasks on it and those with one task per node: never a look at all tasks.
    /// </summary>
    public static IReadOnlySet<ReconcileKey> KeysOf(ChangeBatch batch)
    {
        var keys = new HashSet<ReconcileKey>();
        foreach (var change in batch.Changes)
        {
            switch (change.Kind)
            {
                case ObjectKind.Service:
                case ObjectKind.ServiceProgress when change.New is ServiceProgress { DatabaseWaits.Count: > 0 }:
                    keys.Add(ReconcileKey.Service(change.Id));
                    break;
                case ObjectKind.Task:
                    AddTask(keys, batch.View, (SwarmTask?)change.Old, (SwarmTask?)change.New);
                    break;
                case ObjectKind.VolumeOperation
                    when change.New is VolumeOperation { Phase: not VolumeOperation.Types.Phase.Copying } operation:
                    keys.UnionWith(operation.ServiceIds.Select(ReconcileKey.Service));
                    break;
                case ObjectKind.VolumeClaim when change is { Old: VolumeClaim old, New: VolumeClaim claim }:
                    if (old.NodeId != claim.NodeId && batch.View.FindByName<Service>(claim.Service) is { } owner)
                    {
                        keys.Add(ReconcileKey.Service(owner.Id));
                    }

                    break;
                case ObjectKind.Node:
                    AddNode(keys, batch.View, change.Id, (Node?)change.Old, (Node?)change.New);
                    break;
                case ObjectKind.Cluster when !Equals((change.Old as Cluster)?.Spec, (change.New as Cluster)?.Spec):
                case ObjectKind.Cluster when !Equals((change.Old as Cluster)?.Conversion, (change.New as Cluster)?.Conversion):
                case ObjectKind.SiloMember when (change.Old as SiloMember)?.Status != (change.New as SiloMember)?.Status:
                case ObjectKind.Manager when (change.Old as Manager)?.SiloAddr != (change.New as Manager)?.SiloAddr:
                    keys.UnionWith(AllKeys(batch.View));
                    break;
            }
        }

        keys.UnionWith([.. keys.SelectMany(key => WaitingFor(batch.View, key))]);
        return keys;
    }

    private static IEnumerable<ReconcileKey> WaitingFor(StoreView view, ReconcileKey key) => view.Find<Service>(key.Id)?.Spec?.Annotations is { } named
        ? view.Services.HoldingKey(StoreKeys.WaitsFor(named.Name)).Select(s => ReconcileKey.Service(s.Id))
        : [];

    private Task FollowAsync(CancellationToken cancellationToken) => store.FollowAsync(
        view => MarkAll(view, cancellationToken),
        batch =>
        {
            foreach (var key in KeysOf(batch))
            {
                Mark(batch.View, key, batch.Version, cancellationToken, isNews: true);
            }
        },
        cancellationToken);

    private async Task RescanAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(RescanPeriod, time, cancellationToken);
            MarkAll(store.Current, cancellationToken);
        }
    }

    private void MarkAll(StoreView view, CancellationToken cancellationToken)
    {
        foreach (var key in AllKeys(view))
        {
            Mark(view, key, view.Version, cancellationToken);
        }
    }

    private static IEnumerable<ReconcileKey> AllKeys(StoreView view) => view.All<Service>().Select(s => s.Id)
        .Union(view.All<ServiceProgress>().Select(p => p.Id)).Select(ReconcileKey.Service)
        .Concat(view.All<Node>().Where(HasWork).Select(n => ReconcileKey.Node(n.Id)));

    private static bool HasWork(Node node) =>
        node.Status?.State == NodeStatus.Types.State.Down
        || RetirementRunner.IsDue(node)
        || node.Replacement is not null;

    private static void AddTask(HashSet<ReconcileKey> keys, StoreView view, SwarmTask? old, SwarmTask? now)
    {
        var task = (now ?? old)!;
        if (IsForService(old, now) || IsForRollout(view, old, now))
        {
            keys.Add(ReconcileKey.Service(task.ServiceId));
        }

        // The global tasks of a draining node wait for its others.
        var hasLeft = old is { Slot: > 0, NodeId.Length: > 0 } && !old.HasEnded() && now?.HasEnded() != false;
        if (hasLeft && TaskFacts.IsDraining(view.Find<Node>(task.NodeId)))
        {
            keys.UnionWith(view.Services.PerNode.Select(s => ReconcileKey.Service(s.Id)));
        }
    }

    // A rollout skips a slot only when the scheduler has found no node for it.
    private static bool IsForRollout(StoreView view, SwarmTask? old, SwarmTask? now) =>
        old is not null
        && now?.Observed() == TaskState.Pending
        && old.Cause() != now.Cause()
        && view.Find<Service>(now.ServiceId)?.UpdateStatus?.State
            is UpdateStatus.Types.UpdateState.Updating or UpdateStatus.Types.UpdateState.RollbackStarted;

    private static void AddNode(HashSet<ReconcileKey> keys, StoreView view, string id, Node? old, Node? now)
    {
        if (old?.Retirement?.RequestedVersion != now?.Retirement?.RequestedVersion)
        {
            keys.Add(ReconcileKey.Node(id));
        }

        var isNews = IsForTasks(old, now);
        if (isNews)
        {
            keys.Add(ReconcileKey.Node(id));
            keys.UnionWith(view.Tasks.OfNode(id).Select(t => t.ServiceId).Where(service => service.Length > 0).Select(ReconcileKey.Service));
        }

        // A node's event concerns services that have nothing on it only if they want something on every node, or to be spread over all.
        if (isNews || IsForPlacement(old!, now!))
        {
            keys.UnionWith(view.Services.PerNode.Select(s => ReconcileKey.Service(s.Id)));
            keys.UnionWith(view.Services.Rebalancing.Select(s => ReconcileKey.Service(s.Id)));
        }
    }

    // Messages, exit codes and explanations change no decision; while a service waits for nodes they change by the thousand.
    private static bool IsForService(SwarmTask? old, SwarmTask? now) =>
        (now ?? old)!.ServiceId.Length > 0
        && (old is null || now is null || Stage(old) != Stage(now) || old.DesiredState != now.DesiredState
            || old.AwaitsTest != now.AwaitsTest || old.NodeId != now.NodeId
            || old.Lost != now.Lost
            || !Same(old.Lifecycle(), now.Lifecycle())
            || !Same(old.Status?.Container?.ImageVolumes, now.Status?.Container?.ImageVolumes)
            || old.Slot != now.Slot || !Same(old.SpecVersion, now.SpecVersion) || !Same(old.JobIteration, now.JobIteration)
            || !Same(old.Spec, now.Spec) || !Same(old.Endpoint, now.Endpoint) || !Same(old.Status?.PrefetchedFor, now.Status?.PrefetchedFor));

    // A task that has its addresses is still one without a node: no decision about a service tells them apart.
    private static TaskState Stage(SwarmTask task) => task.Status?.State is null or TaskState.Pending ? TaskState.New : task.Status.State;

    private static bool Same<T>(T? old, T? now)
        where T : class => ReferenceEquals(old, now) || Equals(old, now);

    private static bool IsForTasks(Node? old, Node? now) =>
        old is null || now is null || old.Status?.State != now.Status?.State || old.Spec?.Availability != now.Spec?.Availability
        || old.Spec?.ForceDrain != now.Spec?.ForceDrain || !Equals(old.FormerManager, now.FormerManager)
        || !Equals(old.Status?.Unconfirmed, now.Status?.Unconfirmed)
        || !Equals(NodeConditions.OfEngine(old), NodeConditions.OfEngine(now));

    // What constraints, platforms and plugins are compared with.
    private static bool IsForPlacement(Node old, Node now) =>
        old.Role != now.Role || old.Status?.Addr != now.Status?.Addr || !Equals(old.Spec?.Annotations, now.Spec?.Annotations)
        || old.Description?.Hostname != now.Description?.Hostname || !Equals(old.Description?.Platform, now.Description?.Platform)
        || !Equals(old.Description?.Engine, now.Description?.Engine) || !Equals(old.Description?.HostAccess, now.Description?.HostAccess)
        || old.Level() != now.Level()
        || NodeConditions.IsUnderPressure(old) != NodeConditions.IsUnderPressure(now);

    private void Mark(StoreView view, ReconcileKey key, ulong version, CancellationToken cancellationToken, bool isNews = false)
    {
        if (!ownership.IsOwner(view, key))
        {
            return;
        }

        lock (_lock)
        {
            if (!_keys.TryGetValue(key, out var state))
            {
                _keys.Add(key, state = new KeyState());
            }

            if (isNews && version <= state.SeenVersion)
            {
                // The reconciler has looked at a view with this change already: most changes are its own.
                return;
            }

            state.DirtyVersion = Math.Max(state.DirtyVersion, version);
            if (state.IsRunning)
            {
                return;
            }

            state.IsRunning = true;
        }

        _ = RunAsync(key, cancellationToken);
    }

    private async Task RunAsync(ReconcileKey key, CancellationToken cancellationToken)
    {
        // The caller is in the middle of a batch that may dirty this service again.
        await Task.Yield();
        var last = 0ul;
        while (!cancellationToken.IsCancellationRequested)
        {
            ReconcileResult result;
            await _slots.TakeAsync();
            var begin = time.GetTimestamp();
            try
            {
                result = await ReconcileAsync(key, cancellationToken);
            }
            catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
            {
                return;
            }
#pragma warning disable CA1031 // Whatever is wrong with one service, it is tried again, and the others go on.
            catch (Exception e)
#pragma warning restore CA1031
            {
                LogReconcileFailed(key, e);
                result = new ReconcileResult(0, time.GetUtcNow() + ErrorPause);
            }

            lock (_lock)
            {
                var state = _keys[key];
                if (result.Version == 0 || state.DirtyVersion <= result.Version)
                {
                    state.IsRunning = false;
                    state.SeenVersion = result.Version;
                    state.Generation++;
                    Settle(key, state, result, cancellationToken);
                    return;
                }
            }

            if (result.Version == last)
            {
                // The grain is still on another manager, whose replica is behind this one.
                await Task.WhenAny(Task.Delay(CatchUpPause, time, cancellationToken));
            }
            else if (time.GetElapsedTime(begin) is var took && took > QuickLook)
            {
                // A large service is costly to look at: what happens meanwhile is looked at together, and half a core is free for others.
                await Task.WhenAny(Task.Delay(took < MaxRest ? took : MaxRest, time, cancellationToken));
            }

            last = result.Version;
        }
    }

    // Frees the caller's slot.
    private async Task<ReconcileResult> ReconcileAsync(ReconcileKey key, CancellationToken cancellationToken)
    {
        Task<ReconcileResult> work;
        try
        {
            // A large service, or a slow disk, keeps no others waiting.
            work = reconcile(key, cancellationToken);
            await Task.WhenAny(work).WithinAsync(QuickLook, time, cancellationToken);
        }
        finally
        {
            _slots.Free();
        }

        return await work;
    }

    private void Settle(ReconcileKey key, KeyState state, ReconcileResult result, CancellationToken cancellationToken)
    {
        if (result.WakeAt is { } at)
        {
            _ = WakeLaterAsync(key, state.Generation, at, cancellationToken);
        }
        else if (store.Current.Find<Service>(key.Id) is null && store.Current.Find<ServiceProgress>(key.Id) is null)
        {
            _keys.Remove(key);
        }
    }

    private async Task WakeLaterAsync(ReconcileKey key, long generation, DateTimeOffset at, CancellationToken cancellationToken)
    {
        var wait = at - time.GetUtcNow();
        try
        {
            await time.DelayAsync(wait, cancellationToken);
        }
        catch (OperationCanceledException)
        {
            return;
        }

        lock (_lock)
        {
            if (!_keys.TryGetValue(key, out var state) || state.Generation != generation)
            {
                return;
            }
        }

        Mark(store.Current, key, store.Current.Version, cancellationToken);
    }

    [LoggerMessage(5010, LogLevel.Error, "service or node {Key} could not be reconciled")]
    private partial void LogReconcileFailed(ReconcileKey key, Exception exception);

    private sealed class KeyState
    {
        public ulong DirtyVersion { get; set; }

        /// <summary>That of the view at which its reconciler found nothing more to do.</summary>
        public ulong SeenVersion { get; set; }

        public bool IsRunning { get; set; }

        public long Generation { get; set; }
    }
}
