using Grpc.Core;
using SwarmOrleans.Cli.Contexts;
using SwarmOrleans.Cli.Platform;
using SwarmOrleans.CommandLine;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Nodes;

/// <summary><c>swarmctl cluster create</c>.</summary>
internal sealed class ClusterCreation(MachineRun run, string name, bool? encryptsTraffic, Action useContext)
{
    // The service unit reads this record.
    private const string OptionsRecord = "creation-options";

    private readonly Inventory _inventory = new(run.Contexts, name);
    private List<Machine> _machines = [];
    private List<Package> _packages = [];

    /// <summary>Null for the default.</summary>
    public AddressPools? Pools { get; init; }

    private Machine? Founder => _machines.Find(machine => CreationRecord.IsFounder(machine.Facts, name));

    /// <summary>Members keep their roles, so another order adds no managers.</summary>
    public static List<Machine> ManagersOf(List<Machine> machines, Machine first) =>
    [
        .. machines.Where(machine => machine.Facts.Identity?.Role != NodeRole.Worker)
            .OrderByDescending(machine => machine == first || machine.Facts.Identity is not null)
            .Take(machines.Count >= 3 ? 3 : 1),
    ];

    public async Task<int> RunAsync(List<string> urls, string packagePath)
    {
        ContextStore.CheckName(name);
        if (name == ContextStore.Default)
        {
            throw new CommandException("NAME: must not be default, which is the context of the local socket");
        }

        var source = await PackageSource.OpenAsync(run, packagePath);
        _inventory.PackagePath = source.Location;
        _machines = await run.ConnectAsync(urls);
        if (_machines.Find(machine => machine.Facts.Architecture.Length > 0) is { } reader)
        {
            _packages = Package.NewestOf(await Package.DescribeAsync(await source.GetFilesAsync(_machines), reader));
        }

        MachineRun.Refuse(Obstacles());
        if (run.IsDryRun)
        {
            Preview();
            return 0;
        }

        await run.OnAllAsync(_machines, machine => machine.ClaimAsync());
        MachineRun.Refuse(Obstacles());
        try
        {
            return await CreateAsync();
        }
        catch (Exception e) when (e is CommandException or RpcException && !run.Stopping.IsCancellationRequested)
        {
            var cause = e is RpcException call ? SwarmAccess.Describe(call) : e.Message;
            throw new CommandException($"{cause}\n{Enrollment.WayForward}");
        }
    }

    private List<string> Obstacles()
    {
        var founder = Founder;
        var clusterId = founder?.Facts.Identity?.ClusterId ?? "";
        List<string> obstacles = [.. run.Unreachable.Values];
        if (founder is null && obstacles.Count > 0)
        {
            // Only the missing machine may know that the members are of the same swarm.
            var member = _machines.Find(machine => machine.Facts.Identity is not null)?.Facts.Identity;
            return [.. obstacles, .. MachineChecks.Setup(_machines, _packages, member?.ClusterId ?? "")];
        }

        if (run.Contexts.Exists(name) && (clusterId.Length == 0 || clusterId != _inventory.ClusterId))
        {
            var isSameSwarm = _machines.Exists(machine => machine.Facts.Identity?.ClusterId == _inventory.ClusterId);
            obstacles.Add(isSameSwarm
                ? $"swarm {name} already exists; add machines with: swarmctl --context {name} node add USER@HOST"
                : $"context {name} already exists, for other machines; use swarmctl node add, or another NAME");
            clusterId = _inventory.ClusterId;
        }

        obstacles.AddRange(MachineChecks.Setup(_machines, _packages, clusterId));
        foreach (var machine in _machines.Where(machine => machine != founder && machine.Facts.Identity is null))
        {
            if (founder?.Facts.Creation is { IsFinished: true })
            {
                obstacles.Add($"swarm {name} already exists on {founder.Name}; use: swarmctl node add {machine.Name}");
            }
        }

        return obstacles;
    }

    private void Preview()
    {
        var first = Founder ?? _machines[0];
        var managers = ManagersOf(_machines, first);
        var traffic = encryptsTraffic == false ? "unencrypted" : "encrypted";
        foreach (var machine in _machines)
        {
            var join = managers.Contains(machine) ? "join as a manager" : "join as a worker";
            Enrollment.Preview(machine, _packages, machine == first ? $"create a swarm with {traffic} traffic" : join);
        }
    }

