using System.CommandLine;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Texts;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary>The commands that change where a volume's tasks run: <c>volume move</c>, <c>claim</c>, <c>release</c>, <c>cancel</c> and <c>node drain --move-volumes</c>.</summary>
internal static class ClaimCommands
{
    // Tasks can be placed on a node while its volumes are being moved.
    private const int MaxDrainRounds = 5;

    public static Command Move(GlobalOptions globals)
    {
        var (name, from) = (new Argument<string>("VOLUME"), LocalVolumeClient.FromOption());
        var to = new Option<string?>("--to") { Description = "target node", Required = true };
        var force = new Option<bool>("--force", "-f") { Description = "replace the data of an existing volume on the target" };
        var detach = new Option<bool>("--detach", "-d") { Description = "do not wait for the move" };
        var command = new Command("move", "Move a local volume, its tasks and their other volumes to another node") { name, to, from, force, detach };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.LocalVolumes(result);
            var request = await RequestAsync(globals, result, to, from, cancellationToken);
            request.Force = result.GetValue(force);
            var move = await client.MoveLocalVolumeAsync(request, cancellationToken: cancellationToken);
            if (result.GetValue(detach))
            {
                globals.WriteResult(result, move, $"Started the {move.Title}. Run \"swarmctl volume ls --local\" to check progress.");
                return;
            }

            await new OperationWait(globals, result).FinishAsync(move, cancellationToken);
        });
        return command;
    }

    public static Command Claim(GlobalOptions globals)
    {
        var (node, from) = (LocalVolumeClient.NodeOption("node whose copy to use"), LocalVolumeClient.FromOption());
        node.Required = true;
        var command = new Command("claim", "Make tasks use a node's existing copy of a local volume") { new Argument<string>("VOLUME"), node, from };
        command.SetAction(async (result, cancellationToken) =>
        {
            var client = globals.LocalVolumes(result);
            var claim = await client.ClaimLocalVolumeAsync(await RequestAsync(globals, result, node, from, cancellationToken), cancellationToken: cancellationToken);
            await new OperationWait(globals, result).FinishAsync(claim, cancellationToken);
        });
        return command;
    }

    public static Command Release(GlobalOptions globals)
    {
        var node = LocalVolumeClient.NodeOption();
        var command = new Command("release", "Drop the claims on a local volume or bind path, so that tasks may start without its data") { new Argument<string>("VOLUME"), node };
        command.SetAction(async (result, cancellationToken) =>
        {
            var request = await RequestAsync(globals, result, node, null, cancellationToken);
            await globals.LocalVolumes(result).ReleaseLocalVolumeAsync(request, cancellationToken: cancellationToken);
            globals.Output.WriteLine(request.Volume);
        });
        return command;
    }

    /// <summary>Moves a node's claimed volumes to other nodes. All moves are checked before the first one starts.</summary>
    /// <returns>In a dry run, the services that would move with them.</returns>
    public static async Task<List<string>> MoveAllAsync(GlobalOptions globals, ParseResult result, string node, bool isDryRun, CancellationToken cancellationToken)
    {
        var client = globals.LocalVolumes(result);
        var request = new PlanVolumeMovesRequest { NodeId = (await Lookup.NodeAsync(globals.Client(result), node, cancellationToken)).Id };
        for (var round = 0; round < MaxDrainRounds; round++)
        {
            var moves = (await client.PlanVolumeMovesAsync(request, cancellationToken: cancellationToken)).Moves;
            if (isDryRun || moves.Count == 0)
            {
                moves.ToList().ForEach(
                    m => globals.WriteResult(result, m, $"Would run the {m.Title} ({ByteSize.Format(m.TotalBytes)})."));
                return [.. moves.SelectMany(m => m.ServiceIds)];
            }

            foreach (var move in moves.Select(m => new LocalVolumeRequest { Volume = m.Volumes[0], FromNodeId = m.SourceNodeId, NodeId = m.TargetNodeId }))
            {
                move.KeepsMinReady = true;
                await new OperationWait(globals, result).FinishAsync(await client.MoveLocalVolumeAsync(move, cancellationToken: cancellationToken), cancellationToken);
            }
        }

        throw new CommandException($"node {node} was not drained: it keeps getting new claims");
    }

    public static async Task<LocalVolumeRequest> RequestAsync(
        GlobalOptions globals, ParseResult result, Option<string?> node, Option<string?>? from, CancellationToken cancellationToken) => new()
        {
            Volume = result.GetValue<string>("VOLUME"),
            NodeId = await globals.NodeIdAsync(result, node, cancellationToken),
            FromNodeId = from is null ? "" : await globals.NodeIdAsync(result, from, cancellationToken),
        };
}
