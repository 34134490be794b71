using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Change = SwarmOrleans.Contracts.ReleasedService.Types.Change;
using Condition = SwarmOrleans.Contracts.ServiceDependency.Types.Condition;
using Evidence = SwarmOrleans.Contracts.RequestVerdict.Types.Evidence;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>
/// Decides a running release from the stored state alone, so that neither its client nor the leader matters (REL-1).
/// A service's failure is final. Its success is not: all services must be well at one moment. Pure.
/// </summary>
public static class ReleaseJudge
{
    private const int MaxNamed = 3;

    /// <summary>The release as it is to be stored; null if it stays as it is.</summary>
    /// <param name="release">A running release.</param>
    /// <param name="specs">Its specs.</param>
    /// <param name="inputOf">The state of a service, by its id.</param>
    /// <param name="now">The time.</param>
    public static Release? Decide(
        Release release, ReleaseSpecs specs, Func<string, ServiceInput> inputOf, DateTimeOffset now)
    {
        var next = release.Clone();
        var verdicts = JudgeServices(next, specs, inputOf, now);
        foreach (var entry in next.Services.Where(entry => entry.Outcome == Outcome.Running))
        {
            if (verdicts[entry.Name].Wait is { } wait)
            {
                var isOverdue = IsOverdue(release, inputOf(entry.ServiceId).Service!, now);
                verdicts[entry.Name] = OfWait(wait, verdicts.GetValueOrDefault(wait.Service), isOverdue);
                if (verdicts[entry.Name].Outcome == Outcome.Failed && wait.Service.Length > 0)
                {
                    entry.Warning = $"its rollout still waits, and starts if {wait.Service} recovers";
                }
            }

            if (verdicts[entry.Name].Outcome != Outcome.Succeeded)
            {
                Note(entry, verdicts[entry.Name]);
            }
        }

        var outcomes = verdicts.Values.Select(verdict => verdict.Outcome).ToList();
        if (outcomes.Contains(Outcome.Superseded))
        {
            var changed = next.Services.Where(entry => entry.Outcome == Outcome.Superseded);
            return Supersede(next, ReasonOf(changed), now);
        }

        var sites = new SiteOutcomes(next, inputOf);
        next.Services.AddRange(sites.Failures);
        var rollback = new WholeRollback(next, specs, inputOf);
        if (rollback.TryBegin())
        {
            return next;
        }

        // After a failure, the release does not wait for its other sites.
        var awaitsSites = sites.AreOpen && !next.Services.Any(HasFailed);
        next.AwaitsOnlyRequests = verdicts.Values.All(v => v.Outcome != Outcome.Running || v.AwaitsRequests);
        next.SiteWait = sites.Wait;
        if (!outcomes.Contains(Outcome.Running) && !awaitsSites && !rollback.AwaitsRecovery(now))
        {
            NoteAll(next, verdicts);
            next.Services.AddRange(sites.Warnings);
            End(next, [.. rollback.UnrecoveredSites], inputOf, now);
            LateFailures.IgnoreEarlier(next, inputOf);
            WarnOfNestedVolumes(next, inputOf);
            WarnOfCleanExits(next, specs, inputOf);
            next.CompletedServices.AddRange(next.Outcome == Outcome.Succeeded ? CompletedAmong(specs, inputOf) : []);
        }

        return next.Equals(release) ? null : next;
    }

    /// <summary>A running release that another change has overtaken. A failure that it has met counts.</summary>
    public static Release Supersede(Release release, string reason, DateTimeOffset now)
    {
        var next = release.Clone();
        var failed = next.Services.Where(HasFailed).ToList();
        foreach (var entry in next.Services.Where(entry => entry.Outcome == Outcome.Running))
        {
            entry.Outcome = Outcome.Superseded;
        }

        next.Outcome = failed.Count > 0 ? Outcome.Failed : Outcome.Superseded;
        next.Reason = failed.Count > 0 ? ReasonOf(failed) : reason;
        next.EndedAt = Timestamp.FromDateTimeOffset(now);
        return next;
    }

