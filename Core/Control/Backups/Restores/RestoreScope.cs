using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Lifecycle;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using AffectedService = SwarmOrleans.Contracts.RestorePlan.Types.AffectedService;

namespace SwarmOrleans.Control.Backups;

/// <summary>Finds the services that a restore affects, and how. Pure.</summary>
internal sealed class RestoreScope
{
    private readonly StoreView _view;
    private readonly List<VolumeRestore> _written;
    private readonly List<Service> _services;
    private readonly ILookup<string, Service> _dependants;

    private RestoreScope(StoreView view, List<VolumeRestore> rows)
    {
        _view = view;
        _written = rows.FindAll(row => !row.IsReadOnly());
        _services = [.. view.All<Service>().Where(s => !s.PendingDelete).OrderBy(NameOf, StringComparer.Ordinal)];
        _dependants = _services
            .SelectMany(DependenciesOf, (service, dependency) => (service, dependency.Service))
            .ToLookup(edge => edge.Service, edge => edge.service, StringComparer.OrdinalIgnoreCase);
    }

    /// <summary>In the order of their names.</summary>
    public static List<AffectedService> Of(StoreView view, List<VolumeRestore> rows, DateTimeOffset now) =>
        new RestoreScope(view, rows).Find(rows, now);

    /// <summary>
    /// The time of a migration's database, or without one, of the oldest restored content that it works on. Null if
    /// that is not known.
    /// </summary>
    public static Timestamp? DataTimeOf(
        StoreView view, List<VolumeRestore> rows, Service migration, DateTimeOffset now) =>
        new RestoreScope(view, rows).DataTimeOf(migration, now);

    /// <summary>The services whose completion another of their stack awaits.</summary>
    public static List<Service> MigrationsIn(StoreView view)
    {
        var scope = new RestoreScope(view, []);
        return [.. scope._services.SelectMany(scope.MigrationsOf).DistinctBy(service => service.Id)];
    }

    private static string NameOf(Service service) => service.Spec.Annotations.Name;

    private static HashSet<string> Reach(IEnumerable<Service> start, Func<Service, IEnumerable<Service>> next)
    {
        var reached = new HashSet<string>();
        var queue = new Queue<Service>(start);
        while (queue.TryDequeue(out var service))
        {
            foreach (var other in reached.Add(service.Id) ? next(service) : [])
            {
                queue.Enqueue(other);
            }
        }

        return reached;
    }

    private List<AffectedService> Find(List<VolumeRestore> rows, DateTimeOffset now)
    {
        var plan = rows[0].Plan;
        var all = _services.SelectMany(MigrationsOf).DistinctBy(service => service.Id).ToList();
        var migrations = all.FindAll(service => DataOf(service, _written).Count > 0);

        // A migration that has failed on a copy is due on that data, and not on the content that its undo brings back.
        var undone = migrations.FindAll(service => UndoneCopyOf(rows[0]) is null
            ? UndoneMigrations.Lacks(_view, service, DataTimeOf(service, now))
            : UndoneMigrations.RanAfter(_view, service, DataTimeOf(service, now)));
        if (rows[0].Progress.Source == RestoreProgress.Types.Source.Upgrade)
        {
            // An upgrade keeps all that has been written.
            undone = migrations.FindAll(service => UndoneMigrations.IsDue(_view, service));
        }

        // A copy exists to try its own release on the data.
        var repeated = undone.FindAll(service => plan.IsProject && rows[0].IsCopy() && CanRun(service));
        var awaited = undone.Except(repeated).ToList();

        // What an earlier restore has left stopped stays so while the reason lasts.
        var due = all.Except(migrations).Where(service => UndoneMigrations.IsDue(_view, service)).Concat(awaited);
        var blocked = DependantsOf(plan.IsProject ? awaited : []);
        blocked.UnionWith(DependantsOf(due).Where(id => _view.Find<Service>(id)!.Command?.AwaitsRelease == true));
        var loaders = WithDependencies(_written.Select(row => DumpLoaders.LoaderOf(_view, row)).OfType<Service>());
        var held = HeldBy(plan.IsProject);
        held.UnionWith(DependantsOf(plan.IsProject ? migrations : []));
        if (_view.Find<Service>(plan.Upgrade?.ServiceId ?? "") is { } upgraded)
        {
            held.UnionWith(DependantsOf([upgraded]).Append(upgraded.Id));
        }

        // A container keeps the deleted source that it has mounted until it starts again.
        var filled = rows.Where(row => row.IsReadOnly() && row.Progress.Content == RestoreContent.Restored);
        held.UnionWith(filled.SelectMany(row => row.Progress.UserIds));
        var affected = rows.SelectMany(row => row.Progress.UserIds)
            .Concat(plan.Pins.Select(pin => pin.ServiceId))
            .Concat(migrations.Select(service => service.Id))
            .Concat(held)
            .ToHashSet();
        return _services.FindAll(service => affected.Contains(service.Id)).ConvertAll(EntryOf);

        // A job takes no start command, and a stopped project stays stopped.
        bool CanRun(Service migration)
        {
            var needed = WithDependencies([migration]).Select(id => _view.Find<Service>(id)!).Except(all);
            return !migration.IsJob() && needed.All(service => IsRunning(service, now));
        }

        AffectedService EntryOf(Service service)
        {
            // A recovery stops and starts its services itself.
            var isOurs = !rows[0].IsRecovery && service.RecoveryHold.Length == 0;
            var isMigration = all.Exists(migration => migration.Id == service.Id);
            var isLoader = loaders.Contains(service.Id) && !isMigration && !service.IsJob();
            return new AffectedService
            {
                Id = service.Id,
                Name = NameOf(service),
                WasRunning = isOurs && !isMigration && !service.IsJob() && IsRunning(service, now),
                IsHeld = isOurs && !isLoader && (isMigration || held.Contains(service.Id)),
                IsLoader = isOurs && isLoader,
                IsMigration = isMigration,
                IsUndone = undone.Contains(service),
                RunsAgain = repeated.Contains(service),
                StaysStopped = blocked.Contains(service.Id),
                CommandSequence = service.Command?.Sequence ?? 0,
            };
        }
    }

