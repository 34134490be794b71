using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;
using Availability = SwarmOrleans.Contracts.NodeSpec.Types.Availability;

namespace SwarmOrleans.Web.Acts;

/// <summary>What operators do with nodes.</summary>
internal sealed class NodeActs(SwarmClients swarm, ISwarmStore store)
{
    private const int Attempts = 10;

    /// <summary>The act with that word; null when there is none or no such node.</summary>
    public Act? Find(string id, string word)
    {
        if (store.Current.Find<Node>(id) is not { } node)
        {
            return null;
        }

        return word switch
        {
            "drain" => new Act
            {
                What = $"drain {node.DisplayName()}",
                Note = "Its tasks move elsewhere as the update settings of their services say, and it gets no more.",
                Next = $"/nodes/{id}",
                PlanAsync = async cancellationToken => (await swarm.Explainer.PlanDrainAsync(new PlanDrainRequest { NodeId = id }, cancellationToken: cancellationToken)).Plans,
                DoAsync = cancellationToken => SetAsync(id, Availability.Drain, cancellationToken),
            },
            "activate" => new Act
            {
                What = $"activate {node.DisplayName()}",
                Note = "It takes tasks again: those that wait, and those of services with one task a node. Tasks that run elsewhere stay there.",
                Next = $"/nodes/{id}",
                DoAsync = cancellationToken => SetAsync(id, Availability.Active, cancellationToken),
            },
            _ => null,
        };
    }

    // A node is written whenever something becomes known of it.
    private async Task SetAsync(string id, Availability availability, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var node = (await swarm.Control.GetNodeAsync(new GetNodeRequest { NodeId = id }, cancellationToken: cancellationToken)).Node;
            (node.Spec.Availability, node.Spec.ForceDrain) = (availability, false);
            try
            {
                var request = new UpdateNodeRequest { NodeId = id, NodeVersion = node.Meta.Version, Spec = node.Spec };
                await swarm.Control.UpdateNodeAsync(request, cancellationToken: cancellationToken);
                return;
            }
            catch (RpcException e) when (attempt < Attempts && SwarmClients.IsOvertaken(e))
            {
                // The next attempt reads it anew.
            }
        }
    }
}
