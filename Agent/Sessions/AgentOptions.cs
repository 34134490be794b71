using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.History;
using SwarmOrleans.Agent.Monitoring;
using SwarmOrleans.Agent.Nodes;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Security;

namespace SwarmOrleans.Agent.Sessions;

/// <summary>The parts of an agent.</summary>
public sealed class AgentOptions
{
    /// <summary>Runs the tasks.</summary>
    public required IExecutor Executor { get; init; }

    /// <summary>Remembers them.</summary>
    public required ITaskDatabase Database { get; init; }

    /// <summary>The managers.</summary>
    public required IManagerSource Managers { get; init; }

    /// <summary>
    /// Where secrets and configs of tasks become files, while their tasks need them; each in a directory that only the task's user can enter. Empty for an agent whose tasks have none.
    /// </summary>
    public string FilesDirectory { get; init; } = "";

    /// <summary>The directory below which logs are saved; empty to save none.</summary>
    public string LogDirectory { get; init; } = "";

    /// <summary>Takes saved logs when a disk is short; null for a budget of the agent's own.</summary>
    public Disks.DiskBudget? Disks { get; init; }

    /// <summary>Mounts cluster volumes; null if the executor has no mounts.</summary>
    public VolumeMounter? ClusterVolumes { get; init; }

    /// <summary>Random for each run, so that managers can tell a clone from this agent; empty to do without.</summary>
    public string AgentId { get; init; } = "";

    /// <summary>Changes with each boot of the machine; empty if managers are to ask for no confirmations.</summary>
    public string MachineStart { get; init; } = "";

    /// <summary>The kernel's host name without its domain; empty if it is unknown.</summary>
    public string MachineName { get; init; } = "";

    /// <summary>Host name to show instead of the executor's; empty for that.</summary>
    public string Hostname { get; init; } = "";

    /// <summary>What the node trusts and by whom its certificate was issued, asked for with every description; null to say nothing about it.</summary>
    public Func<NodeTLSInfo>? TlsInfo { get; init; }

    /// <summary>Called with the failure of every session. If it throws, the agent ends; otherwise another manager is tried.</summary>
    public Action<Exception>? OnSessionFailed { get; init; }

    /// <summary>Called with every session message, before it is acted on: the node keeps managers, roles and roots up to date by it.</summary>
    public Action<SessionMessage>? OnSessionMessage { get; init; }

    /// <summary>Reads the ID of the Raft group of the node's last session; empty for none.</summary>
    public Func<string> LastGroupId { get; init; } = () => "";

    /// <summary>Whether to believe the manager at host:port that this node was removed.</summary>
    public Func<string, CancellationToken, Task<bool>> ConfirmRemoval { get; init; } = (_, _) => Task.FromResult(true);

    /// <summary>Called with every message of assignments, before its tasks are taken up.</summary>
    public Action<AssignmentsMessage>? OnAssignments { get; init; }

    /// <summary>The node's identity: a session that began with another one begins anew. Null where connections have none.</summary>
    public SecurityConfig? Security { get; init; }

    /// <summary>Examines the node when a manager asks for it; null for a node that never does.</summary>
    public NodeDiagnostics? Diagnostics { get; init; }

    /// <summary>Finds what is wrong with the node; null to report no conditions.</summary>
    public ConditionMonitor? Conditions { get; init; }

    /// <summary>Finds the ports on which the machine listens; null to report none.</summary>
    public Networks.ListenerMonitor? Listeners { get; init; }

    /// <summary>Measures the node's tasks; null for no statistics.</summary>
    public UsageSampler? Usage { get; init; }

    /// <summary>Reports when the machine was off; null to keep no record.</summary>
    public DowntimeRecorder? Downtimes { get; init; }

    /// <summary>Reports the node's volumes; null for a node that has none.</summary>
    public LocalVolumeAgent? LocalVolumes { get; init; }

    /// <summary>Adds to each description what the executor does not know.</summary>
    public Action<NodeDescription>? OnDescription { get; init; }

    /// <summary>Refuses exec, run, cp and port-forward.</summary>
    public bool DisablesExec { get; init; }

    /// <summary>Handlers of the streams that managers open, by protocol. A handler's exception reaches the manager as an error.</summary>
    public Dictionary<string, Func<NodeStream, CancellationToken, Task>> StreamHandlers { get; } = [];

    /// <summary>Clock.</summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;

    /// <summary>Spreads reconnects.</summary>
    public required Random Random { get; init; }

    /// <summary>Log.</summary>
    public ILogger Logger { get; init; } = NullLogger.Instance;
}
