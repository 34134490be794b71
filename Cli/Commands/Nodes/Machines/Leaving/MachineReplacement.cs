using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Cli.Commands.Backups;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Nodes;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary><c>swarmctl node replace</c>. The dead node keeps its role and labels until it is removed, last.</summary>
/// <param name="run">The command.</param>
/// <param name="swarm">The swarm.</param>
/// <param name="inventory">Of the selected context.</param>
/// <param name="confirm">Asks a question, and throws unless the user agrees.</param>
/// <param name="finishRestore">Follows a restore, and throws unless it succeeds.</param>
internal sealed class MachineReplacement(
    MachineRun run,
    SwarmAccess swarm,
    Inventory inventory,
    Func<string, Task> confirm,
    Func<VolumeRestore, Task> finishRestore)
{
    private static readonly TimeSpan DemotionTimeout = TimeSpan.FromMinutes(2);
    private static readonly TimeSpan ServiceTimeout = TimeSpan.FromMinutes(3);

    private readonly RestoreControl.RestoreControlClient _restores = new(swarm.Manager);

    /// <summary>Each volume gets its newest data, and not that of a common run.</summary>
    public bool TakesNewest { get; init; }

    public async Task<int> RunAsync(string name, string url, string? packagePath)
    {
        var dead = await FindAsync(name);
        var plan = await swarm.Maintenance.PlanReplacementAsync(new() { NodeId = dead.Id }, swarm.Options);
        MachineRun.Refuse(plan.Obstacles);
        await RequireSilenceAsync(dead, url);

        var role = dead.Replacement?.Role ?? dead.Spec.DesiredRole;
        var addition = new NodeAddition(run, swarm, inventory, role) { ReplacedNodeId = dead.Id };
        var machine = await addition.JoinAsync(url, packagePath, found => BeginAsync(dead, found, plan));
        if (run.IsDryRun)
        {
            machine.Say($"would get the labels and the backups of {Lookup.NameOf(dead)}, which would be removed");
            return 0;
        }

        // The installation has taken minutes.
        await RequireSilenceAsync(dead, url);
        await RestoreAsync(dead, machine, plan);
        machine.Say("waiting until the services are ready");
        var outage = await WaitForServicesAsync(slot => NeedsStart(slot, dead));
        var unstarted = (await AssessAsync()).FindAll(service => service.Slots.Any(slot => NeedsStart(slot, dead)));
        await swarm.RemoveAsync(dead, force: false);
        await run.Output.WriteLineAsync($"{Lookup.NameOf(dead)}: removed, so no restore can be undone to its data");
        foreach (var service in unstarted.Select(assessed => assessed.Service).Where(service => !service.IsStopped()))
        {
            await swarm.StartAsync(service);
        }

        outage ??= await WaitForServicesAsync(_ => false);
        inventory.Save([], await swarm.NodesAsync());
        var status = await FinalCheck.RunAsync(run, swarm, [machine]);
        var fault = outage ?? (status == 0 ? null : "the check above has found problems");
        var result = $"{machine.Name} has replaced node {Lookup.NameOf(dead)}";
        await run.Output.WriteLineAsync($"{result}{(fault is null ? "" : $", but {fault}")}. Next: swarmctl status");
        return fault is null ? 0 : 1;
    }

    // The new machine may have the same host name, and have joined already.
    private async Task<Node> FindAsync(string name)
    {
        var named = (await swarm.NodesAsync())
            .FindAll(node => Lookup.NameOf(node).Equals(name, StringComparison.OrdinalIgnoreCase));
        return named.FindAll(node => node.Replacement is not null) is [var begun] ? begun : await swarm.NodeAsync(name);
    }

    // The managers' probes do not find a machine whose Docker or network daemon is down too.
    private async Task RequireSilenceAsync(Node dead, string newUrl)
    {
        if (new Destinations(run, inventory).Of(dead) is not { } url || url == newUrl)
        {
            return;
        }

        await run.Output.WriteLineAsync($"{SshUrl.NameOf(url)}: checking that the old machine does not answer");
        if (await run.ConnectAsync([url]) is [var old] && old.NodeId == dead.Id)
        {
            MachineRun.Refuse([$"{old.Name}: the old machine still answers; start its swarmd, or power it off"]);
        }

        var cause = run.Unreachable.GetValueOrDefault(url, "");
        string[] signsOfLife = ["Permission denied", "Host key verif", "sudo"];
        if (signsOfLife.Any(sign => cause.Contains(sign, StringComparison.Ordinal)))
        {
            run.ShowProgress("Warning: some machine answers there; make sure that the old one is powered off");
        }
    }

    private async Task BeginAsync(Node dead, Machine machine, MaintenancePlan plan)
    {
        var name = Lookup.NameOf(dead);
        if (machine.Facts.Identity is not null && dead.Replacement?.Hostname != machine.Facts.Hostname)
        {
            throw new CommandException(
                $"{machine.Name} is a member already; to restore there, see: swarmctl backup restore --lost-node");
        }

        foreach (var effect in plan.Effects.DefaultIfEmpty("no service waits for data that is left on it"))
        {
            await run.Output.WriteLineAsync($"{name}: {effect}");
        }

        if (run.IsDryRun)
        {
            return;
        }

        await confirm($"Replace {name} with {machine.Name}?");
        var request = new ReplaceNodeRequest { NodeId = dead.Id, Hostname = machine.Facts.Hostname };
        await swarm.Maintenance.ReplaceNodeAsync(request, swarm.Options);
        var obstacle = await run.WaitAsync(DemotionTimeout, async () =>
        {
            var isMember = (await swarm.NodeAsync(dead.Id)).ManagerStatus is not null;
            return isMember ? $"{name} is demoted, but still in the Raft group; see swarmctl cluster status" : null;
        });
        MachineRun.Refuse(obstacle is null ? [] : [obstacle]);
    }

    private async Task RestoreAsync(Node dead, Machine machine, MaintenancePlan shown)
    {
        var request = new ReplaceNodeRequest
        {
            NodeId = dead.Id,
            Hostname = machine.Facts.Hostname,
            SuccessorId = machine.NodeId,
        };
        var plan = await swarm.Maintenance.ReplaceNodeAsync(request, swarm.Options);
        foreach (var id in plan.RestoreIds.ToList())
        {
            await finishRestore((await _restores.GetRestoreAsync(new() { Id = id }, swarm.Options)).Volumes[0]);
            plan = await swarm.Maintenance.ReplaceNodeAsync(request, swarm.Options);
        }

        if (plan.BackupTimes.Count == 0)
        {
            return;
        }

        var needsNode = plan.BackupTimes.Values.Any(time => time.Seconds > 0);
        var started = await StartRestoresAsync(dead, needsNode ? machine.NodeId : "", shown);
        foreach (var first in started.Volumes.Where(row => row.Plan is not null))
        {
            await finishRestore(first);
        }

        if (started.Refusals.Count > 0)
        {
            throw new CommandException($"{string.Join('\n', started.Refusals)}\n{Enrollment.WayForward}");
        }
    }

    private async Task<VolumeRestoreList> StartRestoresAsync(Node dead, string targetId, MaintenancePlan shown)
    {
        var request = new StartRestoreRequest
        {
            LostNodeId = dead.Id,
            NodeId = targetId,
            SeparatesProjects = true,
            DryRun = true,
            Newest = TakesNewest,
        };
        var rows = (await _restores.StartRestoreAsync(request, cancellationToken: run.Stopping)).Volumes;
        RestoreReport.WritePlan(run.Output, rows, run.Time.GetUtcNow());
        foreach (var row in rows)
        {
            RestoreReport.WriteWarnings(run.Output, row);
        }

        // The volumes of a project come from one run, which need not be the last of each.
        request.Force = rows.Any(row => row.Progress.ReplacesData);
        if (request.Force || rows.Any(row => IsOlder(row, shown.BackupTimes.GetValueOrDefault(row.Volume))))
        {
            await confirm("This sets present data aside, or goes further back than shown. Restore it?");
        }

        request.DryRun = false;
        request.Snapshots.AddRange(rows.Select(row => row.Snapshot?.Id).OfType<string>());
        return await _restores.StartRestoreAsync(request, cancellationToken: run.Stopping);
    }

    private static bool IsOlder(VolumeRestore row, Timestamp? shown) => row.Snapshot?.Time.Seconds < shown?.Seconds;

    // It ran when the node died, and has no restart policy.
    private static bool NeedsStart(SlotAssessment slot, Node dead) =>
        slot.IsFinal
        && slot.Task.NodeId == dead.Id
        && !slot.Task.HasEndedItself()
        && slot.Task.Lifecycle()?.Phase != ContainerLifecycle.Types.Phase.Stopped;

    private async Task<List<ServiceAssessment>> AssessAsync()
    {
        var services = (await swarm.Control.ListServicesAsync(new(), swarm.Options)).Services;
        return await swarm.AssessAsync(services.Where(service => service.IsReplicated()).Select(s => s.Id));
    }

    private Task<string?> WaitForServicesAsync(Predicate<SlotAssessment> isExcused) =>
        run.WaitAsync(ServiceTimeout, async () =>
        {
            foreach (var assessed in await AssessAsync())
            {
                var excused = assessed.Slots.Count(slot => slot.Phase == SlotPhase.Completed || isExcused(slot));
                var needed = (uint)Math.Max(0, (long)assessed.Desired - excused);
                if (ServingReplicas.ShortfallOf(assessed, needed) is { } shortfall)
                {
                    run.ShowProgress(shortfall);
                    return shortfall;
                }
            }

            return null;
        });
}
