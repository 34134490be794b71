using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using Change = SwarmOrleans.Contracts.ReleasedService.Types.Change;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>
/// Fails a project's release soon after its success, if its pages die or a replica that it has changed crashes twice
/// (REL-17). Pure.
/// </summary>
public static class LateFailures
{
    /// <summary>What a release says of a service that must prove its recovery.</summary>
    public const string RecoveryNotice = "it has crashed repeatedly, so it must run for 3 minutes to succeed";

    private const long MaxCrashes = 2;

    /// <summary>Longer than the shorter one of two runs that have ended within the window.</summary>
    internal static readonly TimeSpan ProofOfRecovery = TimeSpan.FromMinutes(3);

    /// <summary>A failure that begins this soon also rolls back the services that reach no data.</summary>
    internal static readonly TimeSpan RollbackWindow = TimeSpan.FromSeconds(30);

    /// <summary>A service without a health check is back before it listens, and an attempt is slow to fail.</summary>
    internal static readonly TimeSpan RecoveryTime = TimeSpan.FromMinutes(1);

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(5);

    // The last test for that window comes this much later at most.
    private static readonly TimeSpan TestLag = TimeSpan.FromSeconds(5);

    // A dependency on the same node is known to be down by then.
    private static readonly TimeSpan ReportTime = TimeSpan.FromSeconds(3);

    /// <summary>Whether failures can still change its outcome.</summary>
    public static bool AreWatched(Release release, DateTimeOffset now)
    {
        return release is { Outcome: Outcome.Succeeded, EndedAt: not null }
            && (now < SuccessOf(release) + Window || release.Services.Any(entry => entry.CrashedAt is not null));
    }

    /// <summary>A watched release as it is to be stored; null if it stays as it is.</summary>
    public static Release? Decide(
        Release release, ReleaseSpecs specs, bool isLast, Func<string, ServiceInput> inputOf, DateTimeOffset now)
    {
        var next = release.Clone();
        foreach (var entry in next.Services.Where(IsChanged))
        {
            var released = specs.Services.FirstOrDefault(spec => spec.ServiceId == entry.ServiceId);
            var input = inputOf(entry.ServiceId);
            var isDeployed = input.Service is { PendingDelete: false } service
                && released is not null
                && RolloutRules.HaveSameTasks(service.Spec, released.Spec);
            var crashed = isDeployed ? FindCrashed(release, entry, input) : null;
            if (crashed is null)
            {
                entry.CrashedAt = null;
                continue;
            }

            Judge(next, entry, input, crashed, OthersOf(release, specs, input));
        }

        if (isLast)
        {
            NoteDeadPages(next, inputOf);
        }

        if (next.Services.FirstOrDefault(entry => entry.Outcome == Outcome.Failed) is { } cause)
        {
            var beganAt = cause.CrashedAt ?? inputOf(cause.ServiceId).Service!.RequestVerdict.FailingSince;
            var isEarly = isLast && beganAt?.ToDateTimeOffset() <= SuccessOf(release) + RollbackWindow + TestLag;
            if (isEarly)
            {
                new WholeRollback(next, specs, inputOf).BeginLate(cause);
            }

            Fail(next, now);
        }

        return next.Equals(release) ? null : next;
    }

    /// <summary>How the rest of the stack has stood since the release's success.</summary>
    internal static OtherServices OthersOf(Release release, ReleaseSpecs specs, ServiceInput input)
    {
        var stack = specs.Services.Select(spec => spec.Spec.Annotations.Name);
        return new OtherServices(input, stack, release: null, SuccessOf(release), other => MayBeNeeded(release, other));
    }

    /// <summary>Notes the crashes so far in a release that is not stored yet, if it has succeeded.</summary>
    internal static void IgnoreEarlier(Release release, Func<string, ServiceInput> inputOf)
    {
        foreach (var entry in release.Services.Where(entry => release.Outcome == Outcome.Succeeded && IsChanged(entry)))
        {
            Ignore(release, entry, inputOf(entry.ServiceId));
        }
    }

    private static void NoteDeadPages(Release release, Func<string, ServiceInput> inputOf)
    {
        release.Services.AddRange(new SiteOutcomes(release, inputOf).Failures);
        foreach (var entry in release.Services.Where(entry => entry.Outcome == Outcome.Succeeded))
        {
            if (inputOf(entry.ServiceId).Service is { } service && RequestVerdicts.HasFailed(service))
            {
                entry.Outcome = Outcome.Failed;
                entry.Reason = service.RequestVerdict.Reason;
            }
        }
    }

