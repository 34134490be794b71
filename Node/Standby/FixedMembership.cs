using SwarmOrleans.EngineApi.Membership;

namespace SwarmOrleans.Daemon.Standby;

/// <summary>A node whose flags say which cluster it belongs to: it would be there again after its next start.</summary>
internal sealed class FixedMembership : IMembership
{
    private const string Refusal = "this node was started without --standby, so its flags determine its membership: stop it and run swarmd leave to leave the swarm";

    public Task<string> CreateAsync(SwarmCreation creation, CancellationToken cancellationToken) => throw new MembershipException(Refusal);

    public Task<bool> JoinAsync(SwarmEntry entry, CancellationToken cancellationToken) => throw new MembershipException(Refusal);

    public Task LeaveAsync(CancellationToken cancellationToken) => throw new MembershipException(Refusal);
}
