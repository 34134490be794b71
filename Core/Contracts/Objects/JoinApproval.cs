namespace SwarmOrleans.Contracts;

/// <summary>Identifies nodes that are waiting for join approval.</summary>
public static class JoinApproval
{
    /// <summary>True for a node that has asked to join, and has no certificate before it is accepted. One that has a certificate stays in the cluster (CA-11).</summary>
    public static bool WaitsForApproval(this Node node)
    {
        ArgumentNullException.ThrowIfNull(node);
        return node is { Spec.Membership: NodeSpec.Types.Membership.Pending, Certificate.Status.State: IssuanceStatus.Types.State.Pending };
    }
}
