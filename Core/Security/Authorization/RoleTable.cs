using System.Collections.Frozen;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Security;

/// <summary>The node roles that may call each RPC (CA-10). An unlisted RPC is denied.</summary>
public static class RoleTable
{
    // A service's name with the stroke after it stands for all of its methods that have no line of their own.
    private static readonly FrozenDictionary<string, Callers> Rules = new Dictionary<string, Callers>
    {
        ["docker.swarmkit.v1.CA/GetRootCACertificate"] = Callers.Anyone,
        ["docker.swarmkit.v1.CA/GetUnlockKey"] = Callers.Manager,
        ["docker.swarmkit.v1.NodeCA/IssueNodeCertificate"] = Callers.Anyone,
        ["docker.swarmkit.v1.NodeCA/NodeCertificateStatus"] = Callers.Anyone,
        ["docker.swarmkit.v1.Dispatcher/"] = Callers.Node,
        ["docker.swarmkit.v1.LogBroker/"] = Callers.Node,
        ["docker.swarmkit.v1.ResourceAllocator/"] = Callers.Node,
        ["docker.swarmkit.v1.RaftMembership/"] = Callers.Manager,
        ["docker.swarmkit.v1.Raft/"] = Callers.Manager,
        ["docker.swarmkit.v1.Health/"] = Callers.Manager,
        ["docker.swarmkit.v1.Control/"] = Callers.Manager,
        ["docker.swarmkit.v1.Watch/"] = Callers.Manager,
        ["docker.swarmkit.v1.Logs/"] = Callers.Manager,
        ["swarmorleans.v1.Assessments/"] = Callers.Manager,
        ["swarmorleans.v1.LiveTasks/"] = Callers.Manager,
        ["swarmorleans.v1.Explainer/"] = Callers.Manager,
        ["swarmorleans.v1.Stacks/"] = Callers.Manager,
        ["swarmorleans.v1.ReleaseControl/"] = Callers.Manager,
        ["swarmorleans.v1.VariableControl/"] = Callers.Manager,
        ["swarmorleans.v1.ServiceLifecycle/"] = Callers.Manager,
        ["swarmorleans.v1.ProjectDirectories/"] = Callers.Manager,
        ["swarmorleans.v1.SeededVolumes/"] = Callers.Manager,
        ["swarmorleans.v1.TaskExec/"] = Callers.Manager,
        ["swarmorleans.v1.Audit/"] = Callers.Manager,
        ["swarmorleans.v1.Grants/"] = Callers.Manager,
        ["swarmorleans.v1.Backups/"] = Callers.Manager,
        ["swarmorleans.v1.IngressControl/"] = Callers.Manager,
        ["swarmorleans.v1.AccessLogs/"] = Callers.Manager,
        ["swarmorleans.v1.Locking/"] = Callers.Manager,
        ["swarmorleans.v1.Logins/"] = Callers.Manager,
        ["swarmorleans.v1.ClusterStatus/"] = Callers.Manager,
        ["swarmorleans.v1.Doctor/"] = Callers.Manager,
        ["swarmorleans.v1.Doctor/Probe"] = Callers.Node,
        ["swarmorleans.v1.Doctor/Report"] = Callers.Node,
        ["swarmorleans.v1.BackupControl/"] = Callers.Manager,
        ["swarmorleans.v1.RestoreControl/"] = Callers.Manager,
        ["swarmorleans.v1.NodeMaintenance/"] = Callers.Manager,
        ["swarmorleans.v1.Notifications/"] = Callers.Manager,
        ["swarmorleans.v1.Problems/"] = Callers.Manager,
        ["swarmorleans.v1.TrafficControl/"] = Callers.Manager,
        ["swarmorleans.v1.VolumeAttachments/"] = Callers.Manager,
        ["swarmorleans.v1.Usages/"] = Callers.Manager,
        ["swarmorleans.v1.Usages/ReportUsage"] = Callers.Node,
        ["swarmorleans.v1.Histories/"] = Callers.Manager,
        ["swarmorleans.v1.SwarmHistory/"] = Callers.Manager,
        ["swarmorleans.v1.SwarmHistory/ReportHistoryNote"] = Callers.Node,
        ["swarmorleans.v1.TelemetryRelay/"] = Callers.Manager,
        ["swarmorleans.v1.TelemetryRelay/ExportTelemetry"] = Callers.Node,
        ["swarmorleans.v1.Access/"] = Callers.Manager,
        ["swarmorleans.v1.ManagerGroup/"] = Callers.Manager,

        // How a manager that was demoted while it was down finds out.
        ["swarmorleans.v1.ManagerGroup/GetLeader"] = Callers.Manager | Callers.FormerManager,
        ["swarmorleans.v1.ManagerGroups/"] = Callers.Manager | Callers.FormerManager | Callers.RemovedManager,
        ["swarmorleans.v1.Images/"] = Callers.Manager,
        ["swarmorleans.v1.ImageTransfers/"] = Callers.Manager,
        ["swarmorleans.v1.ImageTransfers/GetImage"] = Callers.Node,
        ["swarmorleans.v1.ImageTransfers/ReadBlob"] = Callers.Node,
        ["swarmorleans.v1.ImageTransfers/FindPlatformImage"] = Callers.Node,
        ["swarmorleans.v1.ImageTransfers/FindUsedImages"] = Callers.Node,
        ["swarmorleans.v1.CloneProbes/"] = Callers.Manager,
        ["swarmorleans.v1.PathProbes/"] = Callers.Node,
        ["swarmorleans.v1.NodeLogs/"] = Callers.Manager,
        ["swarmorleans.v1.LocalVolumeControl/"] = Callers.Manager,
        ["swarmorleans.v1.LocalVolumeControl/ReportLocalVolumes"] = Callers.Node,
        ["swarmorleans.v1.LocalVolumeControl/AdmitTask"] = Callers.Node,
        ["swarmorleans.v1.LocalVolumeControl/IdentifyContainers"] = Callers.Node,
    }.ToFrozenDictionary();

