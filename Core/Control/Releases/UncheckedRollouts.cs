using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;

namespace SwarmOrleans.Control.Releases;

/// <summary>A rollout that seems to need no downtime, but cannot tell when a new task listens. Pure.</summary>
internal static class UncheckedRollouts
{
    public static void Warn(Proposal proposal, Admitted admitted)
    {
        var rolling = proposal.Updated.Where(each => IsUnchecked(each.Stored, each.Next)).ToList();
        if (rolling.Count == 0)
        {
            return;
        }

        var dependencies = proposal.After
            .SelectMany(service => service.Spec.DependsOn)
            .Where(dependency => dependency.Condition == ServiceDependency.Types.Condition.Started)
            .Select(dependency => dependency.Service)
            .ToHashSet();
        foreach (var (_, next) in rolling)
        {
            var name = next.Spec.Annotations.Name;
            var hasCallers = dependencies.Contains(name) || next.Spec.Endpoint?.Ports.Count > 0;
            if (hasCallers)
            {
                admitted.Warnings.Add($"unless the image of {name} has a health check, its new tasks get calls before "
                    + $"they listen; to avoid that, add {ReadinessLabel.Key}=PORT to its deploy.labels");
            }
        }
    }

    private static bool IsUnchecked(Service stored, Service next)
    {
        var spec = next.Spec;
        if (spec.Task.Project is null || next.IsJob() || stored.IsStopped() || ReleasePeers.ReportsReadiness(next))
        {
            return false;
        }

        var keepsServing = next.IsGlobal()
            || stored.Spec.Replicated?.Replicas > 1
            || spec.Update?.Order == UpdateConfig.Types.UpdateOrder.StartFirst;
        return keepsServing && !RolloutRules.HaveSameTasks(stored.Spec, spec);
    }
}
