using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Networks;

/// <summary><c>cluster update --encrypt-traffic</c>.</summary>
internal sealed class TrafficFlag(GlobalOptions globals)
{
    private readonly Option<bool?> _encrypts = new("--encrypt-traffic")
    {
        Description = "encrypt all overlay, routing mesh and route traffic between nodes; =false to disable",
    };

    private readonly Option<bool> _force = new("--force")
    {
        Description = "with --encrypt-traffic=false: also if that cuts nodes off",
    };

    public static string Describe(TrafficEncryption? state)
    {
        var word = state?.Enabled == true ? "on" : "off";
        return state?.IsSwitching == true ? $"switching {word}" : word;
    }

    public void AddTo(Command command)
    {
        command.Add(_encrypts);
        command.Add(_force);
    }

    /// <summary>Waits until the nodes have switched.</summary>
    /// <returns>The cluster, at its version after that.</returns>
    public async Task<Cluster> ApplyAsync(ParseResult result, Cluster cluster, CancellationToken cancellationToken)
    {
        var force = result.GetValue(_force);
        if (force && result.GetValue(_encrypts) != false)
        {
            throw new CommandException("--force applies only to --encrypt-traffic=false");
        }

        if (result.GetValue(_encrypts) is not { } enabled || (!enabled && cluster.TrafficEncryption is null))
        {
            return cluster;
        }

        var client = globals.Client(result);
        var state = await new TrafficControl.TrafficControlClient(globals.Connect(result)).SetTrafficEncryptionAsync(
            new SetTrafficEncryptionRequest { Enabled = enabled, Force = force },
            cancellationToken: cancellationToken);
        var outcome = enabled ? "encrypted" : "not encrypted, except on encrypted networks";
        await globals.Error.WriteLineAsync($"Traffic between nodes is {outcome}.");
        foreach (var warning in state.Warnings)
        {
            await globals.Error.WriteLineAsync($"Warning: {warning}");
        }

        // A spec that someone else has changed meanwhile must still conflict.
        var switched = await Lookup.ClusterAsync(client, cluster.Id, cancellationToken);
        return switched.Spec.Equals(cluster.Spec) ? switched : cluster;
    }
}
