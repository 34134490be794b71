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
        var next = view.Find<Service>(task.ServiceId)?.Spec.Task;
        if (next?.Container is { } container && container.Image == request.Image)
        {
            var pull = task.Spec.Container?.Mounts.Count > 0 ? container.Clone() : new ContainerSpec();
            pull.Image = container.Image;

            // A request that only asks for a check must not move the tag (VOL-33).
            var isUnchanged = container.Image == task.Spec.Container?.Image
                && next.ForceUpdate == task.Spec.ForceUpdate;
            var keepsImage = isUnchanged && container.PullPolicy == ContainerSpec.Types.PullPolicy.Default;
            pull.PullPolicy = keepsImage ? ContainerSpec.Types.PullPolicy.Missing : container.PullPolicy;
            pull.PullOptions = container.PullOptions;
            assigned.Prefetch.Pull = pull;
        }

        return assigned;
    }
}
