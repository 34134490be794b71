using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>Names the services that Docker and version 0.6.0 would start elsewhere without their data. Pure.</summary>
public static class DefaultAffinity
{
    /// <summary>What an upgrade or a takeover changes for them; null if there is no such service.</summary>
    public static string? Describe(IEnumerable<Service> services, Cluster? cluster)
    {
        var names = services.Where(service => BeginsToWait(service, cluster))
            .Select(service => service.Spec.Annotations.Name)
            .Order(StringComparer.Ordinal)
            .ToList();
        return names.Count == 0
            ? null
            : $"From now on, tasks wait for the node that has their data: {string.Join(", ", names)}. To let one "
                + "start elsewhere without it, give its service the label swarmorleans.volume-affinity=prefer.";
    }

    private static bool BeginsToWait(Service service, Cluster? cluster)
    {
        var task = service.Spec.Task;
        var policy = VolumeDemand.PolicyOf(task, cluster, service.IsJob());
        if (service.IsPerNode() || !LocalMounts.Any(task) || policy != VolumeAffinity.Require)
        {
            return false;
        }

        var hasPolicy = task.Placement is { VolumeAffinity: not VolumeAffinity.Default }
            || cluster?.Spec is { VolumeAffinity: not VolumeAffinity.Default };
        var hasAnonymousData = DataMounts.Of(task, service.IsJob()).Any(AnonymousVolumes.IsAnonymous);
        return !hasPolicy || (hasAnonymousData && task.Project is { PrefersAnonymousVolumes: true });
    }
}