    // A release that goes back runs again, until the judge has the outcome of that.
    private static void Fail(Release release, DateTimeOffset now)
    {
        if (release.Services.Any(entry => entry.GoesBack))
        {
            release.Outcome = Outcome.Running;
            release.EndedAt = null;
            return;
        }

        var failed = release.Services.Where(entry => entry.Outcome == Outcome.Failed).ToList();
        var remedy = RollbackRules.RemedyFor(release);
        foreach (var entry in failed)
        {
            entry.Reason += $"; the release had succeeded, and nothing is rolled back; {remedy}";
        }

        release.Outcome = Outcome.Failed;
        release.Reason = ReleaseJudge.ReasonOf(failed);
        release.EndedAt = now.ToTimestamp();
    }

    private static bool IsChanged(ReleasedService entry) =>
        entry.Change is Change.Created or Change.Updated || entry.HadCrashed;

    // Services that crash for the same reason must not excuse each other. A database may, if it has not changed.
    private static bool MayBeNeeded(Release release, ServiceInput other)
    {
        var isChanged = release.Services.Any(entry => entry.ServiceId == other.Service!.Id && IsChanged(entry));
        var hasCrashed = other.Tasks.Any(task => task.IsWanted() && task.FailureCount() > 0);
        return !hasCrashed || (!isChanged && SlowStartMarks.HasData(other.Service!.Spec.Task));
    }

    private static DateTimeOffset SuccessOf(Release release) => release.EndedAt.ToDateTimeOffset();

    private static void Judge(
        Release release, ReleasedService entry, ServiceInput input, SwarmTask crashed, OtherServices others)
    {
        var wasDown = others.DependenciesReadyAt > SuccessOf(release)
            && input.Now < others.DependenciesReadyAt + RecoveryTime;
        if (others.Down is not null || wasDown)
        {
            entry.CrashedAt = null;
            Ignore(release, entry, input);
            return;
        }

        entry.CrashedAt ??= input.Now.ToTimestamp();
        var hasRemoteDependency = others.DependencyNodes.Any(node => node != crashed.NodeId);
        var wait = hasRemoteDependency ? OtherServices.OutageDetection : ReportTime;
        if (input.Now >= entry.CrashedAt.ToDateTimeOffset() + wait)
        {
            entry.Outcome = Outcome.Failed;
            entry.FailedTaskId = crashed.Id;
            entry.Reason = $"{TaskFailures.Describe(crashed)}, for the second time within five minutes";
        }
    }

    private static void Ignore(Release release, ReleasedService entry, ServiceInput input)
    {
        entry.IgnoredCrashes.Clear();
        foreach (var task in ReplicasOf(release, input).Where(task => ExcusedExits.ExitsOf(task) > 0))
        {
            entry.IgnoredCrashes[task.Id] = ExcusedExits.ExitsOf(task);
        }
    }

    // The last task to crash in a slot that has had too many crashes.
    private static SwarmTask? FindCrashed(Release release, ReleasedService entry, ServiceInput input)
    {
        var crashed = ReplicasOf(release, input).Where(task => CrashesOf(task) > 0);
        return crashed.GroupBy(task => SlotKey.Of(task, input.Service.IsPerNode()))
            .FirstOrDefault(slot => slot.Sum(CrashesOf) >= MaxCrashes)
            ?.InTime()
            .Last();

        long CrashesOf(SwarmTask task) =>
            (long)ExcusedExits.ExitsOf(task) - (long)entry.IgnoredCrashes.GetValueOrDefault(task.Id);
    }

    private static IEnumerable<SwarmTask> ReplicasOf(Release release, ServiceInput input)
    {
        if (input.Service is not { Spec.Task.Project.IsMigration: false } service || service.IsJob())
        {
            return [];
        }

        var spec = service.Spec.Task;
        var isRepeated = release.Services.Any(entry => entry.ServiceId == service.Id && entry.HadCrashed);
        var start = isRepeated ? DateTimeOffset.MinValue : release.StartedAt.ToDateTimeOffset();
        return input.Tasks.Where(
            task => task.Meta?.CreatedAt?.ToDateTimeOffset() >= start && NormalSpec.Equal(task.Spec, spec));
    }
}
