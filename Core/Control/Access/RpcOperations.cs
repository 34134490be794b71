using System.Collections.Frozen;
using SwarmOrleans.Control.Calls;

namespace SwarmOrleans.Control.Access;

/// <summary>The kind of operation of each RPC. There are no wildcards: a new RPC is denied to users until it is listed.</summary>
public static class RpcOperations
{
    private const string SwarmKit = "/docker.swarmkit.v1.";
    private const string Ours = "/swarmorleans.v1.";

    private static readonly FrozenDictionary<string, Operation> Rules = new (Operation Operation, string Service, string Methods)[]
    {
        (Operation.Read, SwarmKit + "Control", "GetNode ListNodes GetTask ListTasks GetService ListServices ListServiceStatuses GetNetwork ListNetworks GetCluster ListClusters"),
        (Operation.Read, SwarmKit + "Control", "GetSecret ListSecrets GetConfig ListConfigs GetExtension GetResource ListResources GetVolume ListVolumes"),
        (Operation.Read, SwarmKit + "CA", "GetRootCACertificate"),
        (Operation.Read, SwarmKit + "Health", "Check"),
        (Operation.Read, SwarmKit + "Logs", "SubscribeLogs"),
        (Operation.Read, Ours + "AccessLogs", "ReadAccessLog"),
        (Operation.Read, Ours + "Assessments", "ListAssessments"),
        (Operation.Read, Ours + "BackupControl", "ListBackups GetVolumeRestore"),
        (Operation.Read, Ours + "ClusterStatus", "GetClusterStatus"),
        (Operation.Read, Ours + "Explainer", "ExplainTask ExplainService"),
        (Operation.Read, Ours + "Grants", "ListGrants"),
        (Operation.Read, Ours + "Histories", "ListServiceEvents"),
        (Operation.Read, Ours + "Images", "ListImages ListLayers"),
        (Operation.Read, Ours + "IngressControl", "GetIngress ListRoutes ListProxies"),
        (Operation.Read, Ours + "LiveTasks", "GetLiveTask"),
        (Operation.Read, Ours + "LocalVolumeControl", "ListLocalVolumes GetVolumeOperation"),
        (Operation.Read, Ours + "Notifications", "ListChannels"),
        (Operation.Read, Ours + "Problems", "ListProblems"),
        (Operation.Read, Ours + "ReleaseControl", "ListReleases GetRelease"),
        (Operation.Read, Ours + "RestoreControl", "GetRestore"),
        (Operation.Read, Ours + "SwarmHistory", "ListEvents FollowEvents ListMinutes"),
        (Operation.Read, Ours + "Usages", "GetNodeUsage ListUsage"),

        (Operation.Write, SwarmKit + "Control", "UpdateNode RemoveNode RemoveTask CreateService UpdateService RemoveService CreateNetwork RemoveNetwork UpdateCluster"),
        (Operation.Write, SwarmKit + "Control", "CreateSecret UpdateSecret RemoveSecret CreateConfig UpdateConfig RemoveConfig CreateVolume UpdateVolume RemoveVolume"),
        (Operation.Write, SwarmKit + "Control", "CreateExtension RemoveExtension CreateResource UpdateResource RemoveResource"),
        (Operation.Write, Ours + "TrafficControl", "SetTrafficEncryption"),
        (Operation.Write, Ours + "VolumeAttachments", "DetachVolume"),
        (Operation.Write, Ours + "BackupControl", "CheckBackups"),
        (Operation.Write, Ours + "BackupControl", "ListSnapshots RunBackups VerifyBackup RestoreFromBackup"),
        (Operation.Write, Ours + "Doctor", "Diagnose"),
        (Operation.Write, Ours + "Explainer", "PlanService PlanRemoval PlanDrain PlanNodeUpdates"),
        (Operation.Write, Ours + "Histories", "NoteServiceEvent"),
        (Operation.Write, Ours + "Images", "PreparePush WriteBlob FinishBlob PushImage RemoveImage PruneImages"),
        (Operation.Write, Ours + "IngressControl", "RetryCertificate SetMaintenance"),
        (Operation.Write, Ours + "LocalVolumeControl", "RemoveLocalVolume ReleaseLocalVolume ClaimLocalVolume MoveLocalVolume PlanVolumeMoves CancelVolumeOperation"),
        (Operation.Write, Ours + "NodeMaintenance", "PlanReboot BeginReboot EndReboot PlanReplacement ReplaceNode"),
        (Operation.Write, Ours + "NodeMaintenance", "PlanRetirement RetireNode CancelRetirement ForecastFailures"),
        (Operation.Write, Ours + "Locking", "Unlock"),
        (Operation.Write, Ours + "Stacks", "BeginDeployment RecordPull DeployStack RemoveStack ForgetData"),
        (Operation.Write, Ours + "ReleaseControl", "RollBackStack"),
        (Operation.Write, Ours + "RestoreControl", "StartRestore UndoRestore DiscardSetAside UpgradeDatabase"),
        (Operation.Write, Ours + "RestoreControl", "ProbeMachine"),
        (Operation.Write, Ours + "ServiceLifecycle", "StopService StartService StartServices RestartService"),
        (Operation.Write, Ours + "ProjectDirectories", "LocateDirectory"),
        (Operation.Write, Ours + "SeededVolumes", "ListSeededFiles ReseedVolume"),
        (Operation.Write, Ours + "SwarmHistory", "DeleteSavedLogs"),
        (Operation.Write, Ours + "TelemetryRelay", "TryTelemetry"),
        (Operation.Write, Ours + "VariableControl", "ListVariables UpdateVariables"),

        (Operation.Exec, Ours + "TaskExec", "Exec Run Copy PortForward"),
        (Operation.Exec, Ours + "LiveTasks", "ListTaskProcesses"),
        (Operation.Exec, Ours + "LocalVolumeControl", "BackupLocalVolume RestoreLocalVolume"),

        // A watch can select the cluster object, which holds the join tokens.
        (Operation.ReadKeys, SwarmKit + "Watch", "Watch"),
        (Operation.ReadKeys, SwarmKit + "CA", "GetUnlockKey"),

        (Operation.ReadAudit, Ours + "Audit", "ListAuditRecords"),

        (Operation.Administer, Ours + "Access", "CreateAccessToken ListAccessTokens RevokeAccessToken LogIn"),
        (Operation.Administer, Ours + "Audit", "AddAuditRecord"),
        (Operation.Administer, Ours + "Grants", "AddGrants RemoveGrants AdoptStack"),
        (Operation.Administer, Ours + "BackupControl", "EnableBackups DisableBackups"),
        (Operation.Administer, Ours + "Backups", "Backup Restore"),
        (Operation.Administer, Ours + "IngressControl", "UpdateIngress"),
        (Operation.Administer, Ours + "Logins", "CreateLogin ListLogins RevokeLogin IssueServerCertificate"),
        (Operation.Administer, Ours + "NodeMaintenance", "SetSshDestination"),
        (Operation.Administer, Ours + "Notifications", "AddChannel RemoveChannel TestChannel"),

        // Protocols between nodes. A manager's own agent uses them on the control socket.
        (Operation.Administer, SwarmKit + "Dispatcher", "Session Heartbeat UpdateTaskStatus UpdateVolumeStatus Tasks Assignments"),
        (Operation.Administer, SwarmKit + "LogBroker", "ListenSubscriptions PublishLogs"),
        (Operation.Administer, SwarmKit + "NodeCA", "IssueNodeCertificate NodeCertificateStatus"),
        (Operation.Administer, SwarmKit + "Raft", "ProcessRaftMessage StreamRaftMessage ResolveAddress"),
        (Operation.Administer, SwarmKit + "RaftMembership", "Join Leave"),
        (Operation.Administer, SwarmKit + "ResourceAllocator", "AttachNetwork DetachNetwork"),
        (Operation.Administer, Ours + "CloneProbes", "ProbeAgent ProbeManager"),
        (Operation.Administer, Ours + "Doctor", "Examine Probe Report"),
        (Operation.Administer, Ours + "ImageTransfers", "GetImage ReadBlob FindUsedImages ListBlobs ReplicateBlobs"),
        (Operation.Administer, Ours + "ImageTransfers", "FindPlatformImage"),
        (Operation.Administer, Ours + "LocalVolumeControl", "ReportLocalVolumes AdmitTask IdentifyContainers"),
        (Operation.Administer, Ours + "ManagerGroup", "Forward ReadIndex GetTerm PullSnapshot GetKeyring GetLeader"),
        (Operation.Administer, Ours + "ManagerGroups", "CompareGroups"),
        (Operation.Administer, Ours + "NodeLogs", "ReadNodeLogs"),
        (Operation.Administer, Ours + "PathProbes", "ProbePath"),
        (Operation.Administer, Ours + "SwarmHistory", "ReportHistoryNote"),
        (Operation.Administer, Ours + "TelemetryRelay", "ExportTelemetry"),
        (Operation.Administer, Ours + "Usages", "ReportUsage"),
    }.SelectMany(rule => rule.Methods.Split(' ').Select(method => KeyValuePair.Create($"{rule.Service}/{method}", rule.Operation))).ToFrozenDictionary();

