using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>The cluster volumes that a task waits for, because a DOWN or removed node still has them. Pure.</summary>
internal sealed record LostAttachments(string NodeId, string Cause, Remedy Detach)
{
    /// <summary>Null if there are none.</summary>
    public static LostAttachments? Of(StoreView view, SwarmTask task)
    {
        var mounts = task.Spec?.Container?.Mounts.Where(mount => mount.Type == Mount.Types.Type.Cluster).ToList();
        if (mounts is null or [])
        {
            return null;
        }

        var onNode = view.All<Volume>()
            .Where(volume => mounts.Exists(mount => NeedsItAlone(mount, volume)))
            .SelectMany(volume => volume.PublishStatus, (volume, status) => (volume.Spec.Annotations.Name, status))
            .Where(entry => TaskFacts.IsDown(view.Find<Node>(entry.status.NodeId)))
            .Where(entry => entry.status.State != VolumePublishStatus.Types.State.PendingUnpublish)
            .GroupBy(entry => entry.status.NodeId, entry => entry.Name)
            .MinBy(group => group.Key, StringComparer.Ordinal);
        if (onNode is null)
        {
            return null;
        }

        var volumes = onNode.Order(StringComparer.Ordinal).ToList();
        var names = string.Join(", ", volumes);
        var node = view.NodeName(onNode.Key);
        var state = view.Find<Node>(onNode.Key) is null ? "was removed" : "is down";
        var flag = $"--node {CommandWords.OfNode(view, onNode.Key)}";
        var detach = Remedy.Run(
            $"power {node} off, and only then detach it",
            volumes.Select(volume => $"volume detach {CommandWords.Quote(volume)} {flag}"));
        return new LostAttachments(
            onNode.Key,
            $"node {node}, which {state}, still has cluster volume {names}",
            detach.Losing($"data in {names} if {node} still writes to it"));
    }

    private static bool NeedsItAlone(Mount mount, Volume volume)
    {
        var mode = volume.Spec.AccessMode;
        var isOnlyWriter = mode?.Sharing == VolumeAccessMode.Types.Sharing.OneWriter && !mount.Readonly;
        return VolumeSet.SourcesOf(volume).Contains(mount.Source) && (mode.IsExclusive() || isOnlyWriter);
    }
}
