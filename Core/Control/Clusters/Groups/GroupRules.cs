using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Clusters;

/// <summary>
/// What follows from the reports of two managers (MGR-10, MGR-11). Both sides apply the same rules, so at most one
/// gives way. A report without a group ID counts as one of the same group. Pure.
/// </summary>
public static class GroupRules
{
    /// <summary>Whether the two are known to be of different Raft groups.</summary>
    public static bool AreApart(GroupReport own, GroupReport other) =>
        own.GroupId.Length > 0 && other.GroupId.Length > 0 && own.GroupId != other.GroupId;

    /// <summary>Whether the manager must accept the other's word that it was removed.</summary>
    public static bool IsRemovedBy(GroupReport own, GroupReport other)
    {
        if (!other.RemovedIds.Contains(own.NodeId) || HasRemoved(own, other))
        {
            return false;
        }

        if (!AreApart(own, other))
        {
            return true;
        }

        // Neither a copy nor the leaderless rest of a replaced group may stop a swarm.
        var isReplacedRest = !HasLeader(other) && own.AncestorIds.Contains(other.GroupId);
        return AreRelatives(own, other) && !isReplacedRest;
    }

    /// <summary>The leader for whose group the manager must discard its log; null for none.</summary>
    public static GroupReport? FindEvictor(GroupReport own, IReadOnlyList<GroupReport> others)
    {
        if (HasLeader(own) || others.Any(other => IsOwnLeader(own, other)))
        {
            return null;
        }

        return others.FirstOrDefault(other => other.IsLeader && Evicts(other, own));
    }

    /// <summary>The address of a manager that may still turn out to evict a starting one; null for none.</summary>
    public static string? FindAwaited(GroupReport own, IReadOnlyList<GroupReport> others)
    {
        if (others.Any(other => IsOwnLeader(own, other)))
        {
            return null;
        }

        if (others.FirstOrDefault(other => GivesWay(own, other)) is { } successor)
        {
            return successor.Addr;
        }

        // Nobody forces a manager while its group has a leader, unless the swarm is split already.
        var wasJustLed = others.Any(other => !AreApart(own, other) && other.HasLeaderSince is not null);
        var silent = own.Members.Except([own.Addr, .. others.Select(other => other.Addr)]);
        return wasJustLed ? null : silent.FirstOrDefault();
    }

    /// <summary>Whether the other manager leads a group of which this one is a member.</summary>
    public static bool IsOwnLeader(GroupReport own, GroupReport other) =>
        other.IsLeader && !AreApart(own, other) && other.Members.Contains(own.Addr);

    /// <summary>
    /// Whether two groups take writes, and no removal decides between them. Neither may discard its log from then on.
    /// </summary>
    public static bool AreRivals(GroupReport own, GroupReport other)
    {
        var isDecided = AreRelatives(own, other) && HasRemoved(own, other) != HasRemoved(other, own);
        return AreApart(own, other) && HasLeader(own) && HasLeader(other) && !isDecided;
    }

    /// <summary>Whether the two run different swarms, and only an operator can end that.</summary>
    public static bool IsSplit(GroupReport own, GroupReport other)
    {
        if (!AreApart(own, other))
        {
            // A forced start before 0.6.0 has left the group's ID as it was.
            var excludeEachOther = !own.Members.Contains(other.Leader) || !other.Members.Contains(own.Leader);
            return HasLeader(own) && HasLeader(other) && own.Leader != other.Leader && excludeEachOther;
        }

        var oneStops = IsRemovedBy(own, other) || IsRemovedBy(other, own);
        var oneRejoins = GivesWay(own, other) || GivesWay(other, own);
        return (HasLeader(own) || HasLeader(other)) && !oneStops && !oneRejoins;
    }

    /// <summary>Whether a group has started from a copy while its original, out of reach, had a leader.</summary>
    public static bool IsCopyOfLiving(GroupReport copy, GroupReport original) =>
        copy.AncestorIds.Contains(original.GroupId)
        && original.HasLeaderSince?.ToDateTimeOffset() < copy.CopiedAt?.ToDateTimeOffset();

    /// <summary>Whether the manager has no leader, and may give its group up for the one that replaced it.</summary>
    internal static bool GivesWay(GroupReport own, GroupReport other)
    {
        var isRival = own.RivalIds.Any(id => id == other.GroupId || other.AncestorIds.Contains(id));
        var isReplaced = other.AncestorIds.Contains(own.GroupId) && !IsCopyOfLiving(other, own);
        return !HasLeader(own) && isReplaced && !isRival && !HasRemoved(own, other);
    }

    // A leader of an older term may not know yet that it has been replaced.
    private static bool Evicts(GroupReport leader, GroupReport own) => AreApart(own, leader)
        ? GivesWay(own, leader)
        : leader.Term >= own.Term && !leader.Members.Contains(own.Addr) && !HasRemoved(own, leader);

    private static bool HasLeader(GroupReport report) => report.Leader.Length > 0;

    private static bool HasRemoved(GroupReport remover, GroupReport other) =>
        remover.RemovedIds.Contains(other.NodeId) || other.Managers.Any(each => remover.RemovedIds.Contains(each.Id));

    private static bool AreRelatives(GroupReport own, GroupReport other) =>
        RootOf(own) == RootOf(other) && !IsCopyOfLiving(own, other) && !IsCopyOfLiving(other, own);

    private static string RootOf(GroupReport report) => report.AncestorIds.FirstOrDefault() ?? report.GroupId;
}