    // Plans, reads and the traffic of nodes and front ends. Any other RPC that needs more than read access is audited.
    private static readonly string[] Routine =
    [
        ".Dispatcher/", ".LogBroker/", ".NodeCA/", ".Raft/", ".RaftMembership/", ".ResourceAllocator/", ".Doctor/", ".ManagerGroup/", ".NodeLogs/", ".Watch/", ".Audit/",
        ".Histories/", "/Plan", "/List", "/Report", "/LocateDirectory", "/IssueServerCertificate", "/LogIn", ".ImageTransfers/", "/PreparePush", "/WriteBlob", "/FinishBlob",
        "/AdmitTask", "/IdentifyContainers", ".CloneProbes/", ".PathProbes/", "/BeginDeployment", "/ProbeMachine",
        ".ManagerGroups/",
    ];

    private static readonly FrozenSet<string> Audited =
        Rules.Where(rule => rule.Value != Operation.Read && !Routine.Any(part => rule.Key.Contains(part, StringComparison.Ordinal))).Select(rule => rule.Key).ToFrozenSet();

    /// <summary>Whether allowed calls of the method go into the audit log. Denied calls always do.</summary>
    public static bool IsAudited(string method) => Audited.Contains(method);

    /// <summary>Looks up a method by its full name, <c>/package.Service/Method</c>.</summary>
    public static Operation Of(string method) => Rules.GetValueOrDefault(method);
}
