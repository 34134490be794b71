using Grpc.Core;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Contracts;
using SwarmOrleans.Utilities.Ssh;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>The nodes' ssh destinations: the context's own, and else those that the swarm remembers.</summary>
internal sealed class Destinations(MachineRun run, Inventory inventory)
{
    /// <summary>Null if none is known.</summary>
    public string? Of(Node node)
    {
        if (inventory.Urls.TryGetValue(node.Id, out var own))
        {
            return own;
        }

        if (SshUrlSyntax.Parse(node.SshDestination) is null)
        {
            return null;
        }

        if (!inventory.Endpoints.Contains(node.SshDestination) && !run.GivenUrls.Contains(node.SshDestination))
        {
            run.SwarmUrls.Add(node.SshDestination);
        }

        return node.SshDestination;
    }

    /// <summary>Null unless ssh reaches that very node. The run's unreachable machines then have the cause.</summary>
    public async Task<Machine?> ConnectAsync(Node node, string clusterId)
    {
        if (Of(node) is not { } url
            || run.Unreachable.ContainsKey(url)
            || await run.ConnectAsync([url]) is not [var found])
        {
            return null;
        }

        if (found.NodeId == node.Id && found.Facts.Identity!.ClusterId == clusterId)
        {
            return found;
        }

        run.Unreachable[url] = $"{found.Name}: it is not node {Lookup.NameOf(node)} of this swarm, and is left alone";
        return null;
    }

    /// <summary>Stores checked destinations. Only one on the command line replaces the swarm's.</summary>
    public async Task SaveAsync(SwarmAccess swarm, IEnumerable<Machine> members, List<Node> nodes)
    {
        var own = members.Where(machine => !run.SwarmUrls.Contains(machine.Url)).ToList();
        inventory.Save(own, nodes);
        foreach (var machine in own)
        {
            var stored = nodes.Find(node => node.Id == machine.NodeId)?.SshDestination;
            var isReplaced = stored is not null && stored != machine.Url && run.GivenUrls.Contains(machine.Url);
            if (stored == "" || isReplaced)
            {
                await StoreAsync(swarm, machine);
            }
        }
    }

    private static async Task StoreAsync(SwarmAccess swarm, Machine machine)
    {
        try
        {
            var request = new SetSshDestinationRequest { NodeId = machine.NodeId, Destination = machine.Url };
            await swarm.Maintenance.SetSshDestinationAsync(request, swarm.Options);
        }
        catch (RpcException e) when (e.StatusCode == StatusCode.PermissionDenied)
        {
            machine.Say("Warning: only this context remembers the destination, since you are no administrator");
        }
    }
}
