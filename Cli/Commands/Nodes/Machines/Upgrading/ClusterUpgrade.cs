using Grpc.Core;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Volumes;
using ControlRpc = SwarmOrleans.Contracts.Control;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary><c>swarmctl cluster upgrade</c>.</summary>
internal sealed class ClusterUpgrade(
    MachineRun run, SwarmAccess swarm, UpgradeOptions options, List<Machine> machines, List<Package> packages)
{
    private static readonly TimeSpan AnswerTimeout = RollingRestart.AnswerTimeout;

    private Build Target => packages[0].Build;

    public static async Task<int> RunAsync(
        MachineRun run, UpgradeOptions options, Inventory inventory, SwarmAccess? selected)
    {
        var source = await PackageSource.OpenAsync(run, options.PackagePath);
        inventory.PackagePath = source.Location;
        var machines = await SwarmMachines.FindAsync(run, options.Urls, inventory, selected);
        var reader = machines.MaxBy(machine => machine.Facts.HasPackage)!;
        var packages = Package.NewestOf(await Package.DescribeAsync(await source.GetFilesAsync(machines), reader));
        var swarm = SwarmMachines.SwarmOf(run, machines);
        await new ClusterUpgrade(run, swarm, options, machines, packages).RunAsync(inventory);
        return 0;
    }

    private Package PackageOf(Machine machine) => Package.For(machine.Facts, packages)!;

    private async Task RunAsync(Inventory inventory)
    {
        if (await swarm.WaitAsync(AnswerTimeout) is { } outage)
        {
            await RepairAsync(outage);
            if (run.IsDryRun)
            {
                return;
            }
        }

        var plan = await PlanAsync();
        await RequireNoObsoleteRestoreAsync();
        await NameWaitingServicesAsync();
        if (!run.IsDryRun)
        {
            await run.OnAllAsync(machines, machine => machine.ClaimAsync());
            await swarm.WaitAsync(AnswerTimeout);
            plan = await PlanAsync();
            await SaveAsync(inventory);
        }

        if (plan.Pending.Count > 0)
        {
            var loop = new RollingRestart(run, swarm, options, plan.Pending);
            await loop.CheckManagersAsync(machine => machine.Facts.Upgrade is not null);
            await UpgradeAsync(plan, loop);
        }

        await ReportAsync(plan);
    }

    private async Task SaveAsync(Inventory inventory)
    {
        if (!run.IsDryRun)
        {
            await new Destinations(run, inventory).SaveAsync(swarm, machines, await swarm.NodesAsync());
        }
    }

    private async Task<UpgradePlan> PlanAsync()
    {
        var plan = new UpgradePlan(await swarm.NodesAsync(), machines, packages);
        if (plan.Obstacles.Count > 0)
        {
            MachineRun.Refuse([.. plan.Obstacles, .. run.Unreachable.Values]);
        }

        return plan;
    }

    private async Task RequireNoObsoleteRestoreAsync()
    {
        var backups = await new BackupControl.BackupControlClient(swarm.Manager).ListBackupsAsync(new(), swarm.Options);
        MachineRun.Refuse(
            from restore in backups.Restores
            where restore.IsObsolete()
            select $"volume {restore.Volume} is being restored in the way of version 0.2.0, which the new version "
                + $"cannot continue; wait for the end, or run \"swarmctl volume cancel {restore.Volume}\"");
    }

    private async Task NameWaitingServicesAsync()
    {
        var client = new ControlRpc.ControlClient(swarm.Manager);
        var nodes = await swarm.NodesAsync();
        if (nodes.Any(node => node.Role == NodeRole.Manager && node.Level() == ProtocolLevels.Oldest))
        {
            var services = (await client.ListServicesAsync(new(), swarm.Options)).Services;
            var clusters = (await client.ListClustersAsync(new(), swarm.Options)).Clusters;
            if (DefaultAffinity.Describe(services, clusters.FirstOrDefault()) is { } waits)
            {
                await run.Output.WriteLineAsync(waits);
            }
        }
    }

    private async Task UpgradeAsync(UpgradePlan plan, RollingRestart loop)
    {
        if (run.IsDryRun)
        {
            await run.Output.WriteLineAsync($"Would save a state backup in {UpgradeBackup.FolderOf(run)}");
            foreach (var machine in plan.Pending)
            {
                var from = machine.Facts.Upgrade?.From ?? machine.Facts.Installed;
                machine.Say($"would upgrade from {from} to {Target}");
            }

            return;
        }

        try
        {
            await run.OnAllAsync(plan.Pending, async machine =>
            {
                await machine.StageAsync(PackageOf(machine));
                await machine.RunAptAsync("download", PackageOf(machine));
            });
            await swarm.WaitAsync(AnswerTimeout);
            await UpgradeBackup.SaveAsync(run, swarm, options.Passphrase);
            await loop.RunAsync(
                UpgradePlan.RankOf,
                machine => new NodeUpgrade(run, swarm, options, machine, PackageOf(machine)).RunAsync());
        }
        catch (Exception e) when (e is CommandException or RpcException && !run.Stopping.IsCancellationRequested)
        {
            var cause = e is RpcException call ? SwarmAccess.Describe(call) : e.Message;
            var left = string.Join(", ", loop.Pending.Select(machine => machine.Name).Concat(plan.Skipped));
            throw new CommandException(
                $"{cause}\nThe upgrade has stopped. Not upgraded: {left}.\n{await WayForwardAsync(loop.Current)}");
        }
    }

    private async Task<string> WayForwardAsync(Machine? failed)
    {
        var outage = await swarm.WaitAsync(AnswerTimeout);
        var quorum = outage is null ? "The swarm has quorum." : $"The swarm does not answer: {outage}.";
        if (failed?.Facts.Upgrade is null)
        {
            return $"{quorum} {Enrollment.WayForward}";
        }

        return $"{quorum} Repeat the command with a working package, or once you have removed the cause: "
            + $"it repairs {failed.Name} first.";
    }

    // With one or two managers, a failed or interrupted upgrade leaves no quorum.
    private async Task RepairAsync(string outage)
    {
        if (machines.Find(machine => machine.IsManager && machine.Facts.Upgrade is not null) is not { } failed)
        {
            throw new CommandException($"the swarm does not answer: {outage}");
        }

        var obstacles = MachineChecks.Installation(failed.Facts, packages, MachineChecks.UpgradeBytes)
            .Concat(machines.Select(machine => UpgradePlan.Downgrade(packages[0], "", machine.Facts)))
            .OfType<string>();
        MachineRun.Refuse(obstacles.Distinct().Select(obstacle => $"{failed.Name}: {obstacle}"));
        var verb = run.IsDryRun ? "would repair" : "repairing";
        failed.Say($"{verb} its unfinished upgrade first, since the swarm does not answer");
        if (run.IsDryRun)
        {
            return;
        }

        try
        {
            await failed.ClaimAsync();
            await new NodeUpgrade(run, swarm, options, failed, PackageOf(failed)).RepairAsync();
            await failed.InspectAsync();
        }
        catch (CommandException e)
        {
            throw new CommandException($"{e.Message}\n{await WayForwardAsync(failed)}");
        }
    }

    private async Task ReportAsync(UpgradePlan plan)
    {
        if (!run.IsDryRun)
        {
            // Nodes may have joined or returned meanwhile.
            await run.OnAllAsync(plan.Pending, machine => machine.InspectAsync());
            plan = await PlanAsync();
            plan.Skipped.AddRange(plan.Pending.Select(machine => $"{machine.Name}: it has changed meanwhile; repeat"));
        }

        foreach (var engine in plan.Engines)
        {
            await run.Output.WriteLineAsync($"{engine}: not upgraded, since it is a Docker engine without swarmd");
        }

        foreach (var failure in run.Unreachable.Values)
        {
            await run.Output.WriteLineAsync($"Warning: {failure}");
        }

        if (plan.Skipped.Count > 0)
        {
            var verb = run.IsDryRun ? "would not be" : "were not";
            throw new CommandException($"these nodes {verb} upgraded:\n  {string.Join("\n  ", plan.Skipped)}");
        }

        if (plan.Pending.Count == 0)
        {
            var nodes = plan.Engines.Count > 0 ? "All other nodes" : "All nodes";
            await run.Output.WriteLineAsync($"{nodes} have {Target}. Next: swarmctl status");
        }
    }
}
