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
            assigned.Prefetch.Pull = new ContainerSpec { Image = container.Image, PullPolicy = container.PullPolicy, PullOptions = container.PullOptions };
        }

        return assigned;
    }
}
