using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Takeover;

/// <summary>The transaction for each step of a conversion. It is atomic, so that no task is placed while only some machines have changed. Pure.</summary>
internal static class Conversions
{
    /// <param name="view">The cluster state.</param>
    /// <param name="cluster">The stored cluster object.</param>
    /// <param name="next">The conversion to store; empty lists end it.</param>
    /// <exception cref="UseCaseException">An engine has no agent on its machine, or a service would move back.</exception>
    public static StoreTransaction Step(StoreView view, Cluster cluster, Conversion next)
    {
        var (isFirst, isLast) = (cluster.Conversion is null, next.WaitingServiceIds.Count + next.StoppedServiceIds.Count == 0);
        if (!isFirst && next.WaitingServiceIds.Except(cluster.Conversion!.WaitingServiceIds).FirstOrDefault() is { } moved)
        {
            throw UseCaseException.Precondition($"conversion.waiting_service_ids: service {moved} has already left the engines");
        }

        var transaction = new StoreTransaction().Update(new Cluster(cluster) { Conversion = isLast ? null : next });
        var waiting = next.WaitingServiceIds.Select(id => view.Find<Service>(id)?.Spec.Annotations.Name).ToHashSet();
        var agents = view.All<Node>().Where(n => n.EngineNodeId() is not null).ToLookup(n => n.EngineNodeId());
        foreach (var engine in view.All<Node>().Where(n => n.IsEngine()))
        {
            var agent = agents[engine.Id].ToList() is [var only] ? only
                : throw UseCaseException.Precondition($"engine {engine.Description.Hostname} needs exactly one swarmd node on its machine");
            if (isFirst)
            {
                transaction.Update(InPlaceOf(engine, agent));
            }

            if (isLast)
            {
                transaction.Update(new Node(engine) { Spec = new NodeSpec(engine.Spec) { Availability = NodeSpec.Types.Availability.Drain } });
            }

            foreach (var claim in view.LocalVolumes.ClaimsOn(engine.Id).Where(c => !waiting.Contains(c.Service)))
            {
                transaction.Update(claim.SwitchedTo(agent.Id));
            }
        }

        return transaction;
    }

    private static Node InPlaceOf(Node engine, Node agent)
    {
        var next = agent.Clone();
        if (agent.IsDrained())
        {
            (next.Spec.Availability, next.Spec.ForceDrain) = (engine.Spec.Availability, engine.Spec.ForceDrain);
        }

        (next.Spec.Annotations ??= new Annotations()).Labels.MergeFrom(engine.Spec.Annotations?.Labels ?? []);
        return next;
    }
}
