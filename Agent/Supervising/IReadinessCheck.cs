using SwarmOrleans.Agent.Restarting;

namespace SwarmOrleans.Agent.Supervising;

/// <summary>A condition for a started container to serve.</summary>
internal interface IReadinessCheck
{
    bool IsReady(ContainerObservation container);
}
