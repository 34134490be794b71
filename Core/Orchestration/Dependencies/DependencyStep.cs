using SwarmOrleans.Contracts;

namespace SwarmOrleans.Orchestration;

/// <summary>Holds a rollout until the service's dependencies meet their conditions (DEP-1 to DEP-4).</summary>
internal static class DependencyStep
{
    /// <summary>False while the service has no spec to run.</summary>
    public static bool Run(Workspace work, Func<string, ServiceInput?> findService)
    {
        if (work.Service.DependencyWait is not { } stored)
        {
            return true;
        }

        var unmet = work.Service.Spec.DependsOn.Select(d => Unmet(work, d, findService(d.Service))).OfType<DependencyWait>().ToList();
        if ((unmet.Find(w => w.Failed) ?? unmet.FirstOrDefault() ?? Release(work)) is not { } wait)
        {
            return true;
        }

        wait.SpecVersions.Add(stored.SpecVersions);
        if (!wait.Equals(stored))
        {
            work.EditService().DependencyWait = wait;
        }

        // The previous spec of a job has had its run, unless it has a schedule.
        if (work.Service.PreviousSpec is not { } previous || (work.Service.IsJob() && (previous.Schedule is null || work.Service.Spec.Schedule is null)))
        {
            return false;
        }

        work.UsePreviousSpec();
        return true;
    }

    private static DependencyWait? Unmet(Workspace work, ServiceDependency dependency, ServiceInput? input)
    {
        var wait = new DependencyCheck(dependency, work).Of(input);
        return dependency.Optional && wait is { Failed: true } ? null : wait;
    }

    // The published ports stay those of the previous spec until now.
    private static DependencyWait? Release(Workspace work)
    {
        var ports = work.AllocatePorts(work.Service.Spec);
        if (ports.Refusal is { } refusal)
        {
            return new DependencyWait { Failed = true, Message = $"cannot start the update: {refusal}" };
        }

        var service = work.EditService();
        service.DependencyWait = null;
        service.Endpoint = ServicePorts.EndpointWith(service.Endpoint, service.Spec.Endpoint, ports.Ports);
        return null;
    }
}