    // The lock of a volume stops only the tasks that use that copy, which is enough for its other users.
    private HashSet<string> HeldBy(bool isProject)
    {
        var dumps = _written.FindAll(row => row.Progress.LoadsDump);
        var users = _written.SelectMany(row => RestoreFacts.UsersOf(_view, row));
        var held = DependantsOf(isProject || dumps.Count > 0 ? users : []);

        // Nothing may write while a load can still fail, and no lock covers the readers of a bind mount.
        held.UnionWith(
            _written.Where(row => dumps.Count > 0 || row.Bind is not null).SelectMany(r => r.Progress.UserIds));

        // An application that finds its database empty may create its tables, which the dump then collides with.
        var projects = dumps.Where(_ => isProject).SelectMany(row => row.Progress.Projects).ToHashSet();
        held.UnionWith(_services.Where(s => projects.Contains(ProblemObjects.StackOf(s))).Select(s => s.Id));
        return held;
    }

    // Another project's owner must not decide what this one's restore stops.
    private IEnumerable<ServiceDependency> DependenciesOf(Service service) => service.Spec.DependsOn.Where(
        dependency => _view.FindByName<Service>(dependency.Service) is { } other
            && ProblemObjects.StackOf(other) == ProblemObjects.StackOf(service));

    private IEnumerable<Service> MigrationsOf(Service service) =>
        from dependency in DependenciesOf(service)
        let other = _view.FindByName<Service>(dependency.Service)!
        where dependency.Condition == ServiceDependency.Types.Condition.Completed
        where DependencyCheck.Impossible(dependency, other.Spec) is null
        select other;

    // Its other volumes are as old as their last restores have left them.
    private Timestamp? DataTimeOf(Service migration, DateTimeOffset now)
    {
        var others = _view.All<VolumeRestore>()
            .Where(row => row.Progress is { Outcome: RestoreProgress.Types.Outcome.Succeeded, EndedAt: not null })
            .Where(row => !row.IsReadOnly() && !_written.Exists(own => own.Volume == row.Volume))
            .OrderByDescending(row => row.Progress.Sequence)
            .DistinctBy(row => row.Volume)
            .Where(row => !UndoneMigrations.RanAfter(_view, migration, row.Progress.EndedAt));
        var data = DataOf(migration, [.. _written, .. migration.UndoneMigration is null ? [] : others]);
        if (HasDatabase(migration))
        {
            data.RemoveAll(row => !VolumeKinds.IsDatabase(_view, row));
            if (data.Count == 0)
            {
                var isDue = UndoneMigrations.IsDue(_view, migration);
                return isDue ? migration.UndoneMigration!.DataTime : now.ToTimestamp();
            }
        }

        return data.Select(TimeOf).OrderBy(time => time?.Seconds ?? long.MinValue).FirstOrDefault();
    }

    // Another project's data has seen none of this one's migrations, and their run on it is no loss to its undo.
    private Timestamp? TimeOf(VolumeRestore row) =>
        row.IsCopy() ? null : UndoneCopyOf(row)?.EndedAt ?? row.Progress.RestoredTime;

    // Null unless the row undoes a copy, whose former content had all migrations.
    private RestoreProgress? UndoneCopyOf(VolumeRestore row)
    {
        var undone = _view.Find<VolumeRestore>(row.Progress.UndoesId)?.Progress;
        return undone is { CopyOf.Length: > 0 } && Equals(undone.FormerTime, undone.SwappedAt) ? undone : null;
    }

    private bool HasDatabase(Service migration)
    {
        var reached = WithDependencies([migration]);
        var project = migration.Spec.DependsOn.Count == 0 ? ProblemObjects.StackOf(migration) : null;
        return _services.Where(service => reached.Contains(service.Id) || ProblemObjects.StackOf(service) == project)
            .SelectMany(service => _view.LocalVolumes.ClaimsBy(NameOf(service)))
            .Any(claim => VolumeKinds.IsDatabase(_view, claim));
    }

    // A migration that names no dependency may work on any data of its project.
    private List<VolumeRestore> DataOf(Service migration, List<VolumeRestore> rows)
    {
        var reached = WithDependencies([migration]);
        var project = migration.Spec.DependsOn.Count == 0 ? ProblemObjects.StackOf(migration) : "";
        return rows.FindAll(
            row => row.Progress.UserIds.Any(reached.Contains) || row.Progress.Projects.Contains(project));
    }

    private HashSet<string> DependantsOf(IEnumerable<Service> services) =>
        Reach(services.SelectMany(service => _dependants[NameOf(service)]), service => _dependants[NameOf(service)]);

    private HashSet<string> WithDependencies(IEnumerable<Service> services) => Reach(
        services,
        service => service.Spec.DependsOn.Select(d => _view.FindByName<Service>(d.Service)).OfType<Service>());

    // A task that was lost with its node counts, whatever its restart policy.
    private bool IsRunning(Service service, DateTimeOffset now)
    {
        if (service.IsStopped())
        {
            return service.PendingStart is not null || service.Command.AwaitsRelease;
        }

        var slots = ServiceAssessor.Assess(ServiceAssessments.InputOf(_view, service, now)).Slots;
        return slots.Any(slot => !slot.IsStopped() && slot.Phase != SlotPhase.Completed
            && !(slot.IsFinal && slot.Task.HasEndedItself()));
    }
}
