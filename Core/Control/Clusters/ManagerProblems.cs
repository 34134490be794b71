using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Clusters;

/// <summary>What a manager has found out about another one, or about itself.</summary>
public sealed record ManagerProbe(string ManagerId)
{
    /// <summary>Why it did not answer; null if it did.</summary>
    public string? Error { get; init; }

    /// <summary>host:port of the leader that it has named; empty for none.</summary>
    public string Leader { get; init; } = "";

    /// <summary>It waits for its unlock key.</summary>
    public bool IsLocked { get; init; }

    /// <summary>Null if it did not answer, or has not looked at its backups yet.</summary>
    public BackupStatus? Backup { get; init; }

    /// <summary>The managers that it has not added, if it is the leader.</summary>
    public IReadOnlyList<JoinFailure> JoinFailures { get; init; } = [];
}

/// <summary>The problems of the managers: reachability, locks and backups. Pure.</summary>
public static class ManagerProblems
{
    // One probe can time out under load.
    private static readonly TimeSpan ProbeDelay = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan BackupGrace = TimeSpan.FromMinutes(5);
    private static readonly string[] NoLeader = [ProblemKinds.QuorumLost, ProblemKinds.ManagerCutOff];

    /// <summary>The problem of a manager that has only the state from before its start.</summary>
    public static Symptom Starting()
    {
        const string Cause = "this manager has not caught up with a leader since it started, so its state may be stale";
        var remedy = Remedy.Manual("wait until it has a leader, or ask another manager");
        return new Symptom(ProblemKinds.ManagerStarting, Severity.Warning, ProblemObjects.Cluster, Cause, remedy)
        {
            // It qualifies this manager's answers, and is no reason for a notification.
            IsQuiet = true,
            CausedBy = NoLeader,
        };
    }

    /// <summary>The problem of a manager that has no state to assess yet.</summary>
    /// <param name="address">What it advertises.</param>
    /// <param name="isJoining">Its log is open, and does not have it as a member.</param>
    public static Symptom WithoutState(string address, bool isJoining)
    {
        var step = isJoining
            ? "waits for a leader to add it to the Raft group"
            : "is reading its state, or waits for the other managers";
        return Starting() with
        {
            Cause = $"this manager, at {address}, {step}; it knows nothing of the swarm's health yet",
            Candidates = [Remedy.Manual("ask another manager; if it lasts, the swarmd log here has the cause")],
        };
    }

    /// <summary>The problem of a manager that does not open its log while an old one still runs.</summary>
    public static Symptom AwaitsUpgradeOf(string address) => Starting() with
    {
        Cause = $"this manager does not vote while the manager at {address} runs {OldVersions.Daemon}",
        Candidates = [Remedy.Manual($"on the machine of {address}: {OldVersions.NodeRemedy}")],
    };

    /// <summary>The problem of a manager whose Raft group knows it under another address.</summary>
    public static Symptom Moved(string address) => Starting() with
    {
        Cause = $"this manager has the new address {address}, and waits until the others have a leader",
        Candidates =
        [
            Remedy.Manual(
                "if half or more of the managers have moved, quorum is lost: restart swarmd here with "
                + $"--force-new-cluster, and then on the other nodes with --join-addr {address}"),
        ],
    };

    /// <summary>The problems of the probed managers.</summary>
    public static IEnumerable<Symptom> Of(
        StoreView view, string managerId, IReadOnlyList<ManagerProbe> probes, DateTimeOffset now)
    {
        foreach (var probe in probes)
        {
            if (view.Find<Manager>(probe.ManagerId) is not { } manager)
            {
                continue;
            }

            var subject = ProblemObjects.OfNode(manager.Id, view.NodeName(manager.Id));
            if (SymptomOf(view, managerId, manager, probe, subject) is { } symptom)
            {
                yield return symptom with
                {
                    Id = ProblemIds.OfManager(manager.Id),
                    CausedBy = [.. NoLeader, ProblemIds.OfDownNode(manager.Id)],
                };
            }

            if (BackupFailure(view.Cluster?.Spec?.BackupPolicy, probe.Backup, now) is { } cause)
            {
                var remedy = Remedy.Manual($"free disk space on {subject.Name}, or fix the error in its swarmd log");
                yield return new Symptom(ProblemKinds.BackupFailed, Severity.Warning, subject, cause, remedy);
            }
        }
    }

    private static Symptom? SymptomOf(
        StoreView view, string askerId, Manager manager, ManagerProbe probe, ProblemObject subject)
    {
        var unlock = MachineRemedies.Unlock(subject.Name);
        if (probe.IsLocked)
        {
            const string Cause = "the manager is locked, and does not count for quorum";
            return new Symptom(ProblemKinds.ManagerLocked, Severity.Warning, subject, Cause, unlock);
        }

        if (probe.Error is not null)
        {
            // The others may well reach it.
            var cause = $"unreachable from {view.NodeName(askerId)} at {manager.Addr}: the manager does not answer";
            var connect = $"start swarmd on {subject.Name}, or let {view.NodeName(askerId)} connect to {manager.Addr}";
            Remedy[] remedies = [Remedy.Manual(connect)];
            var node = view.Find<Node>(manager.Id);
            if (node is not null && TaskFacts.IsDown(node))
            {
                remedies = [MachineRemedies.Start(view, node)];
            }
            else if (WrongAddresses.NotOwned(node, manager.Addr) is { } reason)
            {
                cause += $"; {reason}";
                var move = Remedy.Manual($"give {subject.Name} that address, or restart its swarmd with another");
                remedies = [move, .. remedies];
            }

            return new Symptom(ProblemKinds.ManagerUnreachable, Severity.Warning, subject, cause, remedies)
            {
                Delay = ProbeDelay,
                IsFinding = true,
            };
        }

        if (manager.Problem.Length > 0)
        {
            var remedy = Remedy.Manual($"fix that on {subject.Name}; its swarmd log has the details");
            return new Symptom(ProblemKinds.ManagerDegraded, Severity.Warning, subject, manager.Problem, remedy)
            {
                Delay = ProbeDelay,
            };
        }

        return null;
    }

    private static string? BackupFailure(BackupPolicy? policy, BackupStatus? status, DateTimeOffset now)
    {
        if (policy is not { IsEnabled: true } || status is null)
        {
            return null;
        }

        if (status.Error.Length > 0)
        {
            return $"its automatic backup has failed: {status.Error}";
        }

        var createdAt = status.CreatedAt?.ToDateTimeOffset();
        var isOverdue = now - createdAt > policy.EffectiveInterval + BackupGrace;
        return isOverdue ? $"its automatic backup is overdue: the newest is from {createdAt:u}" : null;
    }
}
