using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Projects;
using SwarmOrleans.Orchestration;
using SwarmOrleans.Store;
using Action = SwarmOrleans.Contracts.StackChange.Types.Action;

namespace SwarmOrleans.Control.Releases;

/// <summary>Decides what a rollback to a release changes (REL-5).</summary>
internal sealed class RollbackPlanner(StoreView view, Release target, ReleaseSpecs specs)
{
    private const string MigrationNote = "a rollback does not run it again";
    private const string CancellationNote = "its run has not begun, and is cancelled";
    private const string RunningNote = "it is still running or retrying, and a rollback does not interrupt it";

    private readonly List<StackChange> _changes = [];
    private readonly List<PlannedService> _services = [];
    private readonly List<Service> _removed = [];

    /// <summary>The names of the jobs and migrations, which a rollback leaves alone.</summary>
    public static HashSet<string> MigrationsOf(StoreView view, Release target, ReleaseSpecs specs)
    {
        var released = specs.Services.Select(service => service.Spec).ToList();
        var names = ReleaseJudge.MigrationsAmong(released.Concat(DeployedOf(view, target).Select(s => s.Spec)));
        names.UnionWith(target.CompletedServices);
        names.UnionWith(specs.Services.Where(service => HasCompleted(view, service)).Select(s => NameOf(s.Spec)));
        names.UnionWith(released.Where(Services.IsJob).Select(NameOf));
        names.ExceptWith(released.Where(spec => spec.Schedule is not null).Select(NameOf));
        return names;
    }

    /// <exception cref="UseCaseException">A service cannot have its spec again.</exception>
    public StackPlan Plan()
    {
        var migrations = MigrationsOf(view, target, specs);
        foreach (var released in specs.Services.OrderBy(service => NameOf(service.Spec), StringComparer.Ordinal))
        {
            var stored = view.FindByName<Service>(NameOf(released.Spec));
            if (stored is not null)
            {
                StackPlanner.RequireChangeable(target.Stack, stored);
            }

            if (!migrations.Contains(NameOf(released.Spec)))
            {
                StackObjects.Check("service", released.Spec.Annotations, () => Restore(released, stored, migrations));
            }
            else if (stored is { DependencyWait: not null, Spec.Schedule: null })
            {
                Cancel(stored);
            }
            else if (stored is not null)
            {
                var change = Record(Action.Keep, stored.Id, stored.Spec, stored.Spec);
                var note = RolloutRules.HaveSameTasks(stored.Spec, released.Spec) ? "" : MigrationNote;
                change.Note = IsRunning(stored) ? RunningNote : note;
            }
        }

        var names = specs.Services.Select(service => NameOf(service.Spec)).ToHashSet(StringComparer.Ordinal);
        var added = DeployedOf(view, target).Where(service => !names.Contains(NameOf(service.Spec)));
        foreach (var service in added.OrderBy(service => NameOf(service.Spec), StringComparer.Ordinal))
        {
            var isJob = service.IsJob() && service.Spec.Schedule is null;
            if ((isJob || migrations.Contains(NameOf(service.Spec))) && IsRunning(service))
            {
                Record(Action.Keep, service.Id, service.Spec, service.Spec).Note = RunningNote;
            }
            else
            {
                _removed.Add(service);
            }
        }

        foreach (var service in _removed)
        {
            Record(Action.Remove, service.Id, service.Spec, next: null);
        }

        return new StackPlan([], [], _services, _removed, _changes) { RollbackTo = target.Number };
    }

    private static string NameOf(ServiceSpec spec) => spec.Annotations.Name;

    private static IEnumerable<Service> DeployedOf(StoreView view, Release release) => view.All<Service>()
        .Where(service => !service.PendingDelete && StackLabels.BelongsTo(release.Stack, service.Spec.Annotations));

    // It may have outlasted its monitor period, and so have completed only after its release.
    private static bool HasCompleted(StoreView view, ReleasedSpec released) =>
        view.Tasks.OfService(released.ServiceId).Any(task => task.Observed() == TaskState.Complete
            && task.HasEndedItself()
            && !task.HasFailed()
            && NormalSpec.Equal(task.Spec, released.Spec.Task));

    private bool IsRunning(Service migration) =>
        view.Tasks.OfService(migration.Id).Any(task => task.IsWanted() && !task.HasEnded());

    // A migration that still waits for its dependencies would run as soon as the rollback has restored them.
    private void Cancel(Service migration)
    {
        if (migration.PreviousSpec is not { } previous)
        {
            _removed.Add(migration);
            return;
        }

        var runs = view.Tasks.OfService(migration.Id).Select(task => task.JobIteration?.Index ?? 0);
        var cancelled = ServiceChange.CancelHeld(migration, lastIteration: runs.DefaultIfEmpty().Max());
        _services.Add(new PlannedService(migration, previous, migration.Id) { Cancelled = cancelled });
        Record(Action.Update, migration.Id, migration.Spec, previous).Note = CancellationNote;
    }

    private void Restore(ReleasedSpec released, Service? stored, HashSet<string> migrations)
    {
        var spec = released.Spec.Clone();
        foreach (var dependency in released.Spec.DependsOn.Where(dependency => migrations.Contains(dependency.Service)))
        {
            var migration = view.FindByName<Service>(dependency.Service);
            if (migration is null or { PendingDelete: true } or { DependencyWait: not null, PreviousSpec: null })
            {
                spec.DependsOn.Remove(dependency);
            }
        }

        if (stored is not null)
        {
            ServiceChange.Check(stored.Spec, spec);
            spec = KeepingStateOf(stored, spec);
        }

        DeployerSpecs.KeepOffProcessNodes(UserCall.Deployer, spec.Task);
        ManagerCapabilities.Require(view, stored?.Spec, spec);

        // A service that comes back has its id again, and so its anonymous volumes.
        var id = stored?.Id ?? released.ServiceId;
        if (stored is { DependencyWait: null } && spec.Equals(stored.Spec))
        {
            Record(Action.Keep, id, spec, spec);
            return;
        }

        _services.Add(new PlannedService(stored, spec, id));
        Record(stored is null ? Action.Create : Action.Update, id, stored?.Spec, spec);
    }

    // What a deployment carries over from the running service, a rollback does too.
    private ServiceSpec KeepingStateOf(Service stored, ServiceSpec released)
    {
        var spec = released.Autoscale is null ? released : RollbackTarget.AtScaleOf(stored.Spec, released);
        spec.Task.ForceUpdate = stored.ActiveSpec().Task.ForceUpdate;
        if (spec.Task.Container is { } container && stored.Spec.Task.Container?.PullOptions is { } registryAuth)
        {
            container.PullOptions = registryAuth.Clone();
        }

        ProjectSpecs.Restore(view, spec, stored);
        UpdateOrders.Choose(spec);
        return spec;
    }

    private StackChange Record(Action action, string id, ServiceSpec? old, ServiceSpec? next)
    {
        var change = new StackChange
        {
            Action = action,
            Kind = "service",
            Name = NameOf((next ?? old)!),
            Id = id,
            OldSpec = StackPlanner.WithoutRegistryAuth(old),
            NewSpec = StackPlanner.WithoutRegistryAuth(next),
        };
        _changes.Add(change);
        return change;
    }
}
