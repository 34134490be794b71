using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>Finds the machines of the one swarm that an upgrade or a reboot is for.</summary>
internal static class SwarmMachines
{
    /// <param name="run">The command.</param>
    /// <param name="given">The URLs on its command line.</param>
    /// <param name="inventory">Of the selected context.</param>
    /// <param name="selected">The swarm of that context or of <c>--socket</c>; null for neither.</param>
    public static async Task<List<Machine>> FindAsync(
        MachineRun run, List<string> given, Inventory inventory, SwarmAccess? selected)
    {
        run.GivenUrls.UnionWith(given);
        var machines = await run.ConnectAsync(given.Distinct());
        var superseded = machines.Select(machine => inventory.Urls.GetValueOrDefault(machine.NodeId, ""));
        var remembered = inventory.Endpoints.Union(inventory.Urls.Values).Except([.. given, .. superseded]);
        machines.AddRange(await run.ConnectAsync(remembered));
        if (!machines.Exists(machine => machine.IsManager))
        {
            machines.AddRange(await run.ConnectAsync(inventory.Followed.Except([.. given, .. remembered])));
        }

        var clusterId = await ClusterIdAsync(machines, inventory, selected);
        var destinations = new Destinations(run, inventory);
        foreach (var node in await NodesAsync(run, machines, clusterId, selected))
        {
            var isTried = machines.Exists(machine => machine.NodeId == node.Id) || inventory.Urls.ContainsKey(node.Id);
            if (!isTried && await destinations.ConnectAsync(node, clusterId) is { } found)
            {
                machines.Add(found);
            }
        }

        var members = machines.FindAll(machine => machine.Facts.Identity?.ClusterId == clusterId);
        var hasManager = members.Exists(machine => machine.Facts.Identity!.Role == NodeRole.Manager);
        MachineRun.Refuse(
            from machine in machines.Except(members)
            where given.Contains(machine.Url) || !hasManager
            select machine.Facts.Identity is { } other
                ? $"{machine.Name}: it is a member of swarm {other.ClusterId}, not of {clusterId}; check --context"
                : $"{machine.Name}: it is not a member of a swarm");

        foreach (var former in machines.Except(members))
        {
            former.Say("left alone, since it is no longer a member of this swarm");
        }

        members = [.. members.DistinctBy(machine => machine.Facts.BootId)];
        MachineRun.Refuse(
            from clones in members.GroupBy(machine => machine.NodeId, machine => machine.Name)
            where clones.Count() > 1
            select $"{string.Join(" and ", clones)} have the same node identity; leave the clone out");

        if (!hasManager)
        {
            MachineRun.Refuse([.. run.Unreachable.Values, "ssh has reached no manager; give each node's USER@HOST"]);
        }

        return members;
    }

    /// <summary>Through all of its managers, since each of them is going to restart.</summary>
    public static SwarmAccess SwarmOf(MachineRun run, IEnumerable<Machine> members) =>
        new(run.OpenSwarm([.. members.Where(machine => machine.IsManager).Select(machine => machine.Url)]), run);

    // A stale list will do: quorum may need a machine that only the swarm knows, and each one proves its identity.
    private static async Task<IEnumerable<Node>> NodesAsync(
        MachineRun run, List<Machine> machines, string clusterId, SwarmAccess? selected)
    {
        var managers = machines.FindAll(machine => machine.IsManager && machine.Facts.Identity!.ClusterId == clusterId);
        if ((selected ?? (managers.Count > 0 ? SwarmOf(run, managers) : null)) is not { } swarm)
        {
            return [];
        }

        try
        {
            var options = swarm.Options.WithHeaders(new Metadata { { StaleReadNotice.Header, "allowed" } });
            return (await swarm.Control.ListNodesAsync(new ListNodesRequest(), options)).Nodes;
        }
        catch (RpcException) when (!run.Stopping.IsCancellationRequested)
        {
            return [];
        }
    }

    // The swarm is asked last, because it may be down after a failed upgrade.
    private static async Task<string> ClusterIdAsync(
        List<Machine> machines, Inventory inventory, SwarmAccess? selected)
    {
        if (inventory.ClusterId.Length > 0)
        {
            return inventory.ClusterId;
        }

        foreach (var machine in machines.Where(m => selected is null || inventory.Endpoints.Contains(m.Url)))
        {
            if (machine.Facts.Identity is { } identity)
            {
                return identity.ClusterId;
            }
        }

        return selected is null ? "" : (await selected.ClusterAsync()).Id;
    }
}
