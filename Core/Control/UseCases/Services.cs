using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Validation;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control;

/// <summary>Use cases of services.</summary>
/// <param name="store">The replica.</param>
/// <param name="ids">Ids for new services.</param>
/// <param name="time">Clock.</param>
/// <param name="requireSupported">Refuses specs that ask for more than the swarm's agents can do, as <see cref="SupportedFeatures.Require"/>; null when they can do everything.</param>
public sealed class Services(ISwarmStore store, IIdSource ids, TimeProvider time, Action<StoreView, ServiceSpec?, ServiceSpec>? requireSupported = null)
{
    private readonly PortCursor _cursor = new();

    /// <summary>The local replica, for warnings that compare a change with the state before it.</summary>
    public StoreView Current => store.Current;

    /// <summary>Stores a new service (API-18), its ports allocated.</summary>
    /// <exception cref="UseCaseException">The spec is invalid, needs what is not there, or the name is taken.</exception>
    public async Task<Service> CreateAsync(ServiceSpec? spec, CancellationToken cancellationToken)
    {
        spec = ServiceSettings.Resolve(store.Current, spec, stored: null, keepSettings: false);
        var service = ServiceChange.Create(ids.NewId(), spec, Now());
        if (!ServiceReferences.Any(spec) && store.Current.Services.HoldingKey(StoreKeys.WaitsFor(spec.Annotations.Name)).Count == 0)
        {
            requireSupported?.Invoke(store.Current, null, spec);
            SplitVolumes.Require(store.Current, service);
            service.Endpoint = ServicePorts.EndpointWith(null, spec.Endpoint, []);
            if (await store.TryAsync(new StoreTransaction().Create(service), cancellationToken) is { } conflict)
            {
                var refusal = Commits.Refusal(conflict);
                throw conflict.Reason == ConflictReason.NameInUse ? refusal.Because(ErrorReason.ServiceNameInUse, spec.Annotations.Name) : refusal;
            }

            return store.Current.Find<Service>(service.Id) ?? service;
        }

        var cursor = _cursor;
        await store.DecideAsync(
            await store.ViewAsync(cancellationToken),
            view =>
            {
                if (view.FindByName<Service>(spec.Annotations.Name) is { } holder)
                {
                    throw NameInUse(spec, holder);
                }

                requireSupported?.Invoke(view, null, spec);
                SplitVolumes.Require(view, service);
                var next = service.Clone();
                var transaction = new StoreTransaction();
                ServiceDependencies.Link(transaction, view, next);
                FixedAddresses.Require(view, next);
                RouteOwnership.Require(transaction, view, next);
                PublishedPorts.Take(transaction, view, next, cursor);
                cursor = PublishedPorts.OtherCursor(view, next);
                return ServiceReferences.Require(transaction.Create(next), view, spec);
            },
            cancellationToken);
        return store.Current.Find<Service>(service.Id) ?? service;
    }

    /// <summary>One service.</summary>
    /// <param name="id">Its id.</param>
    /// <param name="fillDefaults">True to show what fields mean that are not given (API-23).</param>
    /// <param name="cancellationToken">Cancels the operation.</param>
    /// <exception cref="UseCaseException">It does not exist.</exception>
    public async Task<Service> GetAsync(string id, bool fillDefaults, CancellationToken cancellationToken)
    {
        var service = Find(await store.ViewAsync(cancellationToken), id);
        return fillDefaults ? ServiceDefaults.Fill(service) : service;
    }

    /// <summary>The services that match.</summary>
    public async Task<IReadOnlyList<Service>> ListAsync(ListServicesRequest.Types.Filters? filters, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        var filter = new ListFilter();
        if (filters is not null)
        {
            filter.Names(filters.Names).NamePrefixes(filters.NamePrefixes).IdPrefixes(filters.IdPrefixes)
                .Labels(filters.Labels, s => ((Service)s).Spec.Annotations?.Labels)
                .Any(filters.Runtimes, (s, runtime) => Runtimes.Of(((Service)s).Spec.Task) == runtime);
        }

        return [.. Candidates.WithAll<Service>(view, filters?.Names, filters?.IdPrefixes).Where(filter.Matches)];
    }

    /// <summary>Replaces the spec, or goes back to the previous one (API-19 to API-22).</summary>
    /// <exception cref="UseCaseException">The spec is invalid, or the service has changed since <paramref name="version"/>.</exception>
    public Task<Service> UpdateAsync(
        string id, ObjectVersion? version, ServiceSpec? spec, UpdateServiceRequest.Types.Rollback rollback, CancellationToken cancellationToken) =>
        UpdateAsync(new UpdateServiceRequest { ServiceId = id, ServiceVersion = version, Spec = spec, Rollback = rollback }, cancellationToken);

