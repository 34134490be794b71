using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;

namespace SwarmOrleans.Control.Specs;

/// <summary>Decides whether a service's mount of <c>docker.sock</c> leads to the swarm's API or to the local engine only.</summary>
internal static class DockerSocketAccess
{
    /// <summary>The value of <see cref="ContainerSpec.SwarmSocket"/> for a valid container service.</summary>
    /// <param name="spec">The requested spec.</param>
    /// <param name="stored">The current spec; null for a new service.</param>
    /// <exception cref="UseCaseException">The label has an unknown value.</exception>
    public static bool Decide(ServiceSpec spec, ServiceSpec? stored)
    {
        var isMounted = spec.Task.Container.Mounts.Any(DockerSocketMount.Matches);
        return (spec.Annotations.Labels.TryGetValue(DockerSocketMount.Label, out var label) ? label : null) switch
        {
            "engine" => false,
            "swarm" => isMounted,
            null => isMounted && (stored?.Task?.Container?.SwarmSocket == true || !IsScaling(spec, stored)),
            _ => throw UseCaseException.Invalid($"label {DockerSocketMount.Label}: \"{label}\" must be swarm or engine"),
        };
    }

    // Scaling a service of an earlier release must neither restart its tasks nor widen their access.
    private static bool IsScaling(ServiceSpec spec, ServiceSpec? stored) => stored is { Task.Container: { } container }
        && !Equals(spec.Replicated, stored.Replicated) && spec.Annotations.Labels.Equals(stored.Annotations.Labels)
        && spec.Task.ForceUpdate == stored.Task.ForceUpdate && spec.Task.Container.Equals(container);
}
