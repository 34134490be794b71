using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Placing;
using Mark = SwarmOrleans.Contracts.VolumeCopy.Types.Mark;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>What a placement does to one claim (VOL-1).</summary>
/// <param name="Old">The claim that the decision assumes; null for none.</param>
/// <param name="New">The claim afterwards; the same object if it does not change.</param>
/// <param name="RemainingWriters">Services with other writable claims on the copy that it leaves.</param>
public sealed record ClaimChange(VolumeClaim? Old, VolumeClaim New, IReadOnlyList<string> RemainingWriters)
{
    /// <summary>The claim is new, or names another node.</summary>
    public bool IsNewNode => Old?.NodeId != New.NodeId;

    internal static List<ClaimChange> For(VolumeDemand demand, AffinityDecision decision, string nodeId, ClaimTable table, INodeEligibility nodes)
    {
        var changes = new List<ClaimChange>();
        foreach (var (volume, role) in demand.Volumes.Where(v => table.MarkOf(nodeId, v.Name) != Mark.Remote))
        {
            var old = table.Find(demand.ClaimId(volume));
            if (old?.NodeId == nodeId)
            {
                changes.Add(new(old, old.Role == role ? old : new VolumeClaim(old) { Role = role }, []));
                continue;
            }

            var claim = demand.ClaimOn(nodeId, volume, role);
            (claim.TaskId, claim.PreviousNodeId) = (demand.Task.Id, old?.NodeId ?? "");
            claim.Warning = role == VolumeClaim.Types.Role.Unpinned
                ? ""
                : WarningOf(demand, decision.Locations.FirstOrDefault(l => l.Volume == volume), claim, table, nodes);
            var remaining = table.ClaimsOn(claim.PreviousNodeId, volume).Where(c => c.Id != claim.Id && c.Role == VolumeClaim.Types.Role.Writer);
            changes.Add(new(old, claim, [.. remaining.Select(c => c.Service).Distinct()]));
        }

        return changes;
    }

    private static string WarningOf(VolumeDemand demand, VolumeLocation? location, VolumeClaim claim, ClaimTable table, INodeEligibility nodes)
    {
        var (node, mark) = (nodes.NameOf(claim.NodeId), table.MarkOf(claim.NodeId, claim.Volume));
        if (location is not null && demand.HasNoData(claim.Volume, table.CopyAt(location)))
        {
            return "";
        }

        if (location is not null && !location.NodeIds.Contains(claim.NodeId))
        {
            var instead = mark switch { null => "without that data", Mark.Stale => "with a stale copy", _ => "with another copy" };
            return $"{VolumeMessages.LeftBehind(demand, location, nodes)} and starts on {node} {instead}";
        }

        return mark == Mark.Stale ? $"{demand.SlotName} starts on {node} with a stale copy of volume {claim.Volume}"
            : location is { Source: LocationSource.UnclaimedCopy, NodeIds.Count: > 1 }
                ? $"volume {claim.Volume} has unclaimed copies on {VolumeMessages.Names(location.NodeIds, nodes)}; {demand.SlotName} uses one of them, see \"swarmctl volume ls --local\""
            : "";
    }
}
