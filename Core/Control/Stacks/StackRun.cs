using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Lifecycle;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Orchestration.Networks;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Stacks;

/// <summary>Runs one deployment, replanning after each write: first new networks, secrets and configs, then all services in one transaction.</summary>
/// <param name="store">The replica, or a trial.</param>
/// <param name="request">What the stack is to be.</param>
/// <param name="ids">Ids for new objects.</param>
/// <param name="time">Clock.</param>
/// <param name="requireSupported">Refuses specs that ask for more than the swarm's agents can do.</param>
internal sealed class StackRun(ISwarmStore store, DeployStackRequest request, StackIds ids, TimeProvider time, Action<StoreView, ServiceSpec?, ServiceSpec>? requireSupported)
{
    // Far below what a transaction may have; a secret or config is never divided.
    private const int BatchSize = 512 << 10;
    private const int Attempts = 10;

    private readonly PortCursor _cursor = new();
    private readonly Dictionary<string, StackChange> _changes = new(StringComparer.Ordinal);
    private readonly List<IStoreObject> _written = [];

    /// <summary>Plans in the place of the request, for a rollback.</summary>
    public Func<StoreView, StackPlan>? Planner { get; init; }

    /// <summary>The release that a rollback restores.</summary>
    public Release? RollbackTarget { get; init; }

    /// <summary>What the project has answered before the deployment.</summary>
    public ProjectBaseline Baseline { get; init; } = ProjectBaseline.None;

    /// <summary>After the deployment, the release to wait for; null if there is none.</summary>
    public Release? Release { get; private set; }

    /// <summary>After the deployment, the names of the services that the managers start.</summary>
    public IReadOnlyList<string> Started { get; private set; } = [];

    /// <summary>After the deployment, the warnings of its admission.</summary>
    public IReadOnlyList<string> Warnings { get; private set; } = [];

