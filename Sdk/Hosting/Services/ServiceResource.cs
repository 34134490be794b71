using SwarmOrleans.Contracts;

namespace SwarmOrleans.Hosting.Services;

/// <summary>A row of the dashboard. It is not in the model, and stands for each service that gets its name.</summary>
internal sealed class ServiceResource(string name) : IResource
{
    public string Name => name;

    public ResourceAnnotationCollection Annotations { get; } = [];

    /// <summary>Null once it is removed.</summary>
    public Service? Service { get; set; }

    /// <summary>No resource of the model can have a dot in its name.</summary>
    public static string NameOf(SwarmResource swarm, Service service) =>
        $"{swarm.Name}.{service.Spec.Annotations.Name}";
}
