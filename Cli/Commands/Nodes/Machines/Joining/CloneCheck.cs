using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Tells a node's own machine from one that was made from a copy of its disk (NOD-10).</summary>
internal sealed class CloneCheck(MachineRun run, Inventory inventory)
{
    /// <summary>The machine of which this one is a clone; null if it has no node's identity, or is that node.</summary>
    /// <exception cref="CommandException">Two machines have the identity, and this one may be the original.</exception>
    public async Task<Machine?> FindOriginalAsync(Machine machine, List<Node> nodes)
    {
        if (nodes.Find(node => node.Id == machine.NodeId) is not { } node)
        {
            return null;
        }

        var known = new Destinations(run, inventory).Of(node);
        if (known == machine.Url)
        {
            return null;
        }

        var refusedAddress = node.Status?.DuplicateIdentity?.Addr;
        var answering = await FindOthersAsync(machine, node, known);
        if (answering.Find(other => other.Facts.BootId != machine.Facts.BootId) is { } original)
        {
            // A clone that starts while the first machine is off takes its place, and then has the newer data.
            var holdsNode = NodeHealth.IsReady(node) && original.Facts.IsServiceActive;
            if (holdsNode && !await HasAddressAsync(original, refusedAddress))
            {
                return original;
            }

            throw new CommandException(
                $"{machine.Name} and {original.Name} are two machines with the identity of node {Lookup.NameOf(node)}, "
                + $"and {original.Name} does not act as that node now. Stop swarmd on the one whose data you do not "
                + "need, and start it on the other. Then add the first; to keep this one, power the other off");
        }

        var isHeldElsewhere = NodeHealth.IsReady(node) && !machine.Facts.IsServiceActive && known is not null;
        if (answering.Count == 0 && (isHeldElsewhere || await HasAddressAsync(machine, refusedAddress)))
        {
            throw new CommandException(
                $"{machine.Name}: another machine acts as its node {Lookup.NameOf(node)}, so it seems to be a clone. "
                + "To confirm that, ssh must reach the original"
                + (known is null ? ": first run swarmctl node add for it" : $" at {SshUrl.NameOf(known)}"));
        }

        return null;
    }

    private static async Task<bool> HasAddressAsync(Machine machine, string? address) =>
        address is { Length: > 0 } && await machine.AskAsync("has_address", address) is ["yes"];

    // The machines with the node's identity at its other destinations. A context can name a manager without its node.
    private async Task<List<Machine>> FindOthersAsync(Machine machine, Node node, string? known)
    {
        List<string> urls = known is null ? [] : [known];
        if (known is null && NodeHealth.IsManager(node))
        {
            urls.AddRange(inventory.Endpoints.Except([machine.Url, .. inventory.Urls.Values]));
        }

        var found = await run.ConnectAsync(urls);
        return found.FindAll(other => other.NodeId == node.Id);
    }
}
