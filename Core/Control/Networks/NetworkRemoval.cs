using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Networks;

/// <summary>Decides when a network can be removed (API-28, DEA-1).</summary>
public static class NetworkRemoval
{
    /// <summary>True when no service, not even one that is being removed, and no task that lives uses the network.</summary>
    public static bool IsUnused(StoreView view, Network network)
    {
        return view.Services.ReferencingNetwork(network.Id).Count == 0 && !TasksUsing(view, network.Id).Any()
            && (!network.Spec.Ingress || view.Services.HoldingKey(StoreKeys.UseOfIngress).Count == 0);
    }

    /// <summary>Removes the network, unless something uses it when the transaction is applied.</summary>
    public static StoreTransaction Remove(Network network)
    {
        var transaction = new StoreTransaction().RequireUnreferenced(ObjectKind.Network, network.Id).Remove<Network>(network.Id);
        return network.Spec.Ingress ? transaction.RequireKeyFree(ObjectKind.Service, StoreKeys.UseOfIngress) : transaction;
    }

    // The index lacks the tasks of jobs. It decides transactions, so it must stay the same in every release.
    internal static IEnumerable<SwarmTask> TasksUsing(StoreView view, string networkId)
    {
        var ofJobs = view.Tasks.ReferencingNetwork(networkId)
            .Where(task => task.DesiredState == TaskState.Complete && !task.HasEnded());
        return view.Tasks.UsingNetwork(networkId).Concat(ofJobs);
    }
}
