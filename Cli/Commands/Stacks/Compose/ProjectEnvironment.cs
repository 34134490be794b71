using System.CommandLine;
using SwarmOrleans.Cli.Commands.Lifecycle;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;
using StacksRpc = SwarmOrleans.Contracts.Stacks;

namespace SwarmOrleans.Cli.Commands.Stacks;

/// <summary>Has the managers compare an environment with the stack's, before anything is pushed or removed.</summary>
internal static class ProjectEnvironment
{
    public static async Task RequireAsync(
        GlobalOptions globals, ParseResult result, string stack, string name, CancellationToken cancellationToken)
    {
        if (name.Length == 0)
        {
            return;
        }

        var request = new DeployStackRequest { Name = stack, Environment = name, DryRun = true };
        var client = new StacksRpc.StacksClient(globals.Connect(result));
        await client.DeployStackAsync(request, cancellationToken: cancellationToken);
    }
}
