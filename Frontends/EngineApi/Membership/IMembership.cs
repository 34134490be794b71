namespace SwarmOrleans.EngineApi.Membership;

/// <summary>Creates, joins and leaves a swarm.</summary>
public interface IMembership
{
    /// <summary>Makes a swarm with this node as its manager; returns when the manager answers.</summary>
    /// <returns>The node's id.</returns>
    /// <exception cref="MembershipException">It is not possible; the message says why.</exception>
    Task<string> CreateAsync(SwarmCreation creation, CancellationToken cancellationToken);

    /// <summary>Joins a swarm.</summary>
    /// <returns>False on timeout; the node keeps trying.</returns>
    /// <exception cref="MembershipException">It is not possible; the message says why.</exception>
    Task<bool> JoinAsync(SwarmEntry entry, CancellationToken cancellationToken);

    /// <summary>Ends the node's tasks and deletes what it knows of its swarm.</summary>
    /// <exception cref="MembershipException">It is not possible; the message says why.</exception>
    Task LeaveAsync(CancellationToken cancellationToken);
}
