using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Nodes;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary>One machine's turn in <c>cluster reboot</c>, from where its record says that it is.</summary>
internal sealed class NodeReboot(MachineRun run, SwarmAccess swarm, RebootOptions options, Machine machine)
{
    private static readonly TimeSpan ObstacleTimeout = TimeSpan.FromMinutes(3);

    // Longer than the lease of an interrupted reboot.
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromMinutes(35);

    // A database may have a log to replay.
    private readonly RestartWatch _watch = new(run, swarm, options, machine) { Timeout = TimeSpan.FromMinutes(10) };
    private readonly MaintenanceRequest _request = new() { NodeId = machine.NodeId };
    private readonly HashSet<string> _started = [];
    private readonly HashSet<string> _shown = [];

    /// <param name="record">Of an unfinished turn; null for none.</param>
    public async Task RunAsync(RebootRecord? record)
    {
        try
        {
            await TakeTurnAsync(record);
        }
        catch (CommandException e) when (!e.Message.Contains("has taken over", StringComparison.Ordinal))
        {
            // A command that has taken over the machine has its lease too.
            await ReleaseAsync();
            throw;
        }
    }

    /// <summary>Prints what the user has not been told of this machine yet.</summary>
    public void Announce(IEnumerable<string> effects)
    {
        foreach (var effect in effects.Where(_shown.Add))
        {
            machine.Say($"Warning: {effect}");
        }
    }

    private async Task TakeTurnAsync(RebootRecord? record)
    {
        if (record is not null)
        {
            machine.Say("resuming its unfinished reboot");
        }

        await machine.InspectAsync();
        if (record is not { BootId.Length: > 0 } || record.Fingerprint != options.Fingerprint)
        {
            record = await PrepareAsync(record);
        }

        if (record.BootId == machine.Facts.BootId)
        {
            await RebootAsync(record.BootId);
        }

        machine.Say("waiting until its tasks serve");
        await _watch.UntilHealthyAsync(record.KnownProblems, _ => FindShortfallAsync(record));
        if (await ReleaseAsync() is { } outage)
        {
            throw new CommandException(outage);
        }

        await SaveAsync(record with { IsDone = true });
        machine.Say(record.BootId.Length > 0 ? "rebooted" : "needs no reboot");
        if (options.Updates && machine.Facts.NewerKernel is { Length: > 0 } kernel)
        {
            machine.Say($"Warning: it has not booted its newest kernel, {kernel}; check its boot loader");
        }
    }

    // A corrected command is judged against the state before the one that has failed.
    private async Task<RebootRecord> PrepareAsync(RebootRecord? record)
    {
        var plan = await LeaseAsync();
        if (record?.Fingerprint != options.Fingerprint)
        {
            record = new RebootRecord(options.Fingerprint, run.Time.GetUtcNow().ToUnixTimeSeconds())
            {
                Serving = record?.Serving ?? plan.Serving.ToDictionary(),
                KnownProblems = record?.KnownProblems ?? RestartVerdict.KnownProblems(await swarm.DiagnoseAsync()),
            };
            await SaveAsync(record);
        }

        if (options.Updates)
        {
            await SystemUpdate.RunAsync(machine);
        }

        if (options.Command.Length > 0)
        {
            await machine.AskAsync("wait_for_dpkg");
            await machine.ChangeAsync("run_command", $"{record.Fingerprint}-{record.Time}", options.Command);
            await machine.InspectAsync();
        }

        if (options.Reboots(machine.Facts))
        {
            record = record with { BootId = machine.Facts.BootId };
            await SaveAsync(record);
        }

        return record;
    }

    private async Task RebootAsync(string bootId)
    {
        await machine.AskAsync("wait_for_dpkg");

        // The command may have taken long.
        await LeaseAsync();
        var identity = machine.Facts.Identity;
        machine.Say("rebooting");
        try
        {
            await machine.ChangeAsync("reboot_machine");
        }
        catch (CommandException) when (machine.HasLostConnection)
        {
            // The shutdown can end the session before it has answered.
        }

        await BootWait.RunAsync(run, machine.Name, async () =>
        {
            await machine.ReconnectAsync();
            return machine.Facts.BootId != bootId;
        });
        if (machine.NodeId != _request.NodeId || machine.Facts.Identity?.ClusterId != identity?.ClusterId)
        {
            throw new CommandException($"{machine.Name}: it has come back without its identity; check its disks");
        }

        await machine.AskAsync("reclaim", run.Id);
    }

    // Work on data ends by itself, so it gets more time than an obstacle.
    private async Task<MaintenancePlan> LeaseAsync()
    {
        var plan = new MaintenancePlan();
        var began = run.Time.GetTimestamp();
        while (await run.WaitAsync(ObstacleTimeout, TryAsync) is { } obstacle)
        {
            if (!plan.Waits.Contains(obstacle) || run.Time.GetElapsedTime(began) > WaitTimeout)
            {
                throw new CommandException($"{machine.Name} was not rebooted: {obstacle}");
            }
        }

        Announce(plan.Effects);
        return plan;

        async Task<string?> TryAsync()
        {
            // The user's command may have restarted swarmd.
            await _watch.UnlockAsync();
            plan = await swarm.Maintenance.PlanRebootAsync(_request, swarm.Options);
            await RebalanceAsync(plan);
            var found = await _watch.FindQuorumRiskAsync() ?? plan.Obstacles.Concat(plan.Waits).FirstOrDefault();
            if (found is not null)
            {
                run.ShowProgress($"{machine.Name}: waiting: {found}");
                return found;
            }

            plan = await swarm.Maintenance.BeginRebootAsync(_request, swarm.Options);
            return null;
        }
    }

    private async Task RebalanceAsync(MaintenancePlan plan)
    {
        foreach (var id in plan.CrowdedServiceIds)
        {
            var stored = await swarm.Control.GetServiceAsync(new GetServiceRequest { ServiceId = id }, swarm.Options);
            var request = new UpdateServiceRequest
            {
                ServiceId = id,
                ServiceVersion = stored.Service.Meta.Version,
                Rollout = RolloutAction.Rebalance,
            };
            await swarm.Control.UpdateServiceAsync(request, swarm.Options);
        }
    }

    private async Task<string?> FindShortfallAsync(RebootRecord before)
    {
        string? first = null;
        foreach (var assessed in await swarm.AssessAsync(before.Serving.Keys))
        {
            var service = assessed.Service;
            var shortfall = ServingReplicas.ShortfallOf(assessed, before.Serving[service.Id]);
            first ??= shortfall;
            if (shortfall is not null && assessed.Slots.Any(StaysDown) && !_started.Contains(service.Id))
            {
                await swarm.StartAsync(service);
                _started.Add(service.Id);
            }
        }

        if (first is not null)
        {
            run.ShowProgress($"{machine.Name}: {first}");
        }

        return first;
    }

    private bool StaysDown(SlotAssessment slot) =>
        slot.Task.NodeId == _request.NodeId
        && (slot.Obstacle == SlotObstacle.Stopped || (slot.IsFinal && slot.Task.HasEnded()));

    private Task<List<string>> SaveAsync(RebootRecord record) => machine.ChangeAsync("record", "reboot", $"{record}");

    // Returns why the lease stays until it ends.
    private Task<string?> ReleaseAsync() => run.WaitAsync(RollingRestart.AnswerTimeout, async () =>
    {
        await swarm.Maintenance.EndRebootAsync(_request, swarm.Options);
        return null;
    });
}
