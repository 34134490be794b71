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

    private readonly List<StackChange> _changes = [];
    private readonly List<PlannedService> _services = [];

    /// <summary>The names of the jobs and migrations, which a rollback leaves alone.</summary>
    public static HashSet<string> MigrationsOf(StoreView view, Release target, ReleaseSpecs specs)
    {
        var released = specs.Services.Select(service => service.Spec).ToList();
        var names = ReleaseJudge.MigrationsAmong(released.Concat(DeployedOf(view, target).Select(s => s.Spec)));
        names.UnionWith(target.CompletedServices);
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
            else if (stored is not null)
            {
                var change = Record(Action.Keep, stored.Id, stored.Spec, stored.Spec);
                change.Note = RolloutRules.HaveSameTasks(stored.Spec, released.Spec) ? "" : MigrationNote;
            }
        }

        var names = specs.Services.Select(service => NameOf(service.Spec)).ToHashSet(StringComparer.Ordinal);
        var added = DeployedOf(view, target).Where(service => !names.Contains(NameOf(service.Spec)));
        var removed = added.OrderBy(service => NameOf(service.Spec), StringComparer.Ordinal).ToList();
        foreach (var service in removed)
        {
            Record(Action.Remove, service.Id, service.Spec, next: null);
        }

        return new StackPlan([], [], _services, removed, _changes) { RollbackTo = target.Number };
    }

    private static string NameOf(ServiceSpec spec) => spec.Annotations.Name;

    private static IEnumerable<Service> DeployedOf(StoreView view, Release release) => view.All<Service>()
        .Where(service => !service.PendingDelete && StackLabels.BelongsTo(release.Stack, service.Spec.Annotations));

    private void Restore(ReleasedSpec released, Service? stored, HashSet<string> migrations)
    {
        var spec = released.Spec.Clone();
        foreach (var dependency in released.Spec.DependsOn.Where(dependency => migrations.Contains(dependency.Service)))
        {
            if (view.FindByName<Service>(dependency.Service) is not { PendingDelete: false })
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
        if (spec.Equals(stored?.Spec))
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
        spec.Task.ForceUpdate = stored.Spec.Task.ForceUpdate;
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