    private async Task<int> CreateAsync()
    {
        var first = Founder ?? _machines[0];
        var wasFinished = Founder?.Facts.Creation?.IsFinished == true;
        var managers = ManagersOf(_machines, first);
        await run.OnAllAsync(_machines, machine => Enrollment.InstallAsync(machine, _packages));
        var swarm = await StartAsync(first, managers);
        var record = new CreationRecord(name, (await swarm.ClusterAsync()).Id, wasFinished);
        await first.ChangeAsync("record", "creation", $"{record}");

        await first.ChangeAsync("forget", OptionsRecord);
        RequirePools(await swarm.ClusterAsync(), first);
        var enrollment = new Enrollment(run, swarm, _inventory);
        await enrollment.WaitUntilReadyAsync(first);
        if (!wasFinished || encryptsTraffic is not null)
        {
            await SetEncryptionAsync(swarm, encryptsTraffic ?? true);
        }

        foreach (var machine in _machines.Where(machine => machine != first))
        {
            MachineRun.Refuse(Enrollment.Conflicts(machine, await swarm.NodesAsync()));
            await enrollment.JoinAsync(machine, managers.Contains(machine) ? NodeRole.Manager : NodeRole.Worker);
        }

        await first.ChangeAsync("record", "creation", $"{record with { IsFinished = true }}");
        useContext();
        var status = await FinalCheck.RunAsync(run, swarm, _machines);
        var traffic = (await swarm.ClusterAsync()).TrafficEncryption?.Enabled == true ? "encrypted" : "unencrypted";
        await run.Output.WriteLineAsync($"Swarm {name} runs with {traffic} traffic, and is the current context.");
        await run.Output.WriteLineAsync(status == 0
            ? "Next: swarmctl ingress enable --acme-email YOUR_EMAIL"
            : "It has the problems above. Fix them, and run: swarmctl doctor");
        return status;
    }

    private async Task<SwarmAccess> StartAsync(Machine first, List<Machine> managers)
    {
        if (first.Facts.Identity is null)
        {
            first.Say("creating the swarm");
            await first.ChangeAsync("record", "creation", $"{new CreationRecord(name)}");
            await first.ChangeAsync("record", OptionsRecord, $"SWARMD_CREATION_OPTIONS=\"{Pools}\"");
        }

        // Quorum may need the managers that have joined already.
        var members = managers.Where(machine => machine.Facts.Identity is not null).Prepend(first).Distinct().ToList();
        await run.OnAllAsync(members, machine => machine.ChangeAsync("start_swarmd"));
        await first.AskAsync("wait_for_socket");
        var swarm = new SwarmAccess(run.OpenSwarm([.. members.Select(machine => machine.Url)]), run);
        if (await swarm.WaitAsync(Enrollment.StartTimeout) is { } obstacle)
        {
            throw await first.FailureAsync(obstacle);
        }

        await first.InspectAsync();
        return swarm;
    }

    private void RequirePools(Cluster cluster, Machine first)
    {
        var actual = new AddressPools(cluster.DefaultAddressPool, cluster.SubnetSize);
        if (Pools is not null && $"{Pools}" != $"{actual}")
        {
            throw new CommandException(
                $"the swarm on {first.Name} was created with {actual}, which cannot change; leave out the flags");
        }
    }

    private async Task SetEncryptionAsync(SwarmAccess swarm, bool enabled)
    {
        var state = (await swarm.ClusterAsync()).TrafficEncryption ?? new TrafficEncryption();
        if (state.Enabled == enabled && !state.IsSwitching)
        {
            return;
        }

        var response = await new TrafficControl.TrafficControlClient(swarm.Manager).SetTrafficEncryptionAsync(
            new SetTrafficEncryptionRequest { Enabled = enabled }, cancellationToken: run.Stopping);
        foreach (var warning in response.Warnings)
        {
            await run.Output.WriteLineAsync($"Warning: {warning}");
        }
    }
}