    /// <summary>The callers that the RPC allows.</summary>
    /// <param name="method">Full name as gRPC spells it: <c>/package.Service/Method</c>.</param>
    public static Callers Of(string method)
    {
        var rules = Rules.GetAlternateLookup<ReadOnlySpan<char>>();
        var name = method.AsSpan().TrimStart('/');
        if (rules.TryGetValue(name, out var callers))
        {
            return callers;
        }

        return name.IndexOf('/') is > 0 and var slash && rules.TryGetValue(name[..(slash + 1)], out callers) ? callers : Callers.None;
    }

    /// <summary>Null when the caller may, else the reason in words.</summary>
    /// <param name="method">Full name of the RPC.</param>
    /// <param name="caller">The identity in the verified certificate; null without one.</param>
    /// <param name="isDemoted">The caller is a worker by now, whatever its certificate says.</param>
    public static string? Refuse(string method, PeerIdentity? caller, bool isDemoted = false)
    {
        var allowed = Of(method);
        if (allowed.HasFlag(Callers.Anyone))
        {
            return null;
        }

        if (caller is null)
        {
            return Denied("no client certificates in request");
        }

        var role = (caller.Role, isDemoted) switch
        {
            (NodeRole.Manager, false) => Callers.Manager,
            (NodeRole.Manager, true) => Callers.FormerManager | Callers.Worker,
            _ => Callers.Worker,
        };
        return (allowed & role) != 0
            ? null
            : Denied($"remote certificate not part of OUs: [{string.Join(' ', UnitsOf(allowed))}]");
    }

    /// <summary>A refusal as SwarmKit words it; clients look for parts of it.</summary>
    public static string Denied(string reason) => $"Permission denied: unauthorized peer role: rpc error: code = PermissionDenied desc = {reason}";

    private static IEnumerable<string> UnitsOf(Callers allowed) => new[] { (Callers.Worker, NodeRoleNames.Worker), (Callers.Manager, NodeRoleNames.Manager) }
        .Where(u => allowed.HasFlag(u.Item1)).Select(u => u.Item2);
}
