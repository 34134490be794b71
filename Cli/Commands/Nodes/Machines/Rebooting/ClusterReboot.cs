using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary><c>swarmctl cluster reboot</c>.</summary>
internal sealed class ClusterReboot(MachineRun run, SwarmAccess swarm, RebootOptions options, List<Machine> machines)
{
    private readonly Dictionary<Machine, NodeReboot> _turns =
        machines.ToDictionary(machine => machine, machine => new NodeReboot(run, swarm, options, machine));

    private string _leasedNodeId = "";

    public static async Task<int> RunAsync(
        MachineRun run, RebootOptions options, Inventory inventory, SwarmAccess? selected)
    {
        var destinations = new Destinations(run, inventory);
        if (selected is not null && !run.IsDryRun)
        {
            await AwaitLeasedMachineAsync(run, selected, destinations);
        }

        var reboot = await ConnectAsync();
        if (await reboot.RegainQuorumAsync())
        {
            // Only now does the swarm name its other machines.
            reboot = await ConnectAsync();
        }

        await reboot.RunAsync(destinations);
        return 0;

        async Task<ClusterReboot> ConnectAsync()
        {
            var found = await SwarmMachines.FindAsync(run, options.Urls, inventory, selected);
            return new ClusterReboot(run, SwarmMachines.SwarmOf(run, found), options, found);
        }
    }

    // A command that is repeated at once finds a machine in the middle of its reboot.
    private static async Task AwaitLeasedMachineAsync(MachineRun run, SwarmAccess swarm, Destinations destinations)
    {
        string? url = null;
        await run.WaitAsync(RollingRestart.AnswerTimeout, async () =>
        {
            var lease = (await swarm.ClusterAsync()).RebootLease;
            var isRecent = run.Time.GetUtcNow() - lease?.RenewedAt.ToDateTimeOffset() < BootWait.Timeout;
            var node = isRecent ? (await swarm.NodesAsync()).Find(node => node.Id == lease!.NodeId) : null;
            url = node is null ? null : destinations.Of(node);
            return null;
        });
        if (url is null)
        {
            return;
        }

        await run.Output.WriteLineAsync($"{SshUrl.NameOf(url)}: waiting until it answers, since it may be rebooting");
        await BootWait.RunAsync(run, SshUrl.NameOf(url), async () =>
        {
            using var shell = await run.OpenAsync(url);
            var machine = new Machine(url, shell, run);
            await machine.InspectAsync();
            return !machine.Facts.IsShuttingDown;
        });
    }

    private RebootRecord? UnfinishedOf(Machine machine) =>
        machine.Facts.Reboot is { IsDone: false } record && record.IsCurrent(run.Time.GetUtcNow()) ? record : null;

    private bool IsDone(Machine machine) =>
        machine.Facts.Reboot is { IsDone: true } record
        && record.Fingerprint == options.Fingerprint
        && record.IsCurrent(run.Time.GetUtcNow());

    private bool IsDue(Machine machine)
    {
        var hasWork = options.Updates || options.Command.Length > 0 || options.Reboots(machine.Facts);
        return UnfinishedOf(machine) is not null || (hasWork && !IsDone(machine));
    }

    // An unfinished machine first, then the workers, the followers and the leader.
    private int RankOf(Machine machine, List<Node> nodes)
    {
        if (machine.NodeId == _leasedNodeId)
        {
            return 0;
        }

        if (UnfinishedOf(machine) is not null)
        {
            return 1;
        }

        return nodes.Find(node => node.Id == machine.NodeId)?.ManagerStatus switch
        {
            null => 2,
            { Leader: false } => 3,
            _ => 4,
        };
    }

    private async Task RunAsync(Destinations destinations)
    {
        var nodes = await swarm.NodesAsync();
        var targets = await FindTargetsAsync(nodes);
        if (!run.IsDryRun)
        {
            await run.OnAllAsync(targets, machine => machine.ClaimAsync());
            await destinations.SaveAsync(swarm, machines, nodes);
        }

        foreach (var skipped in targets.Where(machine => !IsDue(machine)))
        {
            skipped.Say(IsDone(skipped) ? "was finished by an earlier run of this command" : "needs no reboot");
        }

        _leasedNodeId = (await swarm.ClusterAsync()).RebootLease?.NodeId ?? "";
        var due = targets.Where(IsDue).OrderBy(machine => RankOf(machine, nodes)).ToList();
        var loop = new RollingRestart(run, swarm, options, due);
        if (due.Exists(machine => machine.IsManager))
        {
            await loop.CheckManagersAsync(machine => UnfinishedOf(machine) is not null);
        }

        await ShowPlanAsync(due, nodes);
        if (!run.IsDryRun)
        {
            await RebootAsync(loop);
            await run.OnAllAsync(targets, machine => machine.ChangeAsync("forget", "reboot"));
            await run.Output.WriteLineAsync("Done. Next: swarmctl status");
        }
    }

