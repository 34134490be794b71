using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Objects;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary><c>swarmctl cluster recover</c> after lost quorum: forces one survivor, and gives the lost up.</summary>
/// <param name="run">The command.</param>
/// <param name="context">The swarm's context.</param>
/// <param name="key">Null without autolock.</param>
/// <param name="confirm">Asks a question, and throws unless the user agrees.</param>
internal sealed class QuorumRepair(MachineRun run, string context, UnlockKey? key, Func<string, Task> confirm)
{
    private static readonly TimeSpan ResumeTimeout = TimeSpan.FromSeconds(45);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(20);

    private readonly Inventory _inventory = new(run.Contexts, context);
    private List<Machine> _machines = [];

    private List<Machine> Managers => _machines.FindAll(machine => machine.IsManager);

    public async Task<int> RunAsync(List<string> urls)
    {
        try
        {
            _machines = await SwarmMachines.FindAsync(run, urls, _inventory, selected: null);
        }
        catch (CommandException e) when (run.Unreachable.Count > 0 && !run.HasReachedManager)
        {
            throw new CommandException(
                $"{e.Message}\nFirst check this computer's connection. If every manager is lost for good, run:\n"
                + $"  swarmctl cluster recover {context} USER@FRESH_MACHINE --from TARGET --password-file FILE");
        }

        var chosen = Managers.Find(machine => machine.Facts.Quorum is not null);
        if (chosen is not null && run.IsDryRun)
        {
            chosen.Say("an earlier command has begun here; would resume it");
            return 0;
        }

        if (chosen is null || !await ResumeAsync(chosen))
        {
            var survivors = await SurveyAsync();
            chosen = Managers.Find(machine => machine.NodeId == survivors.Chosen.AnsweredBy)!;
            await ShowAsync(chosen, survivors);
            if (run.IsDryRun)
            {
                return 0;
            }

            await confirm($"Give up {NamesOf(survivors.Lost)}, and make {chosen.Name} the only manager with a vote?");
            await ForceAsync(chosen, survivors);
        }

        return await FinishAsync(chosen);
    }

    private static string NamesOf(IEnumerable<ManagerReport> managers) =>
        string.Join(", ", managers.Select(manager => manager.Hostname).Order(StringComparer.Ordinal));

    private SwarmAccess AccessTo(Machine machine, bool isStale = false) =>
        new(run.OpenSwarm([machine.Url]), run) { AllowsStaleReads = isStale };

    // True if the earlier command has left a leader. Otherwise all is as before it, and the checks begin again.
    private async Task<bool> ResumeAsync(Machine chosen)
    {
        chosen.Say("resuming an earlier command");
        var record = chosen.Facts.Quorum!;
        await chosen.ClaimAsync();
        await chosen.ChangeAsync("start_swarmd");
        var hasLeader = await WaitForLeaderAsync(chosen, ResumeTimeout) is null;
        if (!hasLeader)
        {
            await StartOthersAsync(record);
            return false;
        }

        var swarm = AccessTo(chosen);
        var open = (await LostNodesAsync(swarm, record)).FindAll(node => node.Spec.DesiredRole == NodeRole.Manager);
        if (open.Count > 0)
        {
            await confirm($"The swarm has a leader again. Give up {string.Join(", ", open.Select(Lookup.NameOf))}?");
        }

        return true;
    }

    private async Task<Survivors> SurveyAsync()
    {
        var answers = new List<GetClusterStatusResponse>();
        var silent = new List<string>();
        foreach (var machine in Managers)
        {
            var client = new ClusterStatus.ClusterStatusClient(AccessTo(machine).Manager);
            var obstacle = !machine.Facts.IsServiceActive ? "it does not run" : await run.WaitAsync(AnswerTimeout, Ask);
            if (obstacle is not null)
            {
                silent.Add($"{machine.Name}: its machine answers, but not its swarmd ({obstacle}); start or unlock "
                    + "that, or power the machine off");
            }

            async Task<string?> Ask()
            {
                if (key is not null && !run.IsDryRun)
                {
                    await machine.AskAsync("unlock", key.Text);
                }

                var answer = await client.GetClusterStatusAsync(new(), AccessTo(machine).Options);
                if (!Survivors.HasReadItsLog(answer))
                {
                    return "it is still starting; \"swarmctl status\" on it says why";
                }

                answers.Add(answer);
                return null;
            }
        }

        var survivors = new Survivors(answers);
        MachineRun.Refuse(survivors.HaveLeader || silent.Count == 0 ? survivors.Obstacles() : silent);
        return survivors;
    }

    private async Task ShowAsync(Machine chosen, Survivors survivors)
    {
        var swarm = AccessTo(chosen, isStale: true);
        await RequireForceAsync(chosen, swarm, survivors);
        var lost = (await swarm.NodesAsync()).FindAll(node => survivors.Lost.Exists(m => m.NodeId == node.Id));
        var data = await NodeData.ReadAsync(swarm, lost);
        var destinations = new Destinations(run, _inventory);
        foreach (var node in lost)
        {
            var name = Lookup.NameOf(node);
            var held = data.Of(node);
            await run.Output.WriteLineAsync(held.Count == 0
                ? $"{name}: it holds no data, and is removed for good"
                : $"{name}: it becomes a worker, whose data is unavailable until it returns with its disk:");
            held.ForEach(line => run.Output.WriteLine($"  {line}"));
            if (destinations.Of(node) is { } url)
            {
                OldMachines.WarnOfLife(run, url);
            }
            else
            {
                await run.Output.WriteLineAsync($"Warning: ssh has not tried {name}; make sure that it is powered off");
            }
        }

        chosen.Say("it has the newest log; changes to the swarm that have not reached it are lost");
    }

