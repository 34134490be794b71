using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using SwarmOrleans.Hosting.Client;
using SwarmOrleans.Hosting.Commands;
using SwarmOrleans.Hosting.Programs;
using SwarmOrleans.Hosting.Services;

namespace SwarmOrleans.Hosting;

/// <summary>The swarm's aggregate status: healthy when all nodes are ready and there is a leader.</summary>
internal static class SwarmHealth
{
    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(20);

    public static IResourceBuilder<SwarmResource> AddWhole(this IDistributedApplicationBuilder builder, SwarmResource swarm, SwarmPrograms programs)
    {
        var client = new SwarmClient(swarm);
        var observer = new SwarmObserver(swarm, client);
        builder.Services.AddHealthChecks().AddAsyncCheck(swarm.Name, async cancellationToken =>
        {
            // Aspire asks ever more rarely while a resource is unhealthy: a new swarm is waited for, else its users wait seconds too long.
            await Task.WhenAny(observer.Whole, Task.Delay(StartTimeout, cancellationToken));
            var ready = observer.Nodes.Values.Count(n => n.IsReady);
            var told = $"{ready} of {swarm.Nodes.Count} nodes are ready, {(observer.Nodes.Values.Any(n => n.IsLeader) ? "leader elected" : "no leader")}";
            return observer.IsWhole ? HealthCheckResult.Healthy(told) : HealthCheckResult.Unhealthy(told);
        });
        var added = builder.AddResource(swarm)
            .ExcludeFromManifest()
            .WithInitialState(new CustomResourceSnapshot { ResourceType = "Swarm", Properties = [] })
            .OnInitializeResource((_, started, _) => started.Notifications.PublishUpdateAsync(swarm, s => s with
            {
                State = KnownResourceStates.Running,
                StartTimeStamp = DateTime.UtcNow,
                Properties =
                [
                    new("swarmctl", swarm.ClientCommand) { IsHighlighted = true },
                    new("docker", swarm.DockerCommand) { IsHighlighted = true },
                ],
            }))
            .WithHealthCheck(swarm.Name)
            .WithIconName("PeopleTeam")
            .WithSwarmCommands(new Swarmctl(swarm, programs), client, observer);
        if (builder.ExecutionContext.IsRunMode)
        {
            builder.Services.AddSingleton<IHostedService>(
                services => new SwarmLifetime(swarm, programs, observer, services.GetRequiredService<ResourceNotificationService>()));
            builder.Services.AddSingleton<IHostedService>(services => ActivatorUtilities.CreateInstance<ServiceRows>(
                services, added, client, new Swarmctl(swarm, programs), TimeProvider.System));
        }

        foreach (var node in swarm.Nodes)
        {
            added.AddNode(node, client, observer).WithNodeCommands(new Swarmctl(swarm, programs));
        }

        return added;
    }
}
