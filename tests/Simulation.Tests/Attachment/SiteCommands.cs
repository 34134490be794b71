using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Guarding;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>The requests that swarmctl sends for the project's commands.</summary>
internal sealed class SiteCommands(SimWorld world, bool restartsInPlace)
{
    private SwarmStore Store => world.Managers["m1"].Store;

    private LocalVolumeCatalog Catalog => new(Store, world.LocalVolumes);

    public Task UpAsync(IReadOnlyList<FileEntry> file, bool renews)
    {
        var request = new DeployStackRequest { Name = FileEntry.Project, Prune = true };
        request.Services.AddRange(file.Select(SpecOf));
        request.RenewedServices.AddRange(file.Where(_ => renews).Select(entry => entry.Name));
        return new StackDeployments(Store, world.Ids, world.Time).DeployAsync(request, default);
    }

    /// <summary>Removes the services one by one, and waits for those whose nodes answer.</summary>
    /// <param name="onRemoval">Gets each as it is then: it may be rolled back while the command waits.</param>
    public async Task DownAsync(Action<Service> onRemoval)
    {
        var services = Store.Current.All<Service>().Where(service => !service.PendingDelete);
        foreach (var service in services.OrderBy(s => s.Spec.Annotations.Name, StringComparer.Ordinal).ToList())
        {
            onRemoval(Store.Current.Find<Service>(service.Id)!);
            await new Services(Store, world.Ids, world.Time).RemoveAsync(service.Id, default);
            while (Store.Current.Tasks.OfService(service.Id).Any(IsAwaited))
            {
                await world.PauseAsync(0.2);
            }
        }

        try
        {
            await new StackRemovals(Store).RemoveAsync(FileEntry.Project, default);
        }
        catch (UseCaseException e) when (e.Error == UseCaseError.NotFound)
        {
            // Nothing is left.
        }
    }

    /// <summary>The rest of "down -v". It goes on when a node cannot be asked.</summary>
    public async Task DeleteVolumesAsync(IReadOnlySet<string> names)
    {
        var listed = await Catalog.ListAsync(new ListLocalVolumesRequest(), default);
        foreach (var volume in listed.Volumes.Where(v => names.Contains(v.Name) && !LocalMounts.IsBind(v.Name)))
        {
            try
            {
                var request = new LocalVolumeRequest { Volume = volume.Name, NodeId = volume.NodeId };
                await Catalog.RemoveAsync(request, default);
            }
            catch (Exception e) when (e is UseCaseException or NodeStreamException)
            {
                // The command names it among its failures.
            }
        }

        await new StackRemovals(Store).ForgetDataAsync(new ForgetDataRequest { Name = FileEntry.Project }, default);
    }

    public async Task RollBackAsync(ulong number)
    {
        var releases = new StackReleases(Store, world.Ids, world.Time);
        var request = new RollBackStackRequest { Name = FileEntry.Project, Number = number };
        await releases.RollBackAsync(await releases.PrepareAsync(request, default), default);
    }

    public Task SetAvailabilityAsync(string nodeId, NodeSpec.Types.Availability availability)
    {
        var spec = new NodeSpec(Store.Current.Find<Node>(nodeId)!.Spec) { Availability = availability };
        return new Nodes(Store, new VolumeOperator(world, world.Group.Random), world.Time)
            .UpdateAsync(nodeId, Store.Current.Find<Node>(nodeId)!.Meta.Version, spec, default);
    }

    public Task ReleaseAsync(string volume, string nodeId) =>
        Catalog.ReleaseAsync(new LocalVolumeRequest { Volume = volume, NodeId = nodeId }, default);

    public async Task ClaimAsync(string volume, string nodeId)
    {
        var request = new LocalVolumeRequest { Volume = volume, NodeId = nodeId };
        var operations = new VolumeOperations(Store, world.LocalVolumes, VolumeBackups.Instance, world.Ids);
        var operation = await operations.CheckAsync(VolumeOperation.Types.Type.Claim, request, default);
        await operations.StartAsync(operation, request, default);
    }

    private bool IsAwaited(SwarmTask task) => task.Status.State <= TaskState.Running
        && Store.Current.Find<Node>(task.NodeId)?.Status.State == NodeStatus.Types.State.Ready;

    private ServiceSpec SpecOf(FileEntry entry)
    {
        var spec = entry.ToSpec(restartsInPlace);
        if (world.Saboteur.Does(InjectedBug.PreferData))
        {
            spec.Task.Placement = new Placement { VolumeAffinity = VolumeAffinity.Prefer };
        }

        return spec;
    }
}
