using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Images;
using SwarmOrleans.Orchestration.Slots;
using Slot = SwarmOrleans.Contracts.UpdateRun.Types.Slot;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>
/// Lets a release go on with the image of a running PostgreSQL whose tag has moved to another C library (BAK-111).
/// </summary>
public static class KeptImages
{
    /// <summary>The specs of a running release with the images that its services have kept; null for none.</summary>
    public static ReleaseSpecs? Amend(ReleaseSpecs specs, Func<string, Service?> findService)
    {
        ReleaseSpecs? next = null;
        foreach (var (index, released) in specs.Services.Index())
        {
            if (findService(released.ServiceId) is { Rollout.RefusedImage.Length: > 0 } service
                && service.Rollout.RefusedImage == released.Spec.Task.Container?.Image
                && Equals(service.SpecVersion, released.SpecVersion))
            {
                next ??= specs.Clone();
                next.Services[index].Spec = WithImageOf(service.Spec.Task, released.Spec);
            }
        }

        return next;
    }

    /// <summary>Gives the service's spec the image of the task that has refused it, if that is all it takes.</summary>
    internal static bool TryKeep(Workspace work, Slot refused)
    {
        var task = work.Find(refused.TaskId)!;
        var image = work.Service.Spec.Task.Container.Image;

        // The spec keeps its version, so no task may have been made from it.
        var isUnused = work.Tasks.All(other => other.SpecVersion?.Index != work.SpecVersion);
        var canKeep = task.Status.RefusesLibrary && task.Spec.Container.Image != image && isUnused;
        if (!canKeep || work.FindRelease() is null)
        {
            return false;
        }

        PrefetchStep.DropAll(work);
        var service = work.EditService();
        service.Spec = WithImageOf(task.Spec, service.Spec);
        service.Rollout ??= new RolloutStatus();
        service.Rollout.RefusedImage = image;
        service.Rollout.Warning = refused.PullError;
        work.Progress.Revisions.LastOrDefault(r => r.SpecVersion.Index == work.SpecVersion)?.Spec = service.Spec;
        return true;
    }

    private static ServiceSpec WithImageOf(TaskSpec running, ServiceSpec spec)
    {
        var next = spec.Clone();
        next.Task.Container.Image = running.Container.Image;
        next.Task.Placement?.Platforms.Clear();
        next.Task.Placement?.Platforms.AddRange(running.Placement?.Platforms ?? []);
        return next;
    }
}
