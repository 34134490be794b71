namespace SwarmOrleans.Hosting.Deploying;

/// <summary>A host name for a resource's first HTTP endpoint.</summary>
internal sealed record RouteAnnotation(string Host) : IResourceAnnotation;

/// <summary>The health check of a resource's containers.</summary>
internal sealed record HealthCommandAnnotation(IReadOnlyList<string> Command) : IResourceAnnotation;
