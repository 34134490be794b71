using System.Globalization;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Slots;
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
            ?? checks.Where(task => task.Status.DataCheck.Verdict == Verdict.Changed).Min(CreationOf);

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

        var verb = changedAt is null ? "may have" : "has";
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
    public static string[] RestoreOf(Service service, DateTimeOffset since)
    {
        var name = service.Spec.Annotations.Name;
        var before = since.UtcDateTime.ToString("yyyy-MM-ddTHH:mm:ssZ", CultureInfo.InvariantCulture);
        string[] restores = StackOf(service) is { } stack
            ? [$"backup restore {stack} --before {before} --force"]
            : [.. DataMounts.Of(service.Spec.Task).Select(mount => $"volume restore {mount.Source} --from-backup ID")];
        return [$"service stop {name}", RollbackOf(service), .. restores, $"service start {name}"];
    }

    public static string DescribeRestore(Service service, DateTimeOffset since) =>
        "return to the earlier image and a backup with "
        + string.Join(", then ", RestoreOf(service, since).Select(command => $"\"swarmctl {command}\""));

    private static DateTimeOffset? CreationOf(SwarmTask task) => task.Meta?.CreatedAt?.ToDateTimeOffset();

    private static string? StackOf(Service service) => service.Spec.Annotations.Labels.GetValueOrDefault(StackLabel);

    private static string RollbackOf(Service service) => StackOf(service) is { } stack
        ? $"stack rollback {stack}"
        : $"service rollback {service.Spec.Annotations.Name}";
}
