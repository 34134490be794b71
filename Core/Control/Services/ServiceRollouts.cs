using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Lifecycle;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Services;

/// <summary>Use cases of a service beside changes of its spec: pause and resume updates, rebalance.</summary>
public sealed class ServiceRollouts(ISwarmStore store, TimeProvider time)
{
    /// <summary>True when the request is one of these, and its spec does not matter.</summary>
    public static bool Concerns(UpdateServiceRequest request)
    {
        return request.Rollout != RolloutAction.None && request.RollbackTo == 0;
    }

    /// <summary>The specs that the service has had lately, oldest first; the last one is the present one.</summary>
    public async Task<IReadOnlyList<Revision>> ListRevisionsAsync(string id, CancellationToken cancellationToken) =>
        (await store.ViewAsync(cancellationToken)).Find<ServiceProgress>(id)?.Revisions ?? (IReadOnlyList<Revision>)[];

    /// <summary>The moves that <see cref="RolloutAction.Rebalance"/> would lead to now. Changes nothing.</summary>
    /// <exception cref="UseCaseException">The service does not exist.</exception>
    public async Task<RebalancePlan> PlanRebalanceAsync(string id, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        return ServiceRebalances.Plan(view, view.Find<Service>(id) ?? throw UseCaseException.NotFound("service", id), time.GetUtcNow());
    }

    /// <summary>Does what the request asks for.</summary>
    /// <exception cref="UseCaseException">
    /// The service does not exist, is being removed or has changed since the request's version;
    /// no update is in progress or paused;
    /// or its tasks never move.
    /// </exception>
    public async Task<Service> ChangeAsync(UpdateServiceRequest request, CancellationToken cancellationToken) =>
        (await AdmitAsync(request, cancellationToken)).Service;

    /// <summary>As <see cref="ChangeAsync"/>, with the warnings.</summary>
    /// <exception cref="UseCaseException">It is refused.</exception>
    public async Task<AdmittedService> AdmitAsync(UpdateServiceRequest request, CancellationToken cancellationToken)
    {
        if (request.ServiceVersion is null)
        {
            throw UseCaseException.Invalid("service_version is required");
        }

        return await store.AdmitAsync(await store.ViewAsync(cancellationToken), Propose, cancellationToken);

        Proposal Propose(StoreView view)
        {
            var stored = UpdateProposals.BasisOf(view, request);
            var service = new ProposedService(stored, Changed(request, stored, view)) { KeepsSpec = true };
            return new Proposal(view, ChangeIntent.Update, [service]);
        }
    }

    private Service Changed(UpdateServiceRequest request, Service service, StoreView view)
    {
        return request.Rollout switch
        {
            RolloutAction.Pause => Rollouts.Pause(service) ?? throw Refused($"rollout: no update of service {service.Id} is in progress"),
            RolloutAction.Resume => Rollouts.Resume(service) ?? throw Refused($"rollout: no update of service {service.Id} is paused"),
            RolloutAction.Promote => service.Canary is null ? throw Refused($"rollout: service {service.Id} has no canary") : CanaryGate.Promote(service, " by an operator"),
            RolloutAction.Rebalance => ServiceRebalances.Request(service, view.Cluster, Timestamp.FromDateTimeOffset(time.GetUtcNow())),
            _ => throw UseCaseException.Invalid($"rollout: {request.Rollout} is unknown"),
        };
    }

    private static UseCaseException Refused(string message) => new(UseCaseError.FailedPrecondition, message);
}