    /// <summary>Replaces the spec or rolls it back, with all options of the request.</summary>
    /// <exception cref="UseCaseException">The spec is invalid, or the service has changed since the request's version.</exception>
    public async Task<Service> UpdateAsync(UpdateServiceRequest request, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(request);
        if (request.ServiceId.Length == 0 || request.ServiceVersion is null)
        {
            throw UseCaseException.Invalid("service_id and service_version are required");
        }

        var cursor = _cursor;
        var next = new Service();
        var written = await store.DecideAsync(
            await store.ViewAsync(cancellationToken),
            view =>
            {
                next = Updated(view, request);
                var transaction = new StoreTransaction();
                ServiceDependencies.Link(transaction, view, next);
                FixedAddresses.Require(view, next);
                RouteOwnership.Require(transaction, view, next);
                PublishedPorts.Take(transaction, view, next, cursor);
                cursor = PublishedPorts.OtherCursor(view, next);
                return ServiceReferences.Require(transaction.Update(next), view, next.Spec);
            },
            cancellationToken);
        return store.Written(next, written);
    }

    /// <summary>
    /// Marks a service for removal. Its reconciler stops its tasks; its name, ports and networks are free when they have stopped (DEA-1; unlike API-24),
    /// its secrets and configs at once.
    /// </summary>
    /// <exception cref="UseCaseException">It does not exist.</exception>
    public async Task RemoveAsync(string id, CancellationToken cancellationToken)
    {
        while (Find(await store.ViewAsync(cancellationToken), id) is { PendingDelete: false } service)
        {
            var result = await store.CommitAsync(new StoreTransaction().Update(ServiceChange.MarkForRemoval(service)), cancellationToken);
            if (result.ConflictOrThrow() is not { } conflict)
            {
                return;
            }

            if (conflict.Reason != ConflictReason.OutOfSequence)
            {
                throw Commits.Refusal(conflict);
            }
        }
    }

    /// <summary>Running, desired and completed tasks of services (API-25); zeros for an id that is not known.</summary>
    public async Task<IReadOnlyList<ListServiceStatusesResponse.Types.ServiceStatus>> ListStatusesAsync(
        IEnumerable<string> serviceIds, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        return [.. serviceIds.Select(id => ServiceStatuses.Of(id, view.Find<Service>(id), view.Tasks.OfService(id)))];
    }

    private Service Updated(StoreView view, UpdateServiceRequest request)
    {
        var id = request.ServiceId;
        var old = view.Find<Service>(id)?.Spec;
        var spec = ServiceSettings.Resolve(view, request.KeepSettings ? DockerApiUpdates.Restore(request.Spec, old) : request.Spec, old, request.KeepSettings);
        var stored = Find(view, id);
        if (stored.PendingDelete)
        {
            throw UseCaseException.Precondition($"service {id} is being removed: its tasks are stopping");
        }

        ServiceChange.Check(stored.Spec, spec);
        if (stored.Meta.Version.Index != request.ServiceVersion.Index)
        {
            throw UseCaseException.Precondition($"update out of sequence: service {id} has been changed since it was read").Because(ErrorReason.VersionConflict);
        }

        SafeDefaults.Carry(spec, stored.Spec);
        var next = ServiceChange.Apply(stored, spec, request.Rollback == UpdateServiceRequest.Types.Rollback.Previous, Now());
        next.Rollout = ServiceChange.RolloutOf(stored, next, request);
        ManagerCapabilities.Require(view, stored.Spec, next.Spec);
        requireSupported?.Invoke(view, stored.Spec, next.Spec);
        SplitVolumes.Require(view, next);
        return next;
    }

    internal static bool IsJob(ServiceSpec spec) => spec.ModeCase is ServiceSpec.ModeOneofCase.ReplicatedJob or ServiceSpec.ModeOneofCase.GlobalJob;

    private static UseCaseException NameInUse(ServiceSpec spec, Service holder) => new UseCaseException(
        UseCaseError.AlreadyExists, $"name conflicts with an existing object: service {spec.Annotations.Name} already exists as {holder.Id}").Because(ErrorReason.ServiceNameInUse, spec.Annotations.Name);

    private Timestamp Now() => Timestamp.FromDateTimeOffset(time.GetUtcNow());

    private static Service Find(StoreView view, string id) =>
        id.Length == 0 ? throw UseCaseException.Invalid("service_id is required") : view.Find<Service>(id) ?? throw UseCaseException.NotFound("service", id);
}
