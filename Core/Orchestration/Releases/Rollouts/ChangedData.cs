using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
using SwarmOrleans.Orchestration.Volumes;
using Verdict = SwarmOrleans.Contracts.DataCheck.Types.Verdict;

namespace SwarmOrleans.Orchestration.Releases;

/// <summary>No automatic rollback starts an old image on data that a later one has changed (REL-30). Pure.</summary>
internal static class ChangedData
{
    private const string StackLabel = "com.docker.stack.namespace";

    /// <summary>Why a failed update must not return to a spec, and what the user can do; null if it may.</summary>
    public static string? ObstacleOf(Workspace work, ServiceSpec earlier)
    {
        var image = earlier.Task?.Container?.Image;
        if (image == work.Service.Spec.Task.Container?.Image)
        {
            return null;
        }

        var checks = work.Tasks.Where(task => task.Status?.DataCheck is not null && !work.IsDirty(task)).ToList();
        var changedAt = ChangedSince(work.Progress, image)
            ?? checks.Where(task => DataWriterStep.HasChangedData(work, task))
                .Concat(MigrationsOn(work))
                .Min(CreationOf);

        // Only an exit has a verdict. A replica that still runs may have done the upgrade for all.
        var hasCrashed = checks.Exists(task => ExcusedExits.HasCrashed(work, task));
        var runningSince = checks.Where(task => task.Status.DataCheck.Verdict == Verdict.Unknown && !task.HasEnded())
            .Where(task => task.IsServing() || task.Lifecycle() is { WasHealthy: true })
            .Where(_ => hasCrashed || SlowStartMarks.HasDefaultRollback(work.Service))
            .Min(CreationOf);
        if ((changedAt ?? runningSince) is not { } since)
        {
            return null;
        }

        var isCertain = changedAt is not null && !checks.Exists(task => DataWriterStep.SharesData(work, task));
        var verb = isCertain ? "has" : "may have";
        return $"the new image {verb} changed the data, which the earlier one may not be able to read; deploy a fix, "
            + $"roll back onto that data with \"swarmctl {RollbackOf(work.Service)}\", "
            + $"or {DescribeRestore(work.Service, since)}";
    }

    /// <summary>When an image after this one first changed the data; null if none has.</summary>
    public static DateTimeOffset? ChangedSince(ServiceProgress? progress, string? image) =>
        (progress?.DataWriters ?? []).Reverse()
            .TakeWhile(writer => writer.Image != image)
            .Min(writer => writer.Since?.ToDateTimeOffset());

    /// <summary>The arguments of the commands that return to the earlier image and its data.</summary>
    /// <param name="service">The service.</param>
    /// <param name="since">When the later image began to write.</param>
    /// <param name="release">The release with the earlier image; 0 for the one before the present.</param>
    public static string[] RestoreOf(Service service, DateTimeOffset since, ulong release = 0)
    {
        var name = service.Spec.Annotations.Name;
        var before = since.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);
        string[] restores = StackOf(service) is { } stack
            ? [$"backup restore {stack} --only {name} --before {before} --force"]
            : [.. DataMounts.Of(service.Spec.Task).Select(mount => $"volume restore {mount.Source} --from-backup ID")];
        var rollback = RollbackOf(service) + (release > 0 ? FormattableString.Invariant($" {release}") : "");
        return [$"service stop {name}", rollback, .. restores, $"service start {name}"];
    }

    public static string DescribeRestore(Service service, DateTimeOffset since, ulong release = 0) =>
        "return to the earlier image and a backup with "
        + string.Join(", then ", RestoreOf(service, since, release).Select(command => $"\"swarmctl {command}\""))
        + ", if \"swarmctl backup ls\" shows a backup from before";

    // The tasks of the release's migrations that have changed one of the service's volumes.
    private static IEnumerable<SwarmTask> MigrationsOn(Workspace work)
    {
        if (work.FindRelease() is not { Roles: { } roles } release)
        {
            return [];
        }

        var sources = DataMounts.Of(work.Service.Spec.Task)
            .Where(mount => !AnonymousVolumes.IsAnonymous(mount))
            .Select(mount => mount.Source)
            .ToHashSet();
        return release.Services.Where(entry => roles.Migrations.Contains(entry.Name))
            .SelectMany(entry => work.TasksOfService(entry.ServiceId))
            .Where(task => task.Status?.DataCheck?.Verdict == Verdict.Changed)
            .Where(task => task.Meta?.CreatedAt >= release.StartedAt)
            .Where(task => DataMounts.Of(task.Spec).Any(mount => sources.Contains(mount.Source)));
    }

    private static DateTimeOffset? CreationOf(SwarmTask task) => task.Meta?.CreatedAt?.ToDateTimeOffset();

    private static string? StackOf(Service service) => service.Spec.Annotations.Labels.GetValueOrDefault(StackLabel);

    private static string RollbackOf(Service service) => StackOf(service) is { } stack
        ? $"stack rollback {stack}"
        : $"service rollback {service.Spec.Annotations.Name}";
}
