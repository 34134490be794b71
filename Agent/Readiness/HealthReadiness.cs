using SwarmOrleans.Agent.Restarting;
using SwarmOrleans.Agent.Supervising;

namespace SwarmOrleans.Agent.Readiness;

/// <summary>A container with a health check is ready once it has passed that.</summary>
internal sealed class HealthReadiness : IReadinessCheck
{
    public bool IsReady(ContainerObservation container) => container.Health == HealthState.Healthy;
}
