using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Objects;

/// <summary>What a service's spec says, and what a response may show of it. Pure.</summary>
internal static class SpecFacts
{
    public static bool IsJob(ServiceSpec spec) => spec.ModeCase is ServiceSpec.ModeOneofCase.ReplicatedJob or ServiceSpec.ModeOneofCase.GlobalJob;

    /// <summary>Oldest first.</summary>
    public static IEnumerable<ServiceSpec> EarlierSpecs(StoreView view, Service service)
    {
        var revisions = view.Find<ServiceProgress>(service.Id)?.Revisions.Select(revision => revision.Spec) ?? [];
        return revisions.Append(service.PreviousSpec).OfType<ServiceSpec>();
    }

    // Registry credentials never appear in a response.
    public static ServiceSpec? WithoutRegistryAuth(ServiceSpec? spec)
    {
        if (spec?.Task?.Container?.PullOptions is null)
        {
            return spec;
        }

        var shown = spec.Clone();
        shown.Task.Container.PullOptions = null;
        return shown;
    }

    public static bool IsReplaced(SwarmTask task, ServiceSpec? next)
    {
        if (!SkippedRuns.IsRunning(task) || next?.Schedule is not null)
        {
            return false;
        }

        // Every update runs a job again. A plan has no registry credentials.
        var running = new ServiceSpec { Task = task.Spec, Endpoint = task.Endpoint?.Spec };
        return next is null
            || IsJob(next)
            || !RolloutRules.HaveSameTasks(WithoutRegistryAuth(running)!, next);
    }
}
