using Grpc.Core;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary><c>swarmctl node retire</c>: follows the managers' part, and then has the machine leave.</summary>
internal sealed class MachineRetirement(MachineRun run, SwarmAccess swarm, Inventory inventory, Node node)
{
    private const int MaxAttempts = 10;

    private static readonly TimeSpan OutageTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(35);

    // Agents measure the volumes.
    private static readonly TimeSpan PlanTimeout = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(2);

    private readonly string _name = Lookup.NameOf(node);

    private CallOptions PlanOptions => swarm.Options.WithDeadline(run.Time.GetUtcNow().UtcDateTime + PlanTimeout);

    /// <param name="request">With the user's overrides.</param>
    /// <param name="url">The ssh destination on the command line; null for none.</param>
    public async Task<int> RunAsync(RetireNodeRequest request, string? url)
    {
        var machine = await FindMachineAsync(url);
        await CheckAsync(request);
        if (run.IsDryRun)
        {
            var demotion = NodeHealth.IsManager(node) ? " be demoted," : "";
            Say($"would be drained,{demotion} leave and be removed");
            return 0;
        }

        await BeginAsync(request);
        Say($"retiring; the managers go on without this command, until: swarmctl node retire {_name} --cancel");
        await FollowAsync();
        await LeaveAsync(machine);
        await swarm.RemoveAsync(node, force: machine is not null);
        inventory.Save([], await swarm.NodesAsync());
        await run.Output.WriteLineAsync($"Node {_name} is retired. Its volumes and files stay on its disk.");
        return 0;
    }

    public async Task<int> CancelAsync()
    {
        var request = new MaintenanceRequest { NodeId = node.Id };
        Warn((await swarm.Maintenance.CancelRetirementAsync(request, swarm.Options)).Effects);
        await run.Output.WriteLineAsync(
            $"The retirement of {_name} is cancelled. Tasks and volumes that have moved stay where they are.");
        return 0;
    }

    private void Say(string text) => run.ShowProgress($"{_name}: {text}");

    private void Warn(IEnumerable<string> effects)
    {
        foreach (var effect in effects)
        {
            Say($"Warning: {effect}");
        }
    }

    private bool IsOwn(Machine machine, string clusterId) => machine.Facts.Identity is { } identity
        ? identity.NodeId == node.Id && identity.ClusterId == clusterId
        : machine.Facts.RetiredNodeId == node.Id;

    private async Task<Machine?> FindMachineAsync(string? given)
    {
        var clusterId = (await swarm.ClusterAsync()).Id;
        var destinations = new Destinations(run, inventory);
        var known = given ?? destinations.Of(node);
        var machines = await run.ConnectAsync(known is null ? inventory.Endpoints : [known]);
        var own = machines.Find(machine => IsOwn(machine, clusterId));
        var stranger = own is null && known is not null ? machines.FirstOrDefault() : null;
        if (stranger is not null && (given is not null || !TaskFacts.IsDown(node)))
        {
            MachineRun.Refuse([$"{stranger.Name}: it is not node {_name} of this swarm; pass --ssh USER@HOST"]);
        }

        MachineRun.Refuse(given is null ? [] : run.Unreachable.Values);
        if (own is not { Facts: { HasSystemd: true, HasPackage: true } })
        {
            Warn(run.Unreachable.Values);
            Warn(["ssh does not reach it, or it lacks the Debian package, so this command cannot make it leave"]);
            return null;
        }

        if (!run.IsDryRun && own.Facts.Identity is not null)
        {
            run.GivenUrls.UnionWith(given is null ? [] : [given]);
            await destinations.SaveAsync(swarm, [own], await swarm.NodesAsync());
        }

        return own;
    }

    private async Task CheckAsync(RetireNodeRequest request)
    {
        var began = run.Time.GetTimestamp();
        var plan = await swarm.Maintenance.PlanRetirementAsync(request, PlanOptions);

        // An obstacle may end with the work that is waited for.
        while (plan.Waits is [var wait, ..] && !run.IsDryRun)
        {
            MachineRun.Refuse(run.Time.GetElapsedTime(began) > WaitTimeout ? plan.Waits : []);
            Say($"waiting: {wait}");
            await Task.Delay(PollInterval, run.Time, run.Stopping);
            plan = await swarm.Maintenance.PlanRetirementAsync(request, PlanOptions);
        }

        Warn(plan.Effects.Concat(plan.Waits));
        MachineRun.Refuse(plan.Obstacles.Select(obstacle => $"{_name}: {obstacle}"));
    }

    private async Task BeginAsync(RetireNodeRequest request)
    {
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                await swarm.Maintenance.RetireNodeAsync(request, PlanOptions);
                return;
            }
            catch (RpcException e) when (e.StatusCode == StatusCode.FailedPrecondition && attempt < MaxAttempts)
            {
                // A backup may have begun since the check, which waits for it, and refuses a lasting obstacle.
                await CheckAsync(request);
            }
        }
    }

    private async Task FollowAsync()
    {
        while ((await ReadAsync()).Retirement is { CanLeave: false } retirement)
        {
            if (retirement.HasFailed)
            {
                throw new CommandException($"the retirement has stopped: {retirement.Note}\n{Enrollment.WayForward}");
            }

            if (retirement.Note.Length > 0)
            {
                Say(retirement.Note);
            }

            await Task.Delay(PollInterval, run.Time, run.Stopping);
        }
    }

    private async Task<Node> ReadAsync()
    {
        Node? current = null;
        var outage = await run.WaitAsync(OutageTimeout, async () =>
        {
            current = (await swarm.NodesAsync()).Find(other => other.Id == node.Id);
            return null;
        });
        if (outage is not null)
        {
            throw new CommandException($"{outage}\nThe retirement goes on; repeat the command at another manager.");
        }

        return current switch
        {
            null => throw new CommandException($"another command has removed node {_name}"),
            { Retirement: null } => throw new CommandException($"the retirement of {_name} was cancelled"),
            _ => current,
        };
    }

    private async Task LeaveAsync(Machine? machine)
    {
        // A record may have been pointed at the machine since the start.
        var again = await swarm.Maintenance.PlanRetirementAsync(new() { NodeId = node.Id }, PlanOptions);
        MachineRun.Refuse(again.Obstacles.Select(obstacle => $"{_name}: {obstacle}"));
        if (machine is not null)
        {
            await machine.ClaimAsync();
            await ReadAsync();
            machine.Say("leaving the swarm");
            await machine.ChangeAsync("leave_swarm", node.Id);
        }
        else if (!TaskFacts.IsDown(await ReadAsync()))
        {
            throw new CommandException(
                $"{_name} is a drained worker now, and has yet to leave. Repeat the command with --ssh USER@HOST, "
                + "or when the node is DOWN after you have run there: systemctl disable --now swarmd; swarmd leave");
        }
    }
}
