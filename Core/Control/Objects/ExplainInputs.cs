using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Placing;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Objects;

/// <summary>Gives explanations and predictions their input from a view. Pure.</summary>
public static class ExplainInputs
{
    /// <summary>The view as explanations look at it.</summary>
    public static ExplainInput Of(StoreView view, DateTimeOffset now)
    {
        return new ExplainInput
        {
            AllNodes = view.All<Node>,
            FindNode = view.Find<Node>,
            TasksOnNode = id => view.Tasks.OfNode(id),
            TasksOfService = id => view.Tasks.OfService(id),
            TasksOnNetwork = id => view.Tasks.ReferencingNetwork(id),
            FindService = view.Find<Service>,
            FindProgress = view.Find<ServiceProgress>,
            AllVolumes = view.All<Volume>,
            FindNetwork = view.Find<Network>,
            Cluster = view.Cluster,
            Now = now,
        };
    }
}