    /// <summary>The names of the services whose completion one of the specs waits for.</summary>
    public static HashSet<string> MigrationsAmong(IEnumerable<ServiceSpec> specs)
    {
        var awaited = specs.SelectMany(spec => spec.DependsOn).Where(d => d.Condition == Condition.Completed);
        return awaited.Select(dependency => dependency.Service).ToHashSet(StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>The roles that a release with these specs records.</summary>
    public static ServiceRoles RolesOf(ReleaseSpecs released)
    {
        var specs = released.Services.Select(service => service.Spec).ToList();
        var awaited = MigrationsAmong(specs);
        var roles = new ServiceRoles();
        foreach (var spec in specs.Where(s => s.Schedule is null).OrderBy(NameOf, StringComparer.Ordinal))
        {
            var isJob = spec.ReplicatedJob is not null || spec.GlobalJob is not null;
            var canExit = isJob || spec.Task.Restart is { Condition: not RestartPolicy.Types.RestartCondition.Any };
            if (canExit && awaited.Contains(NameOf(spec)))
            {
                roles.Migrations.Add(NameOf(spec));
            }

            if (isJob)
            {
                roles.Jobs.Add(NameOf(spec));
            }
        }

        return roles;

        static string NameOf(ServiceSpec spec) => spec.Annotations.Name;
    }

    /// <summary>All its tasks have exited with 0, now or in the release that it was rolled back to.</summary>
    internal static bool HasRunToItsEnd(ServiceAssessment assessment) =>
        SkippedRuns.CountsAsCompleted(assessment.Service)
            ? !assessment.Service.SkippedRun.IsDue
            : assessment.Slots.Count > 0 && assessment.Slots.All(slot => slot.Phase == SlotPhase.Completed);

    /// <summary>The service's progress deadline has passed since the release began.</summary>
    internal static bool IsOverdue(Release release, Service service, DateTimeOffset now)
    {
        var deadline = RolloutRules.ConfigOf(service).ProgressDeadline.Or(RolloutRules.DefaultDeadline);
        return deadline > TimeSpan.Zero && now >= release.StartedAt.ToDateTimeOffset() + deadline;
    }

    private static Dictionary<string, ServiceVerdict> JudgeServices(
        Release release, ReleaseSpecs specs, Func<string, ServiceInput> inputOf, DateTimeOffset now)
    {
        var released = specs.Services.ToDictionary(spec => spec.ServiceId, StringComparer.Ordinal);
        var migrations = (release.Roles ?? RolesOf(specs)).Migrations;
        var verdicts = new Dictionary<string, ServiceVerdict>(StringComparer.OrdinalIgnoreCase);
        foreach (var entry in release.Services)
        {
            if (entry.Outcome != Outcome.Running)
            {
                verdicts[entry.Name] = new ServiceVerdict(entry.Outcome, entry.Reason, entry.FailedTaskId);
                continue;
            }

            var input = inputOf(entry.ServiceId);
            if (input.Service is { RecoveryHold: "" } service && service.Wait() is null)
            {
                entry.UnblockedAt ??= Timestamp.FromDateTimeOffset(now);
            }

            if (input.Service?.Rollout is { Warning.Length: > 0 } rollout)
            {
                entry.Warning = rollout.Warning;
            }

            var spec = released[entry.ServiceId];
            var judge = new ServiceJudge(release, entry, spec, input)
            {
                IsMigration = migrations.Contains(entry.Name),
            };
            verdicts[entry.Name] = judge.Decide();
            NoteRequests(entry, input.Service);
            entry.AwaitsRequests = verdicts[entry.Name].AwaitsRequests;
            if (entry.Change == Change.Updated && input.Service?.Rollout is { KeptBecause: not "" } kept)
            {
                entry.StaysBecause = kept.KeptBecause;
            }
        }

        return verdicts;
    }

    // Only the agent sees an image's volumes, so no admission rule can warn of them (VOL-21).
    private static void WarnOfNestedVolumes(Release release, Func<string, ServiceInput> inputOf)
    {
        foreach (var entry in release.Services.Where(entry => entry.Change != Change.None))
        {
            var tasks = inputOf(entry.ServiceId).Tasks.Where(task => task.IsWanted() && !task.HasEnded());
            if (tasks.SelectMany(task => task.Status?.NestedVolumes ?? []).FirstOrDefault() is { } path)
            {
                var warning = $"its image declares {path} as a volume, so that data is not in the mount above it; "
                    + "see \"swarmctl status\"";
                AddWarning(entry, warning);
            }
        }
    }

    // It counts as a worker (LIF-7), but may be a server that has given up.
    private static void WarnOfCleanExits(Release release, ReleaseSpecs specs, Func<string, ServiceInput> inputOf)
    {
        var needed = specs.Services.SelectMany(each => each.Spec.DependsOn).Select(each => each.Service).ToHashSet();
        foreach (var entry in release.Services.Where(entry => needed.Contains(entry.Name)))
        {
            if (inputOf(entry.ServiceId).Tasks.Any(task => task.IsWanted() && task.HasExitedCleanly()))
            {
                AddWarning(entry, "it has exited with 0 and is restarted, although another service depends on it");
            }
        }
    }

    private static void AddWarning(ReleasedService entry, string warning) =>
        entry.Warning = entry.Warning.Length > 0 ? $"{entry.Warning}; {warning}" : warning;

    private static void NoteRequests(ReleasedService entry, Service? service)
    {
        if (RequestVerdicts.Of(service) is { Warning.Length: > 0 } verdict)
        {
            var other = service!.Rollout?.Warning ?? "";
            entry.Warning = other.Length > 0 ? $"{other}; {verdict.Warning}" : verdict.Warning;
        }
    }

    // A dependency that is in the release has its own verdict, which may overrule a passing failure.
    private static ServiceVerdict OfWait(DependencyWait wait, ServiceVerdict? dependency, bool isOverdue)
    {
        if (dependency?.Outcome is Outcome.Failed or Outcome.RolledBack)
        {
            return ServiceVerdict.Failed($"its dependency {wait.Service} has failed");
        }

        if (wait.Failed && dependency?.Outcome != Outcome.Running)
        {
            return new ServiceVerdict(Outcome.Failed, wait.Message, wait.FailedTaskId);
        }

        return dependency is null && isOverdue
            ? ServiceVerdict.Failed($"it was still {wait.Message} at its progress deadline")
            : ServiceVerdict.Pending;
    }

    private static void NoteAll(Release release, Dictionary<string, ServiceVerdict> verdicts)
    {
        foreach (var entry in release.Services.Where(entry => verdicts.ContainsKey(entry.Name)))
        {
            Note(entry, verdicts[entry.Name]);
            if (verdicts[entry.Name].Warning is { } warning)
            {
                AddWarning(entry, warning);
            }
        }
    }

    private static void End(
        Release release, List<ReleasedService> unrecovered, Func<string, ServiceInput> inputOf, DateTimeOffset now)
    {
        release.AwaitsOnlyRequests = false;
        release.SiteWait = "";
        release.EndedAt = Timestamp.FromDateTimeOffset(now);
        var failed = release.Services.Where(HasFailed).ToList();
        if (failed.Count == 0)
        {
            release.Outcome = Outcome.Succeeded;
            release.Reason = ReasonOf(release.Services.Where(entry => entry.Reason.Length > 0));
            return;
        }

        var hasGoneBack = failed.Exists(entry => entry.Outcome == Outcome.RolledBack);
        foreach (var entry in failed.Where(_ => !hasGoneBack))
        {
            var work = new Workspace(inputOf(entry.ServiceId));
            if (RequestVerdicts.HasFailed(work.Service) && SlowStarts.FindUpgrading(work) is null)
            {
                entry.Reason += $"; {RollbackRules.NextStep(release, work)}";
            }
        }

        foreach (var site in unrecovered)
        {
            site.Reason += "; it still fails after the rollback";
        }

        // A routed service that the release has not changed has nothing to roll back, and only has to recover.
        var isRolledBack = hasGoneBack
            && unrecovered.Count == 0
            && failed.TrueForAll(entry => entry.Outcome == Outcome.RolledBack || IsMendedSite(entry));
        release.Outcome = isRolledBack ? Outcome.RolledBack : Outcome.Failed;
        release.Reason = ReasonOf(failed.Where(entry => !entry.FollowsRollback || entry.Outcome == Outcome.Failed));

        bool IsMendedSite(ReleasedService entry) =>
            entry.Change == Change.None
            && RequestVerdicts.Of(inputOf(entry.ServiceId).Service) is { Evidence: <= Evidence.Doubt };
    }

    private static IEnumerable<string> CompletedAmong(ReleaseSpecs specs, Func<string, ServiceInput> inputOf)
    {
        foreach (var released in specs.Services)
        {
            var input = inputOf(released.ServiceId);
            if (input.Service is not null && HasRunToItsEnd(ServiceAssessor.Assess(input)))
            {
                yield return released.Spec.Annotations.Name;
            }
        }
    }

    private static void Note(ReleasedService entry, ServiceVerdict verdict)
    {
        entry.Outcome = verdict.Outcome;
        entry.Reason = verdict.Reason;
        entry.FailedTaskId = verdict.TaskId;
    }

    /// <summary>One that is still rolling back has a reason.</summary>
    internal static bool HasFailed(ReleasedService entry) =>
        entry.Outcome is Outcome.Failed or Outcome.RolledBack
        || entry is { Outcome: Outcome.Running, Reason.Length: > 0 };

    // Causes come before their consequences, which have no task.
    internal static string ReasonOf(IEnumerable<ReleasedService> entries)
    {
        var ordered = entries.OrderBy(entry => entry.FailedTaskId.Length == 0).ToList();
        var named = string.Join("; ", ordered.Take(MaxNamed).Select(entry => $"{entry.Name}: {entry.Reason}"));
        return ordered.Count > MaxNamed
            ? FormattableString.Invariant($"{named}; and {ordered.Count - MaxNamed} more")
            : named;
    }
}
