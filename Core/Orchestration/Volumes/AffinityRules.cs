using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Placing;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>Where a task's volumes send it. With neither a node nor a reason, any node will do.</summary>
/// <param name="Locations">Where its data is.</param>
/// <param name="NodeId">The node to use.</param>
/// <param name="WaitReason">Why it must not be placed now.</param>
/// <param name="IsTemporary">The wait ends without an operator.</param>
internal sealed record AffinityDecision(IReadOnlyList<VolumeLocation> Locations, string? NodeId = null, string? WaitReason = null, bool IsTemporary = false)
{
    /// <summary>The task waits for an operation on its volume.</summary>
    public bool IsLocked { get; init; }
}

/// <summary>The volume affinity policies (VOL-3, VOL-4). Pure.</summary>
internal static class AffinityRules
{
    public static AffinityDecision Decide(VolumeDemand demand, ClaimTable table, INodeEligibility nodes)
    {
        var locations = demand.Volumes.SelectMany(v => VolumeLocation.Of(demand, v.Name, v.Role, table, nodes).Take(1)).ToList();
        var operations = demand.Volumes.SelectMany(v => table.OperationsOn(v.Name)
            .Where(o => locations.Find(l => l.Volume == v.Name) is not { } location || o.NodeIds.Any(location.NodeIds.Contains))).ToList();
        if (operations.Find(o => o.IsLocking) is { } locking)
        {
            return new(locations, WaitReason: VolumeMessages.Locked(locking), IsTemporary: true) { IsLocked = true };
        }

        if (demand.Policy == VolumeAffinity.None && operations.Count == 0)
        {
            return new([]);
        }

        if (locations.Count == 0)
        {
            return new(locations, Best(RelatedNodes(demand, table, nodes), nodes));
        }

        var common = locations.Select(l => l.NodeIds.AsEnumerable()).Aggregate(Enumerable.Intersect).ToList();
        var required = locations.FindAll(l => !demand.IsOptional(l.Volume, table.CopyAt(l)));
        if (common.Count == 0 && required.Count > 0)
        {
            common = [.. required.Select(l => l.NodeIds.AsEnumerable()).Aggregate(Enumerable.Intersect)];
        }

        // An operator who restores a task's volumes one by one must not have the first one abandoned.
        var isBeingGathered = common.Count == 0 && locations.TrueForAll(l => l.Source == LocationSource.OwnClaim)
            && locations.Exists(l => table.MarkOf(l.NodeIds[0], l.Volume) == VolumeCopy.Types.Mark.Chosen);
        var isRequired = demand.Policy == VolumeAffinity.Require && required.Count > 0;

        // The remedies of a wait name the first volume, so that must not be a scratch one.
        return isRequired || operations.Count > 0 || isBeingGathered
            ? Require([.. locations.OrderBy(location => demand.IsOptional(location.Volume))], common, nodes)
            : Prefer(demand, locations, table, nodes);
    }

    private static AffinityDecision Require(List<VolumeLocation> locations, List<string> common, INodeEligibility nodes)
    {
        if (common.Count == 0)
        {
            return new(locations, WaitReason: VolumeMessages.Split(locations, nodes));
        }

        if (common.Count > 1 && locations.TrueForAll(l => l.Source == LocationSource.UnclaimedCopy))
        {
            return new(locations, WaitReason: VolumeMessages.Ambiguous(locations[0].Volume, common, nodes));
        }

        return Best(common, nodes) is { } best ? new(locations, best) : WaitFor(common.Find(nodes.IsTemporary) ?? common[0], locations, nodes);
    }

    private static AffinityDecision Prefer(VolumeDemand demand, List<VolumeLocation> locations, ClaimTable table, INodeEligibility nodes)
    {
        foreach (var equals in Ranked(locations))
        {
            if (Best(equals, nodes) is { } best)
            {
                return new(locations, best);
            }

            if (equals.FirstOrDefault(nodes.IsTemporary) is { } soon)
            {
                return WaitFor(soon, locations, nodes);
            }
        }

        // Services that share a volume fail over to the same node.
        var fallbacks = Ranked(demand.Volumes.SelectMany(v => VolumeLocation.Of(demand, v.Name, v.Role, table, nodes))).Append(RelatedNodes(demand, table, nodes));
        return new(locations, fallbacks.Select(equals => Best(equals, nodes)).FirstOrDefault(id => id is not null));
    }

    private static AffinityDecision WaitFor(string nodeId, List<VolumeLocation> locations, INodeEligibility nodes) => new(
        locations, WaitReason: VolumeMessages.Unavailable(locations.FindAll(l => l.NodeIds.Contains(nodeId)), nodeId, nodes), IsTemporary: nodes.IsTemporary(nodeId));

    // Groups of equally good nodes: by the strongest evidence, then by the number of volumes.
    private static IEnumerable<IEnumerable<string>> Ranked(IEnumerable<VolumeLocation> locations) => locations
        .SelectMany(l => l.NodeIds, (location, id) => (Id: id, location.Source)).GroupBy(n => n.Id, n => n.Source)
        .GroupBy(node => (node.Max(), node.Count()), node => node.Key).OrderByDescending(rank => rank.Key);

    // A new volume goes where the services that share it can follow: next to their other volumes, or else within their constraints.
    private static IEnumerable<string> RelatedNodes(VolumeDemand demand, ClaimTable table, INodeEligibility nodes)
    {
        var own = demand.Volumes.Select(v => v.Name).ToList();
        var related = table.Related(own);
        var claimed = related.Except(own).SelectMany(volume => table.ClaimsByOthers(demand.Service, volume)).Select(c => c.NodeId).Distinct().ToList();
        return claimed.Count == 0 && table.ConstraintsOfOthers(demand.Task.ServiceId, related) is { Count: > 0 } constraints
            ? nodes.All.Where(node => constraints.TrueForAll(c => c.Matches(node))).Select(node => node.Id)
            : claimed;
    }

    private static string? Best(IEnumerable<string> nodeIds, INodeEligibility nodes) =>
        nodeIds.OrderBy(nodes.LoadOf).ThenBy(id => id, StringComparer.Ordinal).FirstOrDefault(id => nodes.ProblemOf(id) is null);
}
