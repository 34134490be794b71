namespace SwarmOrleans.Contracts;

/// <summary>The spec that is in effect.</summary>
public static class ActiveSpecs
{
    /// <summary>The previous spec while an update waits for a dependency; otherwise the service's spec.</summary>
    public static ServiceSpec ActiveSpec(this Service service)
    {
        ArgumentNullException.ThrowIfNull(service);
        return service is { DependencyWait: not null, PreviousSpec: { } previous } ? previous : service.Spec;
    }
}
