using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Orchestration.Networks;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Store;
using PublishMode = SwarmOrleans.Contracts.PortConfig.Types.PublishMode;

namespace SwarmOrleans.Control.Networks;

/// <summary>
/// Allocates published ports in the transaction that stores the spec, so that concurrent claims conflict on apply (API-15; SwarmKit checks before it
/// writes).
/// </summary>
public static class PublishedPorts
{
    /// <summary>
    /// Makes the service's endpoint what its spec asks for. A port is then held by the service until its spec is changed or its object goes, which is when
    /// its tasks have stopped.
    /// </summary>
    /// <param name="transaction">Gets the conditions.</param>
    /// <param name="view">The state that is decided on.</param>
    /// <param name="service">The service with its new spec, its endpoint still the old one.</param>
    /// <param name="cursor">Where the search for a free port begins.</param>
    /// <exception cref="UseCaseException">A port is in use, or none is free.</exception>
    public static void Take(StoreTransaction transaction, StoreView view, Service service, PortCursor cursor)
    {
        var active = service.Endpoint;
        Allocate(transaction, view, service, cursor);
        if (service is { DependencyWait: not null, PreviousSpec: not null })
        {
            // The spec reserves its ports, but the running tasks keep theirs until the update starts.
            service.Endpoint = active;
        }
    }

    private static void Allocate(StoreTransaction transaction, StoreView view, Service service, PortCursor cursor)
    {
        var (spec, endpoint) = (service.Spec.Endpoint, service.Endpoint);
        if (ServicePorts.IsAllocated(spec, endpoint) && !ServicePorts.HostPortsDiffer(spec, endpoint))
        {
            // The service holds them already, and the transaction that writes it conflicts if that has changed.
            service.Endpoint = ServicePorts.EndpointWith(endpoint, spec, endpoint?.Ports ?? []);
            return;
        }

        var allocator = new PortAllocator(PortRange.DynamicOf(view.Cluster), cursor, HolderIn(view, service.Id))
        {
            HasListener = new NodeListeners(view).Contains,
        };
        var allocation = allocator.Allocate(spec, endpoint);
        if (allocation.Refusal is { } refusal)
        {
            throw UseCaseException.Invalid(refusal).Because(ErrorReason.InUse);
        }

        service.Endpoint = ServicePorts.EndpointWith(endpoint, spec, allocation.Ports);
        Require(transaction, service);
    }

    /// <summary>Who, other than the service, has which port in the view.</summary>
    public static PortHolder HolderIn(StoreView view, string serviceId) => (mode, protocol, number) =>
        view.Services.HoldingKey(StoreKeys.PublishedPort(mode, protocol, number)).FirstOrDefault(s => s.Id != serviceId);

    /// <summary>Where to search after a conflict.</summary>
    public static PortCursor OtherCursor(StoreView view, Service service)
    {
        return PortCursor.SpreadBy(service.Id, PortRange.DynamicOf(view.Cluster));
    }

    /// <summary>Adds preconditions that no other service holds the endpoint's ports.</summary>
    public static void Require(StoreTransaction transaction, Service service)
    {
        foreach (var port in (service.Endpoint?.Ports ?? []).Where(p => p.PublishedPort != 0))
        {
            transaction.RequireKeyFree(ObjectKind.Service, StoreKeys.PublishedPort(PublishMode.Ingress, port.Protocol, port.PublishedPort), service.Id);
            if (port.PublishMode == PublishMode.Ingress)
            {
                transaction.RequireKeyFree(ObjectKind.Service, StoreKeys.PublishedPort(PublishMode.Host, port.Protocol, port.PublishedPort), service.Id);
            }
        }
    }
}
