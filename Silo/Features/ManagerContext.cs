using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Features;

/// <summary>
/// The stores of a manager, and its lifetime. The <see cref="ISwarmStore"/> among its services is the one for requests:
/// <paramref name="Serving"/>, with the checks of a deployer's grants.
/// </summary>
/// <param name="Replica">For the manager's own work.</param>
/// <param name="Serving">The replica, for work that needs a recent state or a leader.</param>
/// <param name="Stopping">Cancelled when the manager stops.</param>
internal sealed record ManagerContext(SwarmStore Replica, ISwarmStore Serving, CancellationToken Stopping);
