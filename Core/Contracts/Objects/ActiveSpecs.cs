namespace SwarmOrleans.Contracts;

/// <summary>The spec that is in effect.</summary>
public static class ActiveSpecs
{
    /// <summary>The previous spec while an update waits for a dependency or is a canary; otherwise the service's spec.</summary>
    public static ServiceSpec ActiveSpec(this Service service)
    {
        ArgumentNullException.ThrowIfNull(service);
        return service is { DependencyWait: not null } or { Canary: not null } ? service.PreviousSpec ?? service.Spec : service.Spec;
    }
}
