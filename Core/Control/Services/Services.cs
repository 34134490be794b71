using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Specs;
using SwarmOrleans.Orchestration.Networks;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Services;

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
    public async Task<Service> CreateAsync(ServiceSpec? spec, CancellationToken cancellationToken) =>
        (await AdmitAsync(new CreateServiceRequest { Spec = spec }, cancellationToken)).Service;

    /// <summary>As <see cref="CreateAsync"/>, with the warnings.</summary>
    /// <exception cref="UseCaseException">It is refused.</exception>
    public async Task<AdmittedService> AdmitAsync(CreateServiceRequest request, CancellationToken cancellationToken)
    {
        var first = store.Current;
        var spec = ServiceSettings.Resolve(first, request.Spec, stored: null, keepSettings: false);
        var service = ServiceChange.Create(ids.NewId(), spec, Now());

        // A service that concerns no other object saves the read from the leader.
        var concernsOthers = ServiceReferences.Any(spec)
            || first.Services.HoldingKey(StoreKeys.WaitsFor(spec.Annotations.Name)).Count > 0
            || first.FindByName<Service>(spec.Annotations.Name) is not null;
        if (concernsOthers)
        {
            first = await store.ViewAsync(cancellationToken);
        }

        return await store.AdmitAsync(first, Propose, cancellationToken);

        Proposal Propose(StoreView view)
        {
            if (view.FindByName<Service>(spec.Annotations.Name) is { } holder)
            {
                throw NameInUse(spec, holder);
            }

            return Complete(new Proposal(view, ChangeIntent.Deploy, [new(Stored: null, service.Clone())]));
        }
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
    public async Task<Service> UpdateAsync(UpdateServiceRequest request, CancellationToken cancellationToken) =>
        (await AdmitAsync(request, cancellationToken)).Service;

    /// <summary>Replaces the spec, or goes back to an earlier one, and returns the warnings too.</summary>
    /// <exception cref="UseCaseException">It is refused.</exception>
    public async Task<AdmittedService> AdmitAsync(UpdateServiceRequest request, CancellationToken cancellationToken)
    {
        if (request.ServiceId.Length == 0 || request.ServiceVersion is null)
        {
            throw UseCaseException.Invalid("service_id and service_version are required");
        }

        var first = await store.ViewAsync(cancellationToken);
        return await store.AdmitAsync(
            first, view => Complete(UpdateProposals.Of(view, request, Now())), cancellationToken);
    }

    /// <summary>
    /// Marks a service for removal. Its reconciler stops its tasks; its name, ports and networks are free when they have stopped (DEA-1; unlike API-24),
    /// its secrets and configs at once.
    /// </summary>
    /// <exception cref="UseCaseException">It does not exist.</exception>
    /// <returns>Warnings about the data that stays.</returns>
    public async Task<IReadOnlyList<string>> RemoveAsync(string id, CancellationToken cancellationToken)
    {
        while (true)
        {
            var view = await store.ViewAsync(cancellationToken);
            if (Find(view, id) is not { PendingDelete: false } service)
            {
                return [];
            }

            var proposal = new Proposal(view, ChangeIntent.Remove, [ProposedService.Removal(service)]);
            var admitted = ServiceAdmission.Admit(proposal);
            var result = await store.CommitAsync(admitted.Transaction, cancellationToken);
            if (result.ConflictOrThrow() is not { } conflict)
            {
                return admitted.Warnings;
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
        return [.. serviceIds.Select(id => ServiceStatuses.Of(view, id))];
    }

    private Proposal Complete(Proposal proposal) =>
        proposal with { Cursor = _cursor, RequireSupported = requireSupported };

    private static UseCaseException NameInUse(ServiceSpec spec, Service holder) => new UseCaseException(
        UseCaseError.AlreadyExists, $"name conflicts with an existing object: service {spec.Annotations.Name} already exists as {holder.Id}").Because(ErrorReason.ServiceNameInUse, spec.Annotations.Name);

    private Timestamp Now() => Timestamp.FromDateTimeOffset(time.GetUtcNow());

    private static Service Find(StoreView view, string id) =>
        id.Length == 0 ? throw UseCaseException.Invalid("service_id is required") : view.Find<Service>(id) ?? throw UseCaseException.NotFound("service", id);
}
