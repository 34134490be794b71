using System.Text.Json.Nodes;
using SwarmOrleans.Hosting;
using SwarmOrleans.Hosting.Deploying;

namespace Aspire.Hosting;

/// <summary>The settings that a project or container has on a swarm. They have no effect on a local run.</summary>
public static class SwarmServiceExtensions
{
    /// <summary>
    /// Changes the generated Compose service, which has the maps <c>environment</c> and <c>deploy.labels</c>.
    /// </summary>
    public static IResourceBuilder<T> PublishAsSwarmService<T>(
        this IResourceBuilder<T> builder, Action<IResource, JsonObject> configure)
        where T : IComputeResource
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        return builder.WithAnnotation(new ServiceAnnotation(configure));
    }

    /// <summary>Sets options on all routes of the resource, also on that of <c>WithDomain</c>.</summary>
    public static IResourceBuilder<T> WithSwarmRouteOptions<T>(
        this IResourceBuilder<T> builder, Action<SwarmRouteOptions> configure)
        where T : IComputeResource, IResourceWithEndpoints
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(configure);
        return builder.WithAnnotation(new RouteOptionsAnnotation(configure));
    }

    /// <summary>Sets how its volumes are backed up, and a cron schedule in the place of the swarm's.</summary>
    public static IResourceBuilder<T> WithSwarmBackup<T>(
        this IResourceBuilder<T> builder, SwarmBackupMode mode, string? schedule = null)
        where T : IComputeResource
    {
        return builder.PublishAsSwarmService((_, service) =>
        {
            service.Labels()["swarmorleans.backup"] = mode.ToString().ToLowerInvariant();
            if (schedule is not null)
            {
                service.Labels()["swarmorleans.backup-schedule"] = ComposeProject.Escape(schedule);
            }
        });
    }
}