    /// <summary>Deploys.</summary>
    /// <returns>What has changed, and what has stayed.</returns>
    /// <exception cref="UseCaseException">It is refused, or nothing can be written. <see cref="UndoAsync"/> removes what was written before.</exception>
    public async Task<IReadOnlyList<StackChange>> DeployAsync(StoreView view, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; view = store.Current)
        {
            var plan = Planner?.Invoke(view) ?? new StackPlanner(ids, request) { Now = time.GetUtcNow() }.Plan(view);
            foreach (var change in plan.Changes.Where(c => c.Action != StackChange.Types.Action.Keep))
            {
                _changes.TryAdd(change.Id, change);
            }

            var conflict = plan.NewObjects.Count > 0 ? await CreateAsync(plan.NewObjects, cancellationToken) : await store.TryAsync(ServicesOf(view, plan), cancellationToken);
            if (conflict is null && plan.NewObjects.Count == 0)
            {
                return [.. plan.Changes.Select(c => _changes.GetValueOrDefault(c.Id, c))];
            }

            if (conflict is not null && conflict.UsesAnAttempt() && attempt++ == Attempts)
            {
                throw Commits.Refusal(conflict);
            }
        }
    }

    /// <summary>Removes the new objects unless they are in use, as they are if a commit with unknown outcome succeeded.</summary>
    public async Task UndoAsync(CancellationToken cancellationToken)
    {
        foreach (var item in _written)
        {
            var transaction = new StoreTransaction().RequireUnreferenced(item.Kind, item.Id);
            await store.TryAsync(item switch
            {
                Network => transaction.Remove<Network>(item.Id),
                Secret => transaction.Remove<Secret>(item.Id),
                _ => transaction.Remove<Config>(item.Id),
            }, cancellationToken);
        }
    }

    private async Task<StoreConflict?> CreateAsync(IEnumerable<IStoreObject> items, CancellationToken cancellationToken)
    {
        foreach (var batch in Batches(items))
        {
            // Before it is known whether they were written: they go again in any case.
            _written.AddRange(batch);
            if (await store.TryAsync(batch.Aggregate(new StoreTransaction(), (t, item) => t.Create(item)), cancellationToken) is { } conflict)
            {
                return conflict;
            }
        }

        return null;
    }

    private StoreTransaction ServicesOf(StoreView view, StackPlan plan)
    {
        var now = Timestamp.FromDateTimeOffset(time.GetUtcNow());
        var written = plan.Services.Select(service => Write(service, plan.RollbackTo, now)).ToList();
        var rollouts = new ReleaseRollouts(view, request, Baseline, written);
        foreach (var service in written)
        {
            service.Rollout = rollouts.Of(service);
            service.HasSafeDefaults |= view.Find<Service>(service.Id) is null;
        }

        ReleaseWrites.RequireValid(request.Note);
        ServiceCommandWrites.RequireValid(request.StopTimeout);
        foreach (var service in written.Where(service => service.PreviousSpec is not null))
        {
            service.StopTimeout = request.StopTimeout;
        }

        var transaction = Admit(view, plan, written);
        foreach (var item in plan.Relabelled)
        {
            transaction.Update(item);
        }

        if (request.StartsServices || (plan.RollbackTo == 0 && DeploymentStarts.EndsRestore(view, request)))
        {
            Started = new DeploymentStarts(view, request, now.ToDateTimeOffset()).Add(transaction);
        }

        if (plan.RollbackTo == 0 && request.OneOffService is null)
        {
            PausedUpdates.Resume(transaction, view, request);
        }

        var id = ids.Of(ObjectKind.Release, request.Name);
        Release = new ReleaseWrites(view, request, plan, now).Add(transaction, id, written, _changes.Count > 0);
        if (Release?.Id == id)
        {
            VerdictWrites.Add(transaction, view, Release, Baseline);
        }

        return transaction;
    }

    private StoreTransaction Admit(StoreView view, StackPlan plan, List<Service> written)
    {
        var intent = request switch
        {
            _ when plan.RollbackTo > 0 => ChangeIntent.Rollback,
            { OneOffService: not null } => ChangeIntent.Run,
            { Intent: ChangeIntent.Scale } => ChangeIntent.Scale,
            _ => ChangeIntent.Deploy,
        };
        var services = plan.Services.Zip(written, (planned, next) => new ProposedService(planned.Stored, next));
        var proposal = new Proposal(view, intent, [.. services, .. plan.Removed.Select(ProposedService.Removal)])
        {
            Deployment = request,
            RollbackTo = RollbackTarget,
            Cursor = _cursor,
            RequireSupported = requireSupported,
        };
        var admitted = ServiceAdmission.Admit(proposal);
        Warnings = admitted.Warnings;

        // The plan shows the pins as they are stored.
        foreach (var service in written)
        {
            if (_changes.GetValueOrDefault(service.Id) is { NewSpec: { } shown } change
                && !Equals(shown.Task.Placement, service.Spec.Task.Placement))
            {
                change.NewSpec = SpecFacts.WithoutRegistryAuth(service.Spec);
            }
        }

        return admitted.Transaction;
    }

    private static Service Write(PlannedService planned, ulong rollbackTo, Timestamp now)
    {
        if (planned.WithoutRun is { } skipped)
        {
            return skipped;
        }

        if (planned.Stored is { } stored)
        {
            return rollbackTo > 0
                ? ServiceChange.Restore(stored, planned.Spec, rollbackTo, now)
                : ServiceChange.Apply(stored, planned.Spec, isRollback: false, now);
        }

        var created = ServiceChange.Create(planned.Id, planned.Spec, now);
        if (rollbackTo > 0)
        {
            // It would wait for a migration that the rollback does not run.
            created.DependencyWait = null;
        }

        return created;
    }

    private static IEnumerable<IReadOnlyList<IStoreObject>> Batches(IEnumerable<IStoreObject> items)
    {
        var (batch, size) = (new List<IStoreObject>(), 0);
        foreach (var item in items)
        {
            var length = ((IMessage)item).CalculateSize();
            if (batch.Count > 0 && size + length > BatchSize)
            {
                yield return batch;
                (batch, size) = ([], 0);
            }

            batch.Add(item);
            size += length;
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }
}
