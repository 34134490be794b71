using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Scheduling;

/// <summary>The writes of a placement and their conditions (SCH-24, SCH-25): the task's addresses are written together with its node.</summary>
internal static class PlacementTransaction
{
    /// <summary>Null when a chosen volume may not be used any more.</summary>
    public static StoreTransaction? Of(PlacementDecision decision, StoreView view, long term, Timestamp now)
    {
        var transaction = new StoreTransaction().UnderTerm(term).WaitForOthers();
        if (decision.Node is { } node)
        {
            transaction.RequireUnchanged(node);
            foreach (var id in decision.Volumes.Select(v => v.Id).Distinct())
            {
                if (view.Find<Volume>(id) is not { Spec.Availability: VolumeSpec.Types.VolumeAvailability.Active, PendingDelete: false } volume
                    || volume.BlockingStatus(node.Id) is not null)
                {
                    return null;
                }

                Publish(transaction, volume, node, decision.Task.Id);
            }
        }

        var decided = decision.Decided(now);
        AllocationTransaction.RequireFree(transaction, ObjectKind.Task, decided.Id, HeldAddresses.Of(decided));
        return ClaimWrites.AddPlacement(transaction, decision, view) ? transaction.Update(decided) : null;
    }

    private static void Publish(StoreTransaction transaction, Volume volume, Node node, string taskId)
    {
        if (volume.StatusOn(node.Id) is not null)
        {
            transaction.RequireUnchanged(volume);
            return;
        }

        var published = volume.Clone();
        published.PublishStatus.Add(new VolumePublishStatus
        {
            NodeId = node.Id,
            State = VolumePublishStatus.Types.State.PendingPublish,
            CsiNodeId = volume.PluginOn(node)!.NodeId,
            PublicationId = taskId,
        });
        transaction.Update(published);
    }
}
