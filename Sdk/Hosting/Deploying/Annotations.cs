using System.Text.Json.Nodes;

namespace SwarmOrleans.Hosting.Deploying;

/// <summary>A host name for a resource's first HTTP endpoint.</summary>
internal sealed record RouteAnnotation(string Host, Action<SwarmRouteOptions>? Configure = null) : IResourceAnnotation;

/// <summary>Options for all routes of a resource.</summary>
internal sealed record RouteOptionsAnnotation(Action<SwarmRouteOptions> Configure) : IResourceAnnotation;

/// <summary>Changes the generated service.</summary>
internal sealed record ServiceAnnotation(Action<IResource, JsonObject> Configure) : IResourceAnnotation;

/// <summary>The health check of a resource's containers.</summary>
internal sealed record HealthCommandAnnotation(IReadOnlyList<string> Command) : IResourceAnnotation;
