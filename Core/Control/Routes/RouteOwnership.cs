using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Routes;

/// <summary>A host and path belong to one service.</summary>
public static class RouteOwnership
{
    /// <summary>Why the service cannot have the spec's routes; null if it can.</summary>
    public static string? ConflictOf(StoreView view, string serviceId, ServiceSpec spec)
    {
        if (ConsoleSettings.ConflictOf(view.IngressConfig?.Spec, spec) is { } reserved)
        {
            return reserved;
        }

        return spec.Routes.Select(r => OwnerOf(view, r.Name) is { } owner && owner.Id != serviceId ? InUse(r.Name, owner) : null).FirstOrDefault(e => e is not null);
    }

    /// <summary>Makes concurrent claims conflict. A route may move between the services that one transaction writes.</summary>
    /// <exception cref="UseCaseException">Another service has one of the routes.</exception>
    public static void Require(StoreTransaction transaction, StoreView view, params IReadOnlyCollection<Service> written)
    {
        var claimed = new Dictionary<string, Service>();
        foreach (var service in written.Where(s => !s.PendingDelete))
        {
            if (ConsoleSettings.ConflictOf(view.IngressConfig?.Spec, service.Spec) is { } reserved)
            {
                throw UseCaseException.Invalid(reserved).Because(ErrorReason.InUse);
            }

            foreach (var name in service.Spec.Routes.Concat(service.ActiveSpec().Routes).Select(r => r.Name).Distinct())
            {
                var owner = OwnerOf(view, name) ?? service;
                if ((written.Any(s => s.Id == owner.Id) ? claimed.GetValueOrDefault(name) : owner) is { } other)
                {
                    throw UseCaseException.Invalid(InUse(name, other)).Because(ErrorReason.InUse);
                }

                claimed.Add(name, service);
                transaction.RequireKeyFree(ObjectKind.Service, StoreKeys.Route(name), owner.Id);
            }
        }
    }

    private static Service? OwnerOf(StoreView view, string name) => view.Services.HoldingKey(StoreKeys.Route(name)).FirstOrDefault();

    private static string InUse(string name, Service owner) => $"route {name} is already in use by service {owner.Spec.Annotations.Name}";
}
