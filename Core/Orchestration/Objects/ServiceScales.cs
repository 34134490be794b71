using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration.Objects;

/// <summary>The number of tasks that a spec asks for. Pure.</summary>
public static class ServiceScales
{
    /// <summary>An earlier spec with the number of tasks that is wanted now.</summary>
    public static ServiceSpec AtScaleOf(ServiceSpec now, ServiceSpec earlier)
    {
        var spec = earlier.Clone();
        switch (spec.ModeCase)
        {
            case ServiceSpec.ModeOneofCase.Replicated when now.Replicated is not null:
                spec.Replicated = spec.Autoscale is { } policy ? new ReplicatedService { Replicas = policy.Clamp(now.Replicated.Replicas) } : now.Replicated;
                break;
            case ServiceSpec.ModeOneofCase.ReplicatedJob when now.ReplicatedJob is not null:
                spec.ReplicatedJob = now.ReplicatedJob;
                break;
        }

        return spec;
    }

    /// <summary>The nearest number of replicas that the policy allows.</summary>
    public static ulong Clamp(this AutoscalePolicy policy, ulong replicas)
    {
        return Math.Clamp(replicas, Math.Max(1, policy.MinReplicas), policy.MaxReplicas);
    }
}
