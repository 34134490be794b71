using SwarmOrleans.Contracts;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>Completes a task's prefetch request with the service's pull policy and registry credentials, which the stored task does not hold.</summary>
internal static class AssignedPrefetch
{
    public static SwarmTask Of(StoreView view, SwarmTask task)
    {
        if (task.Prefetch is not { } request)
        {
            return task;
        }

        var assigned = task.Clone();
        if (view.Find<Service>(task.ServiceId)?.Spec.Task?.Container is { } container && container.Image == request.Image)
        {
            var pull = task.Spec.Container?.Mounts.Count > 0 ? container.Clone() : new ContainerSpec();
            pull.Image = container.Image;
            pull.PullPolicy = container.PullPolicy;
            pull.PullOptions = container.PullOptions;
            assigned.Prefetch.Pull = pull;
        }

        return assigned;
    }
}
