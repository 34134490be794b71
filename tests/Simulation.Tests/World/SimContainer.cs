using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Simulation.World;

/// <summary>
/// A container on a simulated machine. It belongs to the engine, so it outlives the agent and its state.
/// </summary>
internal sealed record SimContainer(SwarmTask Task, DateTimeOffset CreatedAt)
{
    /// <summary>Its volumes and bind paths.</summary>
    public IEnumerable<string> Sources => Task.Spec.Container.Mounts.Select(mount => mount.Source);
}