    // With one or two managers, quorum needs the one that an earlier command has rebooted, and perhaps its key.
    // Returns false if the swarm answers anyway.
    private async Task<bool> RegainQuorumAsync()
    {
        if (await swarm.WaitAsync(RollingRestart.AnswerTimeout) is not { } outage)
        {
            return false;
        }

        var rebooted = machines.Find(machine => machine.IsManager && UnfinishedOf(machine) is not null);
        if (rebooted is null || run.IsDryRun)
        {
            MachineRun.Refuse([$"the swarm does not answer: {outage}", .. run.Unreachable.Values]);
        }

        await new RestartWatch(run, swarm, options, rebooted!).UntilSwarmAnswersAsync();
        return true;
    }

    private async Task<List<Machine>> FindTargetsAsync(List<Node> nodes)
    {
        // A Docker engine that is linked to a node shares that node's machine.
        var wanted = options.Nodes.Length > 0
            ? await Task.WhenAll(options.Nodes.Select(swarm.NodeAsync))
            : nodes.Where(node => !nodes.Exists(other => other.EngineNodeId() == node.Id));
        var missing = wanted.Where(node => !machines.Exists(machine => machine.NodeId == node.Id)).ToList();
        if (missing.Count > 0)
        {
            const string Advice = "pass --ssh USER@HOST, or name only the other nodes";
            var causes = missing.Select(node => $"{Lookup.NameOf(node)}: no ssh destination answers; {Advice}");
            MachineRun.Refuse([.. causes, .. run.Unreachable.Values]);
        }

        return machines.FindAll(machine => wanted.Any(node => node.Id == machine.NodeId));
    }

    private async Task ShowPlanAsync(List<Machine> due, List<Node> nodes)
    {
        // While a machine is unfinished, the obstacles of the others may end with it. Their turns check again.
        var isResuming = due.Exists(machine => UnfinishedOf(machine) is not null);
        var obstacles = new List<string>();
        var work = (options.Updates ? "install updates, " : "")
            + (options.Command.Length > 0 ? "run the command, " : "");
        var turn = work.Length == 0 ? "reboot" : $"{work}and reboot{(options.IfRequired ? " if required" : "")}";
        foreach (var machine in due)
        {
            var request = new MaintenanceRequest { NodeId = machine.NodeId };
            var plan = await swarm.Maintenance.PlanRebootAsync(request, swarm.Options);
            var action = UnfinishedOf(machine) is null ? turn : "resume";
            machine.Say($"{(run.IsDryRun ? "would" : "will")} {action}");
            _turns[machine].Announce(plan.Effects.Concat(run.IsDryRun ? plan.Waits : []));
            var node = nodes.Find(node => node.Id == machine.NodeId);
            var own = (isResuming ? [] : plan.Obstacles).Append(ObstacleOf(machine, node)).OfType<string>();
            obstacles.AddRange(own.Select(obstacle => $"{machine.Name}: {obstacle}"));
        }

        MachineRun.Refuse(obstacles);
    }

    // A node that is DOWN may need its reboot, but only the user can know.
    private string? ObstacleOf(Machine machine, Node? node) => machine.Facts switch
    {
        { HasSystemd: false } => "it has no running systemd",
        { Architecture.Length: 0 } when options.Updates => "--update needs apt, which it lacks; use --run",
        { StartsAtBoot: false } => "its swarmd would not start at boot; run there: systemctl enable swarmd",
        { Upgrade: not null } => "its upgrade is unfinished; repeat swarmctl cluster upgrade",
        _ when options.Nodes.Length == 0 && UnfinishedOf(machine) is null && TaskFacts.IsDown(node) =>
            "it is DOWN; see swarmctl status, or name the nodes to reboot",
        _ => null,
    };

    private async Task RebootAsync(RollingRestart loop)
    {
        try
        {
            await loop.RunAsync(RankOf, machine => _turns[machine].RunAsync(UnfinishedOf(machine)));
        }
        catch (Exception e) when (e is CommandException or RpcException && !run.Stopping.IsCancellationRequested)
        {
            var cause = e is RpcException call ? SwarmAccess.Describe(call) : e.Message;
            var left = string.Join(", ", loop.Pending.Select(machine => machine.Name));
            throw new CommandException(
                $"{cause}\nThe reboot has stopped. Not finished: {left}.\n{Enrollment.WayForward}");
        }
    }
}
