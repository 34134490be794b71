using System.Net;
using System.Net.NetworkInformation;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using SwarmOrleans.Contracts;
using SwarmOrleans.Hosting.Client;
using SwarmOrleans.Hosting.Programs;

namespace SwarmOrleans.Hosting;

/// <summary>How the nodes of a swarm are started and watched.</summary>
internal static class SwarmNodes
{
    private static readonly TimeSpan Poll = TimeSpan.FromMilliseconds(200);

    // A swarm whose app host was killed needs this long to stop.
    private static readonly TimeSpan PortTimeout = TimeSpan.FromSeconds(30);

    public static IResourceBuilder<SwarmNodeResource> AddNode(
        this IResourceBuilder<SwarmResource> swarm, SwarmNodeResource node, SwarmClient client, SwarmObserver observer)
    {
        var check = $"{node.Name}-in-swarm";
        swarm.ApplicationBuilder.Services.AddHealthChecks().AddCheck(check, () => observer.Nodes.GetValueOrDefault(node.Hostname) switch
        {
            { IsReady: true } view => HealthCheckResult.Healthy(view.ToString()),
            { } view => HealthCheckResult.Unhealthy(view.ToString()),
            null => HealthCheckResult.Unhealthy("not registered with a manager"),
        });
        return swarm.ApplicationBuilder.AddResource(node)
            .ExcludeFromManifest()
            .WithParentRelationship(swarm)
            .WithArgs(context => AddArgumentsAsync(context, node, client))
            .WithEnvironment("DOTNET_ROOT", SwarmPrograms.DotnetRoot)
            .WithOtlpExporter()
            .WithHealthCheck(check)
            .WithIconName(node.IsManager ? "Crown" : "Server")
            .OnResourceStopped((_, stopped, cancellationToken) => RestartAsync(stopped, node, cancellationToken));
    }

    private static async Task AddArgumentsAsync(CommandLineArgsCallbackContext context, SwarmNodeResource node, SwarmClient client)
    {
        object[] arguments =
        [
            "-d", node.StateDirectory, "--hostname", node.Hostname, "--listen-remote-api", node.Address, "--listen-control-api", node.Socket,
            "--executor", node.Swarm.Executor.ToString().ToLowerInvariant(), "--stop-tasks-on-exit",
            .. node.IsManager ? (object[])["--listen-web", node.ConsoleAddress] : [],
        ];
        foreach (var argument in node == node.Swarm.Nodes[0] ? [.. arguments, "--listen-docker-api", $"unix://{node.Swarm.DockerSocket}"] : arguments)
        {
            context.Args.Add(argument);
        }

        if (!context.ExecutionContext.IsRunMode)
        {
            return;
        }

        await WaitForPortAsync(node, context.CancellationToken);
        if (node == node.Swarm.Nodes[0] || node.HasJoined)
        {
            return;
        }

        JoinTokens? tokens;
        while ((tokens = await client.JoinTokensAsync(context.CancellationToken)) is null)
        {
            await Task.Delay(Poll, context.CancellationToken);
        }

        context.Args.Add("--join-addr");
        context.Args.Add(node.Swarm.Nodes[0].Address);
        context.Args.Add("--join-token");
        context.Args.Add(new ParameterResource("join-token", _ => node.IsManager ? tokens.Manager : tokens.Worker, secret: true));
    }

    private static async Task WaitForPortAsync(SwarmNodeResource node, CancellationToken cancellationToken)
    {
        var began = TimeProvider.System.GetTimestamp();
        var address = IPEndPoint.Parse(node.Address);
        while (IPGlobalProperties.GetIPGlobalProperties().GetActiveTcpListeners().Any(l => l.Port == address.Port))
        {
            if (TimeProvider.System.GetElapsedTime(began) > PortTimeout)
            {
                throw new DistributedApplicationException($"{node.Name}: port {address.Port} is in use by another program");
            }

            await Task.Delay(Poll, cancellationToken);
        }
    }

    private static async Task RestartAsync(ResourceStoppedEvent stopped, SwarmNodeResource node, CancellationToken cancellationToken)
    {
        var stopping = stopped.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        if (node.Swarm.RestartsNodes && stopped.ResourceEvent.Snapshot.ExitCode is not 0 && !stopping.IsCancellationRequested)
        {
            await stopped.Services.GetRequiredService<ResourceCommandService>().ExecuteCommandAsync(node, KnownResourceCommands.StartCommand, cancellationToken);
        }
    }
}
