using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control;

/// <summary>Refuses a feature until every manager supports it, because any manager may reconcile a service or authorize a request.</summary>
public static class ManagerCapabilities
{
    /// <summary>Whether every manager has the capability.</summary>
    public static bool AllSupport(StoreView view, NodeCapability capability) => ErrorOf(view, capability) is null;

    /// <summary>Requires the capability of every manager.</summary>
    /// <exception cref="UseCaseException">A manager lacks it.</exception>
    public static void Require(StoreView view, NodeCapability capability)
    {
        if (ErrorOf(view, capability) is { } error)
        {
            throw UseCaseException.Precondition(error);
        }
    }

    /// <summary>Requires the capabilities that a service starts to use.</summary>
    internal static void Require(StoreView view, ServiceSpec? stored, ServiceSpec next)
    {
        foreach (var capability in NodeCapabilities.AddedBy(stored, next))
        {
            Require(view, capability);
        }
    }

    /// <summary>Refuses to promote a node that would ignore a setting of an existing service.</summary>
    internal static void RequirePromotable(StoreView view, Node node)
    {
        foreach (var capability in NodeCapabilities.All.Where(c => node.Description is not null && !c.IsSupportedBy(node)))
        {
            if (view.All<Service>().FirstOrDefault(s => capability.IsUsedBy(s.Spec)) is { } service)
            {
                throw UseCaseException.Precondition(
                    $"cannot promote node {node.Description.Hostname}: it does not support {capability.Feature}, which service {service.Spec.Annotations.Name} uses; upgrade its swarmd first");
            }
        }
    }

    private static string? ErrorOf(StoreView view, NodeCapability capability)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(capability);
        return capability.UnsupportedError(view.Nodes.WithRole(NodeRole.Manager));
    }
}
