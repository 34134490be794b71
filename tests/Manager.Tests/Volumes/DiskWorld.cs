using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

/// <summary>A service "db" on node a, whose bind mount or device is /mnt/db on the disk /mnt.</summary>
internal sealed class DiskWorld(string volume)
{
    public const string Bind = "/mnt/db";
    public const string Device = "device";

    public ClaimWorld Swarm { get; } = new();

    public ObservedSource Source { get; set; } = Mounted;

    /// <summary>The agent's watcher has seen a write.</summary>
    public bool HasSeenWrite { get; set; }

    public static ObservedSource Mounted => new() { Path = Bind, MountPoint = "/mnt" };

    public static ObservedSource Unmounted => new() { Path = Bind, MountPoint = "/", IsEmpty = true };

    public Task DeployAsync(Action<ServiceSpec>? change = null)
    {
        var spec = ClaimWorld.Spec("db", volume);
        spec.Task.Placement.Constraints.Add("node.id==a");
        change?.Invoke(spec);
        return Swarm.DeployAsync(spec);
    }

    /// <summary>Why the task waits; empty if it starts.</summary>
    public async Task<string> AdmitAsync() => (await AskAsync()).WaitReason;

    public async Task<AdmitTaskResponse> AskAsync()
    {
        var task = Swarm.Tasks("db")[0];
        var name = task.Spec.Container.Mounts[0].Source;
        var request = new AdmitTaskRequest { TaskId = task.Id, Sources = { [name] = Source } };
        if (name == Device)
        {
            request.Copies.Add(new ObservedCopy { Volume = name });
        }

        return await new VolumeAdmissions(Swarm.Store).AdmitAsync("a", request, default);
    }

    /// <summary>Reports as an agent does: first without the paths that the managers watch.</summary>
    public async Task<LocalVolumeResponse> ReportAsync()
    {
        var inventory = new VolumeInventory { Local = { volume == Device ? [Device] : (string[])[] } };
        var response = await Swarm.Catalog.ReportAsync("a", inventory, default);
        inventory.Sources.Add(response.WatchedPaths.Concat(inventory.Local).ToDictionary(name => name, _ => Source));
        inventory.Written.Add(inventory.Sources.Keys.Where(_ => HasSeenWrite));
        return await Swarm.Catalog.ReportAsync("a", inventory, default);
    }

    public async Task ClaimAsync()
    {
        var request = new LocalVolumeRequest { Volume = volume, NodeId = "a" };
        var claim = await Swarm.Operations.CheckAsync(VolumeOperation.Types.Type.Claim, request, default);
        claim = await Swarm.Operations.StartAsync(claim, request, default);
        await Swarm.SettleAsync();
        Swarm.Commit(OperationWrites.Complete(Swarm.View, claim));
        await Swarm.SettleAsync();
    }

    public async Task RemoveAsync()
    {
        Swarm.Commit(new StoreTransaction().Update(new Service(Swarm.Service("db")) { PendingDelete = true }));
        await Swarm.SettleAsync();
    }
}
