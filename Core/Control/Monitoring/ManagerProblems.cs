using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using Severity = SwarmOrleans.Contracts.Problem.Types.Severity;

namespace SwarmOrleans.Control.Monitoring;

/// <summary>What a manager has found out about another one, or about itself.</summary>
public sealed record ManagerProbe(string ManagerId)
{
    /// <summary>Why it did not answer; null if it did.</summary>
    public string? Error { get; init; }

    /// <summary>It waits for its unlock key.</summary>
    public bool IsLocked { get; init; }

    /// <summary>Null if it did not answer, or has not looked at its backups yet.</summary>
    public BackupStatus? Backup { get; init; }
}

/// <summary>The problems of the managers: quorum, reachability, locks and backups. Pure.</summary>
public static class ManagerProblems
{
    // One probe can time out under load.
    private static readonly TimeSpan ProbeDelay = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ElectionDelay = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan BackupGrace = TimeSpan.FromMinutes(5);

    /// <summary>The problem of a manager that knows no leader.</summary>
    public static Symptom QuorumLost(StoreView view, string managerId, IReadOnlyList<ManagerProbe> probes)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(probes);
        var silent = probes.Where(probe => probe.Error is not null)
            .Select(probe => view.NodeName(probe.ManagerId) + (probe.IsLocked ? " (locked)" : ""))
            .Order(StringComparer.Ordinal)
            .ToList();
        var reach = silent.Count > 0 ? $" and cannot reach {string.Join(", ", silent)}" : "";
        var cause = $"quorum is lost: manager {view.NodeName(managerId)} has no leader{reach}. "
            + "Tasks keep running, but nothing is rescheduled, and other problems go unnoticed";
        const string Remedy = "start, unlock or reconnect more than half of the managers; "
            + "if they are lost for good, start swarmd with --force-new-cluster";
        return new Symptom(ProblemKinds.QuorumLost, Severity.Critical, ProblemObjects.Cluster, cause, Remedy)
        {
            // An election takes a moment, but it cannot succeed without a majority.
            Delay = 2 * silent.Count >= probes.Count && silent.Count > 0 ? TimeSpan.Zero : ElectionDelay,
        };
    }

    /// <summary>The problem of a manager that has only the state from before its start.</summary>
    public static Symptom Starting()
    {
        const string Cause = "this manager has not caught up with a leader since it started, so its state may be stale";
        const string Remedy = "wait a moment, or ask another manager";
        return new Symptom(ProblemKinds.ManagerStarting, Severity.Warning, ProblemObjects.Cluster, Cause, Remedy)
        {
            // It qualifies this manager's answers, and is no reason for a notification.
            IsQuiet = true,
        };
    }

    /// <summary>The problems of the probed managers.</summary>
    public static IEnumerable<Symptom> Of(StoreView view, IReadOnlyList<ManagerProbe> probes, DateTimeOffset now)
    {
        ArgumentNullException.ThrowIfNull(view);
        ArgumentNullException.ThrowIfNull(probes);
        foreach (var probe in probes)
        {
            if (view.Find<Manager>(probe.ManagerId) is not { } manager)
            {
                continue;
            }

            var subject = ProblemObjects.OfNode(manager.Id, view.NodeName(manager.Id));
            if (SymptomOf(view, manager, probe, subject) is { } symptom)
            {
                yield return symptom with { Id = $"manager/{manager.Id}" };
            }

            if (BackupFailure(view.Cluster?.Spec?.BackupPolicy, probe.Backup, now) is { } cause)
            {
                const string Remedy = "check the manager's free disk space and its swarmd log";
                yield return new Symptom(ProblemKinds.BackupFailed, Severity.Warning, subject, cause, Remedy);
            }
        }
    }

    private static Symptom? SymptomOf(StoreView view, Manager manager, ManagerProbe probe, ProblemObject subject)
    {
        const string Unlock = "run \"swarmctl cluster unlock\" on it";
        if (probe.IsLocked)
        {
            const string Cause = "the manager is locked, and does not count for quorum";
            return new Symptom(ProblemKinds.ManagerLocked, Severity.Warning, subject, Cause, Unlock);
        }

        if (probe.Error is not null)
        {
            var cause = $"the manager is unreachable at {manager.Addr}, and does not count for quorum";
            var hasAutolock = view.Cluster?.Spec?.EncryptionConfig?.AutoLockManagers == true;
            var remedy = $"start it{(hasAutolock ? $" and {Unlock}" : "")}, or demote and remove it";
            return new Symptom(ProblemKinds.ManagerUnreachable, Severity.Warning, subject, cause, remedy)
            {
                Delay = ProbeDelay,
            };
        }

        if (manager.Problem.Length > 0)
        {
            const string Remedy = "see its swarmd log and \"swarmctl cluster status\"";
            return new Symptom(ProblemKinds.ManagerDegraded, Severity.Warning, subject, manager.Problem, Remedy)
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
