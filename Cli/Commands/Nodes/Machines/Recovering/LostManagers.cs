using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Demotes the managers that a forced start has left out, and removes those without data.</summary>
internal sealed class LostManagers(MachineRun run, SwarmAccess swarm)
{
    private static readonly TimeSpan DownTimeout = TimeSpan.FromMinutes(2);

    /// <returns>The names of those that stay as workers, because a removed node's data cannot return.</returns>
    public async Task<List<string>> GiveUpAsync(List<Node> lost)
    {
        var data = await NodeData.ReadAsync(swarm, lost);
        foreach (var node in lost.Where(node => node.Spec.DesiredRole == NodeRole.Manager))
        {
            await NodeCommands.ChangeAsync(
                swarm.Control, node.Id, spec => spec.DesiredRole = NodeRole.Worker, run.Stopping);
        }

        var kept = new List<Node>();
        foreach (var node in lost)
        {
            await Demotion.WaitAsync(swarm.Control, await swarm.NodeAsync(node.Id), run.Time, run.Stopping);
            if (data.Of(node).Count > 0)
            {
                kept.Add(node);
                await run.Output.WriteLineAsync($"{Lookup.NameOf(node)}: demoted");
            }
            else
            {
                await swarm.RemoveAsync(node, force: true);
                await run.Output.WriteLineAsync($"{Lookup.NameOf(node)}: removed");
            }
        }

        // Until then, status has no remedy for their data.
        await run.WaitAsync(DownTimeout, async () =>
        {
            var open = (await swarm.NodesAsync()).Where(node => kept.Exists(other => other.Id == node.Id));
            return open.All(node => node.Status?.State == NodeStatus.Types.State.Down) ? null : "they are not DOWN";
        });
        return kept.ConvertAll(Lookup.NameOf);
    }
}
