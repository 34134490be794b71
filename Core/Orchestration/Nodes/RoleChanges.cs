using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Nodes;

/// <summary>Decides how a node comes to the role that its spec asks for.</summary>
public static class RoleChanges
{
    /// <summary>The next step; asked again after each.</summary>
    /// <param name="node">The node.</param>
    /// <param name="isMember">It is a member of the group of managers.</param>
    /// <param name="isLeader">The node is the Raft leader.</param>
    /// <param name="members">How many members there are.</param>
    public static RoleStep Next(Node node, bool isMember, bool isLeader, int members)
    {
        if (node.Spec.DesiredRole == NodeRole.Manager)
        {
            return node.Role == NodeRole.Manager ? RoleStep.None : RoleStep.Promote;
        }

        if (!isMember)
        {
            return node.Role == NodeRole.Worker ? RoleStep.None : RoleStep.Demote;
        }

        // Two demotions at once may each have left the other as the last manager.
        return members < 2 ? RoleStep.None : isLeader ? RoleStep.TransferLeadership : RoleStep.Demote;
    }
}
