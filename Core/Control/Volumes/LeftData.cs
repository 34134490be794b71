using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Volumes;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The data that the removal of a service or a node leaves behind (ADM-4). Pure.</summary>
public static class LeftData
{
    private const int MaxVolumes = 50;

    /// <summary>Warnings for the removal of a node, from the view before it.</summary>
    public static IEnumerable<string> OfNode(StoreView view, string nodeId)
    {
        var written = view.LocalVolumes.ClaimsOn(nodeId).Where(claim => claim.Role == VolumeClaim.Types.Role.Writer);
        var unique = view.LocalVolumes.CopiesOn(nodeId)
            .Where(copy => copy is { Mark: VolumeCopy.Types.Mark.Found or VolumeCopy.Types.Mark.Chosen })
            .Where(copy => !copy.IsMissing && view.LocalVolumes.CopiesOf(copy.Volume).All(c => c.NodeId == nodeId));
        var volumes = written.Select(claim => claim.Volume).Order(StringComparer.Ordinal)
            .Union(unique.Select(copy => copy.Volume).Order(StringComparer.Ordinal))
            .ToList();
        foreach (var volume in volumes.Take(MaxVolumes))
        {
            var copy = view.LocalVolumes.Copy(nodeId, volume);
            var origin = copy is { Mark: VolumeCopy.Types.Mark.Found, Reason.Length: > 0 } ? $" ({copy.Reason})" : "";
            yield return $"node {view.NodeName(nodeId)} has the only current copy of {VolumeNames.TitleOf(volume)}"
                + $"{origin}; to get it back, {WayBackFromNode(volume)}";
        }

        if (volumes.Count > MaxVolumes)
        {
            yield return $"the same holds for {volumes.Count - MaxVolumes} more volumes";
        }
    }

    internal static string WayBackFromNode(string volume) => LocalMounts.IsBind(volume)
        ? "join the machine again, and deploy its services there"
        : $"join the machine again, and run \"swarmctl volume claim {volume} --node NODE\"";

    internal static bool HoldsData(VolumeClaim claim) =>
        claim.Role != VolumeClaim.Types.Role.Follower && !LocalMounts.IsBind(claim.Volume);

    internal static bool Mounts(Service service, VolumeClaim claim)
    {
        var task = new SwarmTask
        {
            ServiceId = service.Id,
            ServiceAnnotations = service.Spec.Annotations,
            Slot = claim.Slot,
            Spec = service.Spec.Task,
        };
        return LocalMounts.SourcesOf(task, node: null).Contains(claim.Volume);
    }

    internal static string Describe(StoreView view, VolumeClaim claim) =>
        $"volume {claim.Volume} of {claim.Service} stays on {view.NodeName(claim.NodeId)}, "
        + "and no service mounts it any more";
}