    private async Task RequireForceAsync(Machine chosen, SwarmAccess swarm, Survivors survivors)
    {
        var open = await chosen.AskAsync(["reachable", .. survivors.Lost.Select(manager => manager.Addr)]);
        var obstacles = survivors.Lost.Where(manager => open.Contains(manager.Addr))
            .Select(manager => $"manager {manager.Hostname} still answers at {manager.Addr}; "
                + "unlock or restart its swarmd, or power it off")
            .ToList();
        if (!chosen.Facts.HasPackage)
        {
            obstacles.Add(
                $"{chosen.Name}: its swarmd is not from the Debian package; see \"Lost quorum\" in the manual");
        }

        if (key is null && (await swarm.ClusterAsync()).Spec.EncryptionConfig?.AutoLockManagers == true)
        {
            obstacles.Add("--unlock-key-file: is required, since the managers are locked after a restart");
        }

        MachineRun.Refuse(obstacles);
    }

    private async Task ForceAsync(Machine chosen, Survivors survivors)
    {
        // The question may have been open for long.
        await run.OnAllAsync(Managers, machine => machine.ClaimAsync());
        if ((await SurveyAsync()).Chosen.AnsweredBy != chosen.NodeId)
        {
            throw new CommandException("another manager has the newest log by now; repeat the command");
        }

        await UpgradeBackup.SaveAsync(run, AccessTo(chosen, isStale: true), passphrase: "");
        var others = Managers.FindAll(machine => machine != chosen);
        var record = new QuorumRecord(survivors.Lost.ConvertAll(m => m.NodeId), others.ConvertAll(m => m.NodeId));
        await run.OnAllAsync(others, machine => machine.ChangeAsync("forget", "quorum"));
        await chosen.ChangeAsync("record", "quorum", $"{record}");
        await run.OnAllAsync(others, machine => machine.ChangeAsync("stop_swarmd"));
        chosen.Say("restarting swarmd as the only member of its Raft group");
        await chosen.ChangeAsync("force_swarmd");
        await chosen.InspectAsync();
        if (await WaitForLeaderAsync(chosen, Enrollment.StartTimeout) is { } obstacle)
        {
            throw await chosen.FailureAsync($"{obstacle}. {Enrollment.WayForward.TrimEnd('.')}");
        }
    }

    private async Task<string?> WaitForLeaderAsync(Machine chosen, TimeSpan timeout)
    {
        await chosen.AskAsync("wait_for_socket");
        return await RecoveryWait.ForLeaderAsync(run, AccessTo(chosen), [chosen], key?.Text ?? "", timeout);
    }

    private async Task<List<Machine>> StartOthersAsync(QuorumRecord record)
    {
        var others = _machines.FindAll(machine => record.OtherIds.Contains(machine.NodeId));
        await run.OnAllAsync(others, async machine =>
        {
            await machine.ClaimAsync();
            await machine.ChangeAsync("start_swarmd");
            await machine.InspectAsync();
        });
        return others;
    }

    // One that has returned meanwhile rejoins by itself.
    private async Task<List<Node>> LostNodesAsync(SwarmAccess swarm, QuorumRecord record)
    {
        var serving = (await swarm.ManagersAsync()).Where(manager => manager.IsReachable).Select(m => m.NodeId);
        var lostIds = record.LostIds.Except(serving).Except(_machines.Select(machine => machine.NodeId)).ToList();
        return (await swarm.NodesAsync()).FindAll(node => lostIds.Contains(node.Id));
    }

    private IEnumerable<string> NextSteps(List<string> kept, int managers)
    {
        foreach (var name in kept)
        {
            var start = key is null ? $"start {name}" : $"start {name} and run \"swarmctl cluster unlock\" there";
            yield return $"{start}, or restore its data with: swarmctl node replace {name} USER@HOST";
        }

        var promotion = kept.Count > 0 ? "\"swarmctl node promote NODE\" or " : "";
        yield return $"the swarm has {(managers == 1 ? "one manager" : $"{managers} managers")} left; "
            + $"add more with {promotion}\"swarmctl node add USER@HOST --manager\"";
    }

    private async Task<int> FinishAsync(Machine chosen)
    {
        var record = chosen.Facts.Quorum!;
        var swarm = AccessTo(chosen);
        try
        {
            var others = await StartOthersAsync(record);
            var kept = await new LostManagers(run, swarm).GiveUpAsync(await LostNodesAsync(swarm, record));
            await RecoveryWait.ForLeaderAsync(run, swarm, others, key?.Text ?? "");
            foreach (var machine in others.Prepend(chosen))
            {
                await new Enrollment(run, swarm, _inventory).WaitUntilReadyAsync(machine);
            }

            var status = await new RecoveryWait(run, swarm).FinishAsync(expectsHealth: kept.Count == 0);
            await chosen.ChangeAsync("forget", "quorum");
            var fault = status == 0 ? "" : ", but has the problems above";
            await run.Output.WriteLineAsync($"Swarm {context} has quorum again{fault}.");
            foreach (var step in NextSteps(kept, others.Count + 1))
            {
                await run.Output.WriteLineAsync($"Next: {step}");
            }

            return status;
        }
        catch (RpcException e) when (!run.Stopping.IsCancellationRequested)
        {
            throw new CommandException($"{SwarmAccess.Describe(e)}\n{Enrollment.WayForward}");
        }
    }
}
