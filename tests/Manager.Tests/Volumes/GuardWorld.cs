using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using OperationType = SwarmOrleans.Contracts.VolumeOperation.Types.Type;
using Presence = SwarmOrleans.Contracts.ObservedCopy.Types.Presence;

namespace SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

/// <summary>A service "db" with the volume "data", whose agents ask before each start. It begins on node a.</summary>
internal sealed class GuardWorld
{
    public const string Data = "data";

    public ClaimWorld Swarm { get; } = new();

    /// <summary>The nodes that have the volume, and its identity there.</summary>
    public Dictionary<string, CopyIdentity?> Disks { get; } = [];

    public StoreView View => Swarm.View;

    public IReadOnlyList<Symptom> Symptoms => VolumeProblems.Of(View, VolumeBackups.Instance, Data, default).Symptoms;

    public static async Task<GuardWorld> StartAsync(VolumeAffinity affinity)
    {
        var world = new GuardWorld();
        await world.Swarm.DeployAsync(ClaimWorld.Spec("db", Data, affinity: affinity));
        Assert.Equal("a", await world.RestartAsync());
        return world;
    }

    /// <summary>
    /// Replaces the task. Returns the node that the new one starts on and its warnings, or why it waits.
    /// </summary>
    public async Task<string> RestartAsync(string service = "db")
    {
        var before = Swarm.Tasks(service)[0].Id;
        await Swarm.UpdateAsync(service, spec => spec.Task.Container.Args.Add("again"));
        Assert.NotEqual(before, Swarm.Tasks(service)[0].Id);
        return await AdmitAsync(service);
    }

    public async Task<string> AdmitAsync(string service = "db")
    {
        var task = Swarm.Tasks(service)[0];
        if (task.NodeId.Length == 0)
        {
            return task.Status.Err;
        }

        var prepared = await AskAsync(task, wantsUpdates: false);
        if (prepared.WaitReason.Length > 0)
        {
            return prepared.WaitReason;
        }

        Disks.TryAdd(task.NodeId, null);
        Store(task.NodeId, (await AskAsync(task, wantsUpdates: true)).Updates);
        var started = await AskAsync(task, wantsUpdates: false);
        Assert.Empty(started.WaitReason);
        return string.Join("; ", prepared.Warnings.Union(started.Warnings).Prepend(task.NodeId));
    }

    public async Task ReportAsync(params string[] nodes)
    {
        foreach (var node in nodes)
        {
            LocalVolumeResponse response;
            do
            {
                var inventory = new VolumeInventory { HasIdentities = true };
                if (Disks.TryGetValue(node, out var identity))
                {
                    inventory.Local.Add(Data);
                }

                if (identity is not null)
                {
                    inventory.Identities.Add(Data, identity);
                }

                response = await Swarm.Catalog.ReportAsync(node, inventory, default);
                Store(node, response.Updates);
            }
            while (response.Updates.Count > 0);
        }
    }

    /// <summary>Carries out a move, restore or claim as the leader and the agents would.</summary>
    public async Task OperateAsync(OperationType type, string target, bool rollsBack = false)
    {
        var request = new LocalVolumeRequest { Volume = Data, NodeId = target, Force = true };
        var operation = await Swarm.Operations.StartAsync(
            await Swarm.Operations.CheckAsync(type, request, default), request, default);
        await Swarm.SettleAsync();
        if (type == OperationType.Move)
        {
            StagedCopy staged = new(Data, new Dictionary<string, string>(), Disks.GetValueOrDefault(target));
            Swarm.Commit(MoveSwaps.BeforeSwap(View, new VolumeOperation(operation) { Swap = new() }, [staged]));
            var mark = CopyIdentities.SupersededBy(View, operation, Data)!;
            Disks[operation.SourceNodeId] = new CopyIdentity(Disks[operation.SourceNodeId])
            {
                SupersededVersion = mark.SupersededVersion,
            };
        }

        if (type != OperationType.Claim)
        {
            Disks[target] = CopyIdentities.InstalledBy(View, operation, Data);
        }

        if (!rollsBack)
        {
            Swarm.Commit(OperationWrites.Complete(View, View.Find<VolumeOperation>(operation.Id)!));
        }

        var done = new VolumeOperation(View.Find<VolumeOperation>(operation.Id))
        {
            Phase = VolumeOperation.Types.Phase.Done,
        };
        Swarm.Commit(new StoreTransaction().Update(done));
        await Swarm.SettleAsync();
    }

    /// <summary>Restores a cluster backup, and ends the census once these nodes have reported.</summary>
    public async Task RestoreAsync(StoreView backup, params string[] reporting)
    {
        Swarm.Restore(backup);
        await ReportAsync(reporting);
        Swarm.Commit(new StoreTransaction().Update(new Cluster(View.Cluster) { VolumeCensus = 0 }));
    }

    public string[] Switches() => [.. RestoredCopies.SwitchesOf(View, Data).Select(s => $"{s.FromNodeId}>{s.NodeId}")];

    private Task<AdmitTaskResponse> AskAsync(SwarmTask task, bool wantsUpdates)
    {
        var exists = Disks.TryGetValue(task.NodeId, out var identity);
        var copy = new ObservedCopy
        {
            Volume = Data,
            Presence = exists ? Presence.Present : Presence.Missing,
            Identity = identity,
        };
        var request = new AdmitTaskRequest { TaskId = task.Id, Copies = { copy }, WantsUpdates = wantsUpdates };
        return new VolumeAdmissions(Swarm.Store).AdmitAsync(task.NodeId, request, default);
    }

    private void Store(string node, IEnumerable<IdentityUpdate> updates)
    {
        foreach (var update in updates)
        {
            Assert.Equal(Disks[node], update.Previous);
            Disks[node] = update.Next;
        }
    }
}
