using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;

namespace SwarmOrleans.Control.Volumes;

/// <summary>Keeps the rows of bind paths. No engine lists those, so managers name them to the agent. Pure.</summary>
internal static class BoundCopies
{
    /// <summary>Tells an agent which paths to report.</summary>
    public static void Watch(LocalVolumeResponse response, StoreView view, string nodeId)
    {
        var paths = PathsOn(view, nodeId).Order(StringComparer.Ordinal);
        response.WatchedPaths.AddRange(paths.Take(LocalVolumeCatalog.MaxPerNode));
        response.AwaitsSource = view.LocalVolumes.CopiesOn(nodeId).Any(c => c.IsUnmounted() || c.IsLeftBehind());
    }

    /// <summary>Makes a node's rows match its report.</summary>
    public static void Write(
        StoreTransaction transaction, StoreView view, string nodeId, VolumeInventory inventory, DataUsers users)
    {
        if (inventory.Sources.Count == 0)
        {
            return;
        }

        var used = UsedOn(view, nodeId);
        var read = ReadOn(view, nodeId);
        foreach (var path in PathsOn(view, nodeId).Where(inventory.Sources.ContainsKey))
        {
            var stored = view.LocalVolumes.Copy(nodeId, path);
            var copy = stored?.Clone() ?? CopySources.Blank(nodeId, path);
            CopySources.Observe(view, copy, inventory.Sources[path]);
            ExpectedSources.Report(view, users, copy, inventory);
            if (!used.Contains(path))
            {
                RejoinedBinds.Recognize(transaction, view, copy);
            }

            var isNeeded = used.Contains(path) || copy.ExpectedSource is not null
                || (read.Contains(path) && (stored is not null || copy.HasOwnDisk()));
            if (stored is null)
            {
                if (isNeeded || copy.Mark == Mark.Stale)
                {
                    transaction.Create(copy);
                }
            }
            else if (!isNeeded && !ProtectsData(copy))
            {
                transaction.Remove(stored);
            }
            else if (!copy.Equals(stored))
            {
                transaction.Update(copy);
            }
        }
    }

    // A global service has no claim, and may be deployed again.
    private static bool ProtectsData(VolumeCopy copy) =>
        copy.Mark == Mark.Stale || copy.IsUnmounted() || (copy.HasOwnDisk() && !copy.Source.IsEmpty);

    private static IEnumerable<string> PathsOn(StoreView view, string nodeId) => UsedOn(view, nodeId)
        .Union(ReadOn(view, nodeId))
        .Union(StoredOn(view, nodeId))
        .Union(RejoinedBinds.SoughtOn(view, nodeId).Select(row => row.Volume));

    private static HashSet<string> ReadOn(StoreView view, string nodeId)
    {
        var tasks = view.Tasks.OfNode(nodeId).Where(task => task.IsOnNode());
        return [.. tasks.SelectMany(task => VolumeSources.ReadOnlyBindsOf(task, view.Find<Node>(nodeId)))];
    }

    private static IEnumerable<string> StoredOn(StoreView view, string nodeId) =>
        view.LocalVolumes.CopiesOn(nodeId).Select(copy => copy.Volume).Where(LocalMounts.IsBind);

    private static HashSet<string> UsedOn(StoreView view, string nodeId)
    {
        var mounted = view.Tasks.OfNode(nodeId)
            .Where(task => task.IsOnNode() && LocalMounts.Any(task.Spec))
            .SelectMany(task => VolumeDemand.Of(task, view.Cluster).Volumes, (_, volume) => volume.Name);
        var claimed = view.LocalVolumes.ClaimsOn(nodeId).Select(claim => claim.Volume);
        return [.. claimed.Concat(mounted).Where(LocalMounts.IsBind)];
    }
}
