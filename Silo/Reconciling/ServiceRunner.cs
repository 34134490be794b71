using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Reconciling;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Silo.History;
using SwarmOrleans.Silo.Tracing;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Reconciling;

/// <summary>Reads a service from the replica, reconciles it and commits the result: the body of a <c>ServiceGrain</c>, without Orleans.</summary>
public sealed class ServiceRunner(ISwarmStore store, IIdSource ids, TimeProvider time, DecisionJournal? journal = null)
{
    private const int MaxSteps = 16;

    private readonly AwaitedStops _awaitedStops = new(time);

    /// <summary>Counts replaced tasks; null for none, as in a dry run.</summary>
    public RestartCounter? Restarts { get; init; }

    /// <summary>Brings the service's tasks to what its spec says, as far as that is possible now.</summary>
    /// <returns>The version of the last view that was looked at, and when to look again if nothing happens before.</returns>
    public async Task<ReconcileResult> ReconcileAsync(string serviceId, CancellationToken cancellationToken)
    {
        for (var step = 0; step < MaxSteps; step++)
        {
            var (view, begin) = (store.Current, time.GetUtcNow());
            var decision = ServiceReconciler.Reconcile(InputOf(view, serviceId));
            if (decision.IsEmpty)
            {
                _awaitedStops.Set(serviceId, decision.AwaitedStops);
                return new ReconcileResult(view.Version, decision.WakeAt);
            }

            using var span = ManagerSpans.Reconcile(store, view.Find<Service>(serviceId), begin);
            var result = await store.CommitAsync(Transaction(view, serviceId, decision), cancellationToken);
            if (result.IsCommitted)
            {
                // No agent knows of a stop before it is committed, so its timeout starts only now.
                _awaitedStops.Set(serviceId, decision.AwaitedStops);
                Restarts?.Add(view.Find<Service>(serviceId), decision.Restarts);
            }

            if (result.Outcome is CommitOutcome.Unknown or CommitOutcome.Unavailable)
            {
                break;
            }

            if (result.IsCommitted)
            {
                journal?.Note(serviceId, decision, view);
            }
        }

        // Others keep changing it, or nobody leads: try again in a moment.
        return new ReconcileResult(0, time.GetUtcNow() + TimeSpan.FromMilliseconds(200));
    }

    private ServiceInput InputOf(StoreView view, string serviceId) => new()
    {
        ServiceId = serviceId,
        Service = view.Find<Service>(serviceId),
        Progress = view.Find<ServiceProgress>(serviceId),
        Cluster = view.Cluster,
        Tasks = view.Tasks.OfService(serviceId),
        FindNode = view.Find<Node>,
        AllNodes = view.All<Node>,
        TasksOnNode = view.Tasks.OfNode,
        TasksOfService = view.Tasks.OfService,
        FindNetwork = view.Find<Network>,
        FindService = view.Find<Service>,
        VolumeRows = volume => [.. view.LocalVolumes.ClaimsOf(volume), .. view.LocalVolumes.CopiesOf(volume)],
        AllVolumes = view.All<Volume>,
        FindPortHolder = PublishedPorts.HolderIn(view, serviceId),
        HasListener = new NodeListeners(view).Contains,
        FindRouteConflict = spec => RouteOwnership.ConflictOf(view, serviceId, spec),
        FindDependency = name => view.FindByName<Service>(name) is { } dependency ? InputOf(view, dependency.Id) : null,
        FindRelease = () => view.RunningReleaseOf(serviceId),
        UsesLockedVolume = VolumeLocks.LockTest(view),
        IsBeingBackedUp = task => VolumeLocks.IsBeingBackedUp(view, task),
        HasLostItsClaim = task => LocalVolumeQueries.IsClaimedElsewhere(view, task),
        AwaitedFor = taskId => _awaitedStops.For(serviceId, taskId),
        Now = time.GetUtcNow(),
        Ids = ids,
    };

    // The progress row is checked and written by every transaction: a second activation's one conflicts.
    private static StoreTransaction Transaction(StoreView view, string serviceId, ServiceDecision decision)
    {
        var transaction = new StoreTransaction().WaitForOthers();
        var stored = view.Find<ServiceProgress>(serviceId);
        if (decision.Progress is { } progress)
        {
            _ = stored is null ? transaction.Create(progress) : transaction.Update(progress);
        }
        else if (stored is not null)
        {
            transaction.Remove(stored);
        }

        if (view.Find<Service>(serviceId) is { } service)
        {
            if (decision.Service is { } next && !Equals(next.Endpoint, service.Endpoint))
            {
                PublishedPorts.Require(transaction, next);
            }

            if (decision.Service is { } rolledBack && !rolledBack.Spec.Routes.Equals(service.Spec.Routes))
            {
                RouteOwnership.Require(transaction, view, rolledBack);
            }

            _ = decision switch
            {
                { RemovesService: true } => transaction.Remove(service),
                { Service: { } changed } => transaction.Update(changed),
                _ => transaction.RequireUnchanged(service),
            };
        }
        else
        {
            transaction.RequireAbsent<Service>(serviceId);
        }

        foreach (var node in decision.LostNodes.Concat(decision.TargetNodes))
        {
            transaction.RequireUnchanged(node);
        }

        foreach (var task in decision.Create)
        {
            transaction.Create(task);
        }

        foreach (var task in decision.Update)
        {
            transaction.Update(task);
        }

        foreach (var task in decision.Remove)
        {
            transaction.Remove(task);
        }

        return transaction;
    }
}
