using SwarmOrleans.EngineApi.Http;
using SwarmOrleans.EngineApi.Membership;

namespace SwarmOrleans.EngineApi;

/// <summary>Docker's errors for a node that is not an active manager.</summary>
internal static class NotManager
{
    public const string Locked =
        "Swarm is encrypted and needs to be unlocked before it can be used. Please use \"docker swarm unlock\" to unlock it.";

    private const string NotA = "This node is not a swarm manager. ";

    public static ApiException Refusal(ILocalNode self) => ApiException.Unavailable(self.State switch
    {
        LocalNodeState.Inactive => NotA + "Use \"docker swarm init\" or \"docker swarm join\" to connect this node to swarm and try again.",
        LocalNodeState.Locked => Locked,
        LocalNodeState.Active => NotA + "Worker nodes can't be used to view or modify cluster state. "
            + "Please run this command on a manager node or promote the current node to a manager.",
        _ => NotA + "Manager is being prepared or has trouble connecting to the cluster.",
    });
}
