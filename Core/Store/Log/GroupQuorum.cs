namespace SwarmOrleans.Store.Log;

/// <summary>Whether the group can do without one of its members (MGR-5).</summary>
public static class GroupQuorum
{
    /// <summary>True when a majority of those that would be left can be reached. False for the last member.</summary>
    public static bool CanLose(IEnumerable<LogMember> members, string address)
    {
        var rest = members.Where(m => m.Address != address).ToList();
        return 2 * rest.Count(m => m.IsReachable) > rest.Count;
    }
}
