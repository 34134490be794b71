using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Silo.Group;

/// <summary>
/// The TLS server name by which a Raft connection names its group. Without it, the leader of one group could overwrite
/// the log of a manager that it still lists as a member.
/// </summary>
internal static class GroupServerName
{
    private const string Suffix = ".raft-group";

    public static string Of(string groupId) => groupId.Length > 0 ? groupId + Suffix : NodeRoleNames.Manager;

    /// <summary>Whether a connection with that server name is known to be of another group.</summary>
    /// <param name="serverName">The connection's.</param>
    /// <param name="own">This manager's group. While it joins, it knows at most which groups were replaced.</param>
    public static bool IsForeign(string serverName, GroupReport own) => own.GroupId.Length > 0
        ? serverName.EndsWith(Suffix, StringComparison.Ordinal) && serverName != Of(own.GroupId)
        : own.AncestorIds.Any(id => serverName == Of(id));
}
