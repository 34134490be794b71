using System.Diagnostics;
using SwarmOrleans.Hosting.Client;

namespace SwarmOrleans.Hosting.Commands;

/// <summary>The commands that the dashboard offers on a swarm and on its nodes.</summary>
internal static class SwarmCommands
{
    private const string Service = "service";
    private const string Replicas = "replicas";

    public static IResourceBuilder<SwarmResource> WithSwarmCommands(
        this IResourceBuilder<SwarmResource> swarm, Swarmctl swarmctl, SwarmClient client, SwarmObserver observer) => swarm
        .WithCommand(
            "run-demo",
            "Run demo service",
            context => DemoService.RunAsync(swarm.Resource, swarmctl, client, context.CancellationToken),
            new CommandOptions { IconName = "Play", Description = $"Creates the service {DemoService.Name} with three tasks and a route.", IsHighlighted = true })
        .WithCommand(
            "scale",
            "Scale service",
            context => swarmctl.ExecuteAsync(
                [Service, "update", context.Arguments.GetString(Service)!, "--replicas", context.Arguments.GetString(Replicas)!], context.CancellationToken),
            new CommandOptions
            {
                IconName = "ArrowAutofitHeight",
                Description = "Changes a service's number of replicas.",
                Arguments =
                [
                    new InteractionInput { Name = Service, Label = "Service", InputType = InputType.Text, Required = true, Value = DemoService.Name },
                    new InteractionInput { Name = Replicas, Label = "Replicas", InputType = InputType.Number, Required = true, Value = "6" },
                ],
            })
        .WithCommand(
            ConsoleLink.Command,
            "Open web console",
            context => ConsoleLink.MakeAsync(swarm.Resource, swarmctl, context.CancellationToken),
            new CommandOptions { IconName = "Open", Description = "Creates a single-use login link.", IsHighlighted = true })
        .WithCommand("show-services", "Show services", context => swarmctl.ExecuteAsync([Service, "ls"], context.CancellationToken), new CommandOptions { IconName = "Apps" })
        .WithCommand("show-nodes", "Show nodes", context => swarmctl.ExecuteAsync(["node", "ls"], context.CancellationToken), new CommandOptions { IconName = "Server" })
        .WithCommand(
            "show-join-tokens", "Show join tokens", context => ShowJoinTokensAsync(swarm.Resource, client, context.CancellationToken), new CommandOptions { IconName = "Key" })
        .WithCommand(
            "kill-leader",
            "Kill the leader",
            _ => Task.FromResult(KillLeader(swarm.Resource, observer)),
            new CommandOptions
            {
                IconName = "Flash",
                Description = "Kills the Raft leader's process. The other managers elect a new leader; you can restart the node at any time.",
                ConfirmationMessage = "Kill the Raft leader's process?",
            });

    public static IResourceBuilder<SwarmNodeResource> WithNodeCommands(this IResourceBuilder<SwarmNodeResource> node, Swarmctl swarmctl) => node
        .WithCommand(
            "drain",
            "Drain node",
            context => swarmctl.ExecuteAsync(["node", "drain", node.Resource.Hostname], context.CancellationToken),
            new CommandOptions { IconName = "ArrowExit", Description = "Moves its tasks to other nodes." })
        .WithCommand(
            "activate",
            "Activate node",
            context => swarmctl.ExecuteAsync(["node", "activate", node.Resource.Hostname], context.CancellationToken),
            new CommandOptions { IconName = "ArrowEnter", Description = "Allows tasks to be scheduled on this node again." });

    private static async Task<ExecuteCommandResult> ShowJoinTokensAsync(SwarmResource swarm, SwarmClient client, CancellationToken cancellationToken) =>
        await client.JoinTokensAsync(cancellationToken) is { } tokens
            ? Swarmctl.Shown($"""
                a worker joins with   --join-addr {swarm.Nodes[0].Address} --join-token {tokens.Worker}
                a manager joins with  --join-addr {swarm.Nodes[0].Address} --join-token {tokens.Manager}
                """)
            : CommandResults.Failure("no manager is reachable");

    private static ExecuteCommandResult KillLeader(SwarmResource swarm, SwarmObserver observer)
    {
        if (swarm.Nodes.FirstOrDefault(n => observer.Nodes.GetValueOrDefault(n.Hostname)?.IsLeader == true) is not { } leader)
        {
            return CommandResults.Failure("the swarm has no leader");
        }

        using var process = Process.GetProcessById(leader.FindProcess());
        process.Kill();
        return CommandResults.Success($"{leader.Hostname} was killed");
    }
}
