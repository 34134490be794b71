using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;

namespace SwarmOrleans.Control.Releases;

/// <summary>Keeps track of the migrations whose work restored data lacks. Pure.</summary>
internal static class UndoneMigrations
{
    /// <summary>Whether the next deployment has to run it again, although its spec is unchanged.</summary>
    public static bool IsDue(StoreView view, Service migration) =>
        MarkOf(view, migration) is { } mark && (mark.IsHeld || RanAfter(view, migration, mark.DataTime));

    /// <summary>Whether data of that time lacks its work. Data of an unknown time may.</summary>
    public static bool Lacks(StoreView view, Service migration, Timestamp? dataTime) =>
        RanAfter(view, migration, dataTime)
        || (IsDue(view, migration)
            && dataTime?.ToDateTimeOffset() > migration.UndoneMigration.RestoredAt.ToDateTimeOffset());

    /// <summary>It runs, or would as soon as its node or its database is back.</summary>
    public static bool IsUnfinished(StoreView view, Service migration) =>
        migration.Wait() is not null
        || view.Tasks.OfService(migration.Id).Any(task => task.DesiredState < TaskState.Shutdown && !task.HasEnded());

    /// <summary>
    /// The command that returns a project to the release that its data is from; null if none is kept.
    /// </summary>
    public static string? RollbackOf(StoreView view, Service migration, Timestamp? dataTime)
    {
        var project = ProblemObjects.StackOf(migration);
        if (ReleaseAt(view, migration, dataTime) is not { } release)
        {
            return null;
        }

        return migration.Spec.Task.Project is null
            ? FormattableString.Invariant($"stack rollback {project} {release.Number}")
            : FormattableString.Invariant($"compose rollback {release.Number} -p {project}");
    }

    /// <summary>That release.</summary>
    public static Release? ReleaseAt(StoreView view, Service migration, Timestamp? dataTime) =>
        view.ReleasesOf(ProblemObjects.StackOf(migration)).LastOrDefault(
            release => release.Outcome == Release.Types.Outcome.Succeeded
                && !IsAfter(release.StartedAt.ToDateTimeOffset(), dataTime));

    /// <summary>The undone migrations of a release that is newer than their data. A rollback to it runs none.</summary>
    public static IEnumerable<Service> MissingFor(StoreView view, Release release)
    {
        var origin = OriginOf(view.ReleasesOf(release.Stack), release) ?? release;
        foreach (var released in view.Find<ReleaseSpecs>(release.Id)?.Services ?? [])
        {
            var migration = view.FindByName<Service>(released.Spec.Annotations.Name);
            var dataTime = migration is null ? null : MarkOf(view, migration)?.DataTime;
            if (dataTime is not null && IsAfter(origin.StartedAt.ToDateTimeOffset(), dataTime))
            {
                yield return migration!;
            }
        }
    }

    public static string DeploymentOf(Service migration) =>
        migration.Spec.Task.Project is null ? "\"swarmctl stack deploy\"" : "\"swarmctl compose up\"";

    public static string ChoicesOf(StoreView view, Service migration, Timestamp? dataTime)
    {
        var relation = dataTime is null ? "may be" : "is";
        var fact = $"The data {relation} older than the last run of migration {migration.Spec.Annotations.Name}.";
        var forward = $"Run it again with {DeploymentOf(migration)}";
        return RollbackOf(view, migration, dataTime) is { } rollback
            ? $"{fact} {forward}, or return to the release of that time with \"swarmctl {rollback}\"."
            : $"{fact} {forward}.";
    }

    // A start command runs it again too.
    public static UndoneMigration? MarkOf(StoreView view, Service migration)
    {
        if (migration.UndoneMigration is not { } mark)
        {
            return null;
        }

        var hasRunSince = view.Tasks.OfService(migration.Id).Any(
            task => task.Observed() == TaskState.Complete && task.StateTime() > mark.RestoredAt.ToDateTimeOffset());
        return hasRunSince && !mark.IsHeld ? null : mark;
    }

    public static bool RanAfter(StoreView view, Service migration, Timestamp? dataTime) =>
        LastRunOf(view, migration) is { } lastRun && IsAfter(lastRun, dataTime);

    // The time of a snapshot is cut to whole seconds, and a point in the WAL is exact.
    private static bool IsAfter(DateTimeOffset moment, Timestamp? dataTime) => dataTime switch
    {
        null => true,
        { Nanos: 0 } => moment.ToUnixTimeSeconds() > dataTime.Seconds,
        _ => moment > dataTime.ToDateTimeOffset(),
    };

    // After a rollback, the project expects only the runs up to the release that it has returned to.
    private static DateTimeOffset? LastRunOf(StoreView view, Service migration)
    {
        var runs = view.Tasks.OfService(migration.Id)
            .Where(task => task.Observed() is TaskState.Running or TaskState.Complete or TaskState.Failed
                || task.Lifecycle() is not null
                || task.Status.Container?.ExitCode > 0)
            .Select(task => (DateTimeOffset?)(task.IsServing() ? DateTimeOffset.MaxValue : task.StateTime()));
        var last = runs.Max();
        var releases = view.ReleasesOf(ProblemObjects.StackOf(migration));
        var release = releases.LastOrDefault(r => r.RollbackTo > 0 && r.StartedAt.ToDateTimeOffset() > last);
        var expected = OriginOf(releases, release)?.StartedAt.ToDateTimeOffset();
        return expected < last ? expected : last;
    }

    // The deployment that a release is, or has returned to; null if that is no longer kept.
    private static Release? OriginOf(IReadOnlyList<Release> releases, Release? release)
    {
        while (release is { RollbackTo: > 0 and var number })
        {
            release = releases.FirstOrDefault(earlier => earlier.Number == number);
        }

        return release;
    }
}
