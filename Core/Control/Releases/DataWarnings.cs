using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Store;
using Action = SwarmOrleans.Contracts.StackChange.Types.Action;

namespace SwarmOrleans.Control.Releases;

/// <summary>Names the dangers to data in a deployment, a rollback, or their dry runs (REL-12). Pure.</summary>
public static class DataWarnings
{
    /// <param name="view">The state before the changes.</param>
    /// <param name="stack">The stack's name.</param>
    /// <param name="changes">The plan.</param>
    /// <param name="rollbackTo">The release that it restores; null for a deployment.</param>
    public static List<string> Of(StoreView view, string stack, IEnumerable<StackChange> changes, Release? rollbackTo)
    {
        var spared = rollbackTo is null ? [] : ReleaseRoles.OneShotsOf(view, rollbackTo);
        var warnings = new List<string>();
        var stopping = new HashSet<string>(StringComparer.OrdinalIgnoreCase);
        foreach (var change in changes.Where(change => change is { Kind: "service", Action: not Action.Keep }))
        {
            if (spared.Contains(change.Name))
            {
                warnings.AddRange(OfSkippedRun(view, change, rollbackTo!));
                continue;
            }

            if (view.Find<Service>(change.Id) is not { } service)
            {
                continue;
            }

            var replaced =
                view.Tasks.OfService(service.Id).Where(task => SpecFacts.IsReplaced(task, change.NewSpec)).ToList();
            if (replaced.Count > 0)
            {
                stopping.Add(change.Name);
            }

            if (replaced.Exists(task => SlowStarts.MayBeUpgrading(service, task)))
            {
                warnings.Add(OfUpgradingTask(change.Name));
            }
            else if (rollbackTo is not null && replaced.Exists(task => ServesAfterFailure(view, stack, task)))
            {
                warnings.Add(OfLateTask(change.Name));
            }
        }

        var sparesMigrations = stopping.Count == 0 || stack.Length == 0;
        return sparesMigrations ? warnings : [.. warnings, .. OfMigrations(view, stack, stopping)];
    }

    internal static string OfUpgradingTask(string service) =>
        $"this interrupts {service}, which is not ready yet and may be upgrading its data";

    internal static string OfLateTask(string service) =>
        $"{service} serves although its release has failed, and may have upgraded its data";

    /// <summary>The anonymous volumes that an update drops. Those of a Compose project have a source.</summary>
    internal static IEnumerable<string> OfAnonymousVolumes(StoreView view, StackChange change)
    {
        if (change.NewSpec is null || view.Find<Service>(change.Id) is not { } service)
        {
            yield break;
        }

        var dropped = view.Tasks.OfService(service.Id)
            .Where(task => AnonymousMounts.PathsOf(task).Any() && SpecFacts.IsReplaced(task, change.NewSpec))
            .SelectMany(AnonymousMounts.PathsOf);
        foreach (var path in dropped.Distinct())
        {
            yield return $"{path} in {change.Name} is an anonymous volume, so new tasks start without "
                + "its data, which is deleted with the old containers; to keep data, mount a named volume";
        }
    }

    private static IEnumerable<string> OfSkippedRun(StoreView view, StackChange change, Release target)
    {
        if (ReleaseRoles.HasNeverCompleted(target, change.Name))
        {
            yield return $"{change.Name} never completed in release {target.Number}, so the data may lack its work; "
                + "the next deployment runs it";
        }

        var roles = target.Roles ?? ReleaseJudge.RolesOf(view.Find<ReleaseSpecs>(target.Id)!);
        var isDeclared = roles.Migrations.Contains(change.Name) || roles.Jobs.Contains(change.Name);
        if (!isDeclared && view.Tasks.OfService(change.Id).Any(SkippedRuns.IsRunning))
        {
            yield return $"{change.Name} ran to its end in release {target.Number}, so its newer task may finish; "
                + $"if it is a server, run \"swarmctl service restart {change.Name}\"";
        }
    }

    private static bool ServesAfterFailure(StoreView view, string stack, SwarmTask task)
    {
        if (!task.IsServing() || !SlowStartMarks.HasData(task))
        {
            return false;
        }

        var entries = view.ReleasesOf(stack).Where(HasItsSpec).SelectMany(release => release.Services);
        return entries.LastOrDefault(e => e.ServiceId == task.ServiceId)?.Outcome == Release.Types.Outcome.Failed;

        bool HasItsSpec(Release release) => view.Find<ReleaseSpecs>(release.Id)!.Services
            .Any(released => released.ServiceId == task.ServiceId && NormalSpec.Equal(released.Spec.Task, task.Spec));
    }

    private static IEnumerable<string> OfMigrations(StoreView view, string stack, HashSet<string> stopping)
    {
        var isOneShot = ReleaseRoles.OneShotTest(view, stack);
        var running = view.All<Service>()
            .Where(service => StackLabels.BelongsTo(stack, service.Spec.Annotations) && isOneShot(service))
            .Where(service => view.Tasks.OfService(service.Id).Any(SkippedRuns.IsRunning));
        foreach (var service in running.OrderBy(service => service.Spec.Annotations.Name, StringComparer.Ordinal))
        {
            var name = service.Spec.Annotations.Name;
            var title = $"the running {(service.IsJob() ? "job" : "migration")} {name}";
            if (stopping.Contains(name))
            {
                yield return $"this interrupts {title}, which may leave its work half done";
            }
            else if (service.Spec.DependsOn.FirstOrDefault(other => stopping.Contains(other.Service)) is { } needed)
            {
                yield return $"this stops a task of {needed.Service}, and so may interrupt {title}";
            }
        }
    }
}
