using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;

namespace SwarmOrleans.Control.Volumes;

/// <summary>Lists, releases and removes local volumes, and records what agents report.</summary>
public sealed class LocalVolumeCatalog(ISwarmStore store, IVolumeAgents agents)
{
    /// <summary>The most named volumes that a node may report.</summary>
    public const int MaxPerNode = 10_000;

    private const int MaxConcurrentNodes = 32;

    /// <summary>The volumes of all nodes. A node that cannot be asked is listed from the store, with a warning.</summary>
    public async Task<ListLocalVolumesResponse> ListAsync(ListLocalVolumesRequest request, CancellationToken cancellationToken)
    {
        var view = await store.ViewAsync(cancellationToken);
        var response = new ListLocalVolumesResponse { Volumes = { LocalVolumeQueries.List(view, request.Volume, request.NodeId) } };
        foreach (var nodes in response.Volumes.Where(v => request.Details && !LocalMounts.IsBind(v.Name)).GroupBy(v => v.NodeId).Chunk(MaxConcurrentNodes))
        {
            response.Warnings.AddRange((await Task.WhenAll(nodes.Select(volumes => AddDetailsAsync(view, volumes, cancellationToken)))).OfType<string>());
        }

        return response;
    }

    /// <summary>Deletes a copy's claims, so that their tasks may start elsewhere.</summary>
    public async Task ReleaseAsync(LocalVolumeRequest request, CancellationToken cancellationToken) => await store.DecideAsync(
        await store.ViewAsync(cancellationToken),
        view =>
        {
            var volume = Unused(view, request);
            var copy = view.LocalVolumes.Copy(volume.NodeId, volume.Name);
            var lacksData = copy is not null && (copy.IsMissing || copy.IsUnmounted() || copy.IsReplaced());
            if (lacksData || LocalMounts.IsBind(volume.Name))
            {
                return copy is null ? RemoveClaims(view, volume) : RemoveClaims(view, volume).Remove(copy);
            }

            return RemoveClaims(view, volume).SetMark(view, volume.NodeId, volume.Name, Mark.Stale, "released");
        },
        cancellationToken);

    /// <summary>Deletes a copy with its data.</summary>
    public async Task RemoveAsync(LocalVolumeRequest request, CancellationToken cancellationToken)
    {
        OperationPlans.RequireName(request.Volume);
        var view = await store.ViewAsync(cancellationToken);
        var volume = request.NodeId.Length > 0 ? Unused(view, request) : throw UseCaseException.Invalid("node_id is required");
        if (!request.Force && volume.State == LocalVolume.Types.State.Claimed
            && ClaimsOn(view, volume).FirstOrDefault(c => view.FindByName<Service>(c.Service) is { PendingDelete: false }) is { } claim)
        {
            throw UseCaseException.Precondition($"volume {volume.Name} on {volume.NodeName} is claimed by service {claim.Service}; use --force to delete its data");
        }

        OperationPlans.RequireAgent(view, volume.NodeId);
        await agents.RemoveAsync(volume.NodeId, volume.Name, cancellationToken);
        await store.DecideAsync(
            store.Current, now => now.LocalVolumes.Copy(volume.NodeId, volume.Name) is { } copy ? RemoveClaims(now, volume).Remove(copy) : RemoveClaims(now, volume), cancellationToken);
    }

    /// <summary>
    /// Makes a node's copies match its agent's report, and returns the identities that it is to store.
    /// </summary>
    public async Task<LocalVolumeResponse> ReportAsync(
        string nodeId, VolumeInventory inventory, CancellationToken cancellationToken)
    {
        if (inventory.Local.Count + inventory.Remote.Count > MaxPerNode)
        {
            throw UseCaseException.Invalid($"a node can report at most {MaxPerNode} named volumes");
        }

        foreach (var identity in inventory.Identities.Values)
        {
            InventoryWrites.RequireValid(identity);
        }

        CopySources.RequireValid(inventory.Sources.Values);
        var view = store.Current;
        if (!InventoryWrites.Of(view, nodeId, inventory).IsEmpty)
        {
            await store.DecideAsync(
                view,
                now => InventoryWrites.Of(now, nodeId, inventory).RequireExists<Node>(nodeId),
                cancellationToken);
            view = store.Current;
        }

        var response = new LocalVolumeResponse();
        BoundCopies.Watch(response, view, nodeId);
        ExpectedSources.Watch(response, view, nodeId);
        if (inventory.HasIdentities)
        {
            response.Updates.AddRange(InventoryWrites.UpdatesFor(view, nodeId));
        }

        return response;
    }

    // A bind mount can be released while it is in use, because that has to precede a move of the task's volumes.
    private static LocalVolume Unused(StoreView view, LocalVolumeRequest request)
    {
        var volume = LocalVolumeQueries.Resolve(view, request.Volume, request.NodeId, "--node");
        OperationPlans.RequireUnlocked(view, volume.NodeId, volume.Name);
        RestoreFacts.RequireNoRestoreOf(view, volume.NodeId, volume.Name);
        return volume.Users.Count == 0 || LocalMounts.IsBind(volume.Name)
            ? volume
            : throw UseCaseException.Precondition($"volume {volume.Name} on {volume.NodeName} is in use by {string.Join(", ", volume.Users)}").Because(ErrorReason.InUse);
    }

    private static IEnumerable<VolumeClaim> ClaimsOn(StoreView view, LocalVolume volume) => view.LocalVolumes.ClaimsOn(volume.NodeId).Where(c => c.Volume == volume.Name);

    private static StoreTransaction RemoveClaims(StoreView view, LocalVolume volume) =>
        ClaimsOn(view, volume).Aggregate(new StoreTransaction().RequireUnlocked(volume.NodeId, volume.Name), (transaction, claim) => transaction.Remove(claim));

    // Returns a warning, or null.
    private async Task<string?> AddDetailsAsync(StoreView view, IGrouping<string, LocalVolume> volumes, CancellationToken cancellationToken)
    {
        try
        {
            OperationPlans.RequireAgent(view, volumes.Key);
            var node = await agents.InspectAsync(volumes.Key, volumes.Select(v => v.Name), measure: true, cancellationToken);
            foreach (var (volume, details) in volumes.Join(node.Volumes, v => v.Name, d => d.Name, (v, d) => (v, d)))
            {
                volume.Mountpoint = details.Mountpoint;
                volume.Labels.MergeFrom(details.Labels);
                volume.Users.AddRange(details.Containers);
                if (details.HasSizeBytes)
                {
                    volume.SizeBytes = details.SizeBytes;
                }
            }

            return node.Problem.Length > 0 ? $"node {view.NodeName(volumes.Key)}: {node.Problem}" : null;
        }
        catch (Exception e) when (e is NodeStreamException or UseCaseException)
        {
            return $"sizes on {view.NodeName(volumes.Key)} are unknown: {e.Message}";
        }
    }
}
