using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary><c>swarmctl node add</c>.</summary>
internal sealed class NodeAddition(MachineRun run, SwarmAccess swarm, Inventory inventory, NodeRole role)
{
    /// <summary>A dead node whose host name the machine may have.</summary>
    public string ReplacedNodeId { get; init; } = "";

    /// <summary>Asks the user whether a clone gets a new identity; null refuses a clone.</summary>
    public Func<string, Task<bool>>? Ask { get; init; }

    public async Task<int> RunAsync(string url, string? packagePath)
    {
        var machine = await JoinAsync(url, packagePath, _ => Task.CompletedTask);
        return run.IsDryRun ? 0 : await ReportAsync(machine);
    }

    /// <param name="url">The machine.</param>
    /// <param name="packagePath">Null for the managers' package.</param>
    /// <param name="afterChecks">Runs before the machine is changed, also in a dry run.</param>
    public async Task<Machine> JoinAsync(string url, string? packagePath, Func<Machine, Task> afterChecks)
    {
        run.GivenUrls.Add(url);
        run.SwarmUrls.Remove(url);
        run.Unreachable.Clear();
        var given = packagePath is null ? null : await PackageSource.OpenAsync(run, packagePath);
        var cluster = await swarm.ClusterAsync();
        if (string.IsNullOrEmpty(cluster.RootCa?.JoinTokens?.Worker))
        {
            throw new CommandException("this login may not read the join tokens; use an ssh context");
        }

        var machines = await run.ConnectAsync([url]);
        MachineRun.Refuse(run.Unreachable.Values);
        var machine = machines[0];
        var nodes = await swarm.NodesAsync();
        var isReplaced = machine.NodeId == ReplacedNodeId;
        if (!isReplaced && await new CloneCheck(run, inventory).FindOriginalAsync(machine, nodes) is { } original)
        {
            await new CloneRenewal(run, Ask).RunAsync(machine, original, nodes);
        }

        var source = new SwarmPackage(run, inventory, nodes);
        var packages = machine.Facts.Architecture.Length == 0 ? [] : await source.FindAsync(machine, given);
        await CheckAsync(machine, packages, cluster.Id);
        await afterChecks(machine);
        if (run.IsDryRun)
        {
            Enrollment.Preview(machine, packages, $"join as a {Enrollment.Describe(role)}");
            return machine;
        }

        await machine.ClaimAsync();
        await CheckAsync(machine, packages, cluster.Id);
        try
        {
            await Enrollment.InstallAsync(machine, packages);
            await new Enrollment(run, swarm, inventory).JoinAsync(machine, role);
        }
        catch (CommandException e)
        {
            throw new CommandException($"{e.Message}\n{Enrollment.WayForward}");
        }

        return machine;
    }

    private async Task<int> ReportAsync(Machine machine)
    {
        var status = await FinalCheck.RunAsync(run, swarm, [machine]);
        if (role == NodeRole.Manager && (await swarm.ManagersAsync()).Count == 2)
        {
            await run.Output.WriteLineAsync("Warning: two managers lose quorum if either fails; add a third");
        }

        await run.Output.WriteLineAsync(status == 0
            ? $"Node {machine.Facts.Hostname} has joined. Next: swarmctl node ls"
            : $"Node {machine.Facts.Hostname} has joined. Fix the problems above, and run: swarmctl doctor");
        return status;
    }

    private async Task CheckAsync(Machine machine, List<Package> packages, string clusterId)
    {
        if (ReplacedNodeId.Length > 0 && machine.NodeId == ReplacedNodeId)
        {
            throw new CommandException($"{machine.Name} is that node's own machine, with its data; start its swarmd");
        }

        var nodes = (await swarm.NodesAsync()).FindAll(node => node.Id != ReplacedNodeId);
        var wasRemoved = machine.Facts.Identity?.ClusterId == clusterId && !nodes.Exists(n => n.Id == machine.NodeId);
        MachineRun.Refuse(wasRemoved ? [] : MachineChecks.Setup([machine], packages, clusterId));
        MachineRun.Refuse(Enrollment.Conflicts(machine, nodes));
        if (nodes.Find(node => node.Id == machine.NodeId) is { } own && own.Spec.DesiredRole != role)
        {
            var verb = role == NodeRole.Manager ? "promote" : "demote";
            throw new CommandException(
                $"{machine.Name} is already a {Enrollment.Describe(own.Spec.DesiredRole)}; "
                + $"to change that, run: swarmctl node {verb} {own.Id}");
        }
    }
}
