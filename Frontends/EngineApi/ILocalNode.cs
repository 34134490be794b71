using SwarmOrleans.EngineApi.Membership;

namespace SwarmOrleans.EngineApi;

/// <summary>The state of the node that serves the API.</summary>
public interface ILocalNode
{
    /// <summary>Its host name.</summary>
    string Hostname { get; }

    /// <summary>Where its state is.</summary>
    string StateDirectory { get; }

    /// <summary>How it stands to a swarm.</summary>
    LocalNodeState State { get; }

    /// <summary>The node's fatal error; empty if there is none.</summary>
    string Error { get; }

    /// <summary>Its id in the swarm; empty while it has none.</summary>
    string NodeId { get; }

    /// <summary>The address at which others reach it, without port; empty while it belongs to no swarm.</summary>
    string Address { get; }

    /// <summary>Whether it is a manager now.</summary>
    bool IsManager { get; }

    /// <summary>The managers that it knows: node id, which may be empty, and host:port.</summary>
    IReadOnlyList<(string NodeId, string Address)> Managers { get; }

    /// <summary>Whether it can answer for the swarm.</summary>
    bool IsActiveManager => IsManager && State == LocalNodeState.Active;

    /// <summary>Waits until its manager answers.</summary>
    Task WaitForManagerAsync(CancellationToken cancellationToken);
}
