using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Proposals;
using SwarmOrleans.Control.Secrets;
using SwarmOrleans.Control.Specs;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Assessing;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Store;
using Action = SwarmOrleans.Contracts.StackChange.Types.Action;
using Kind = SwarmOrleans.Contracts.Hold.Types.Kind;

namespace SwarmOrleans.Control.Releases;

/// <summary>Decides what a rollback to a release changes (REL-5).</summary>
internal sealed class RollbackPlanner(StoreView view, Release target, ReleaseSpecs specs, DateTimeOffset now)
{
    private const string MigrationNote = "a rollback does not run it again";
    private const string CancellationNote = "its run has not begun, and is cancelled";
    private const string RunningNote = "it is still running, and a rollback neither interrupts it nor runs it again";
    private const string LeavingNote = "it is still running, and is removed once it has ended";
    private const string RemovalNote = "only its saved logs stay, which logs --since shows";

    private readonly HashSet<string> _oneShots = ReleaseRoles.OneShotsOf(view, target);
    private readonly List<StackChange> _changes = [];
    private readonly List<PlannedService> _services = [];
    private readonly List<Service> _removed = [];
    private readonly Dictionary<string, string> _keptData = [];

    /// <exception cref="UseCaseException">A service cannot have its spec again.</exception>
    public StackPlan Plan()
    {
        foreach (var released in specs.Services.OrderBy(service => NameOf(service.Spec), StringComparer.Ordinal))
        {
            var stored = view.FindByName<Service>(NameOf(released.Spec));
            if (stored is not null)
            {
                StackObjects.RequireChangeable(target.Stack, stored);
            }

            StackObjects.Check("service", released.Spec.Annotations, () => Plan(released, stored));
        }

        PlanRemovals();
        return new StackPlan([], [], _services, _removed, _changes) { RollbackTo = target.Number };
    }

    private static string NameOf(ServiceSpec spec) => spec.Annotations.Name;

    private bool IsRunning(Service service) => view.Tasks.OfService(service.Id).Any(SkippedRuns.IsRunning);

    private void Plan(ReleasedSpec released, Service? stored)
    {
        // A service that comes back has its id again, and so its anonymous volumes.
        var id = stored?.Id ?? released.ServiceId;
        if (!_oneShots.Contains(NameOf(released.Spec)))
        {
            Restore(id, stored, SpecFor(released, stored));
        }
        else if (ObstacleOf(released.Spec) is not { } obstacle)
        {
            Skip(id, stored, SpecFor(released, stored));
        }
        else if (stored is { DependencyWait: not null, Spec.Schedule: null })
        {
            Cancel(stored);
        }
        else if (stored is not null)
        {
            Record(Action.Keep, id, stored.Spec, stored.Spec).Note = obstacle;
        }
        else
        {
            Record(Action.Keep, id, released.Spec, released.Spec).Note = $"it stays removed; {obstacle}";
        }
    }

    // A spec that is not going to run must not refuse the whole rollback. Null if it can be restored.
    private string? ObstacleOf(ServiceSpec oneShot)
    {
        try
        {
            ServiceChange.Check(view.FindByName<Service>(NameOf(oneShot))?.Spec ?? oneShot, oneShot);
            ServiceReferences.Require(new StoreTransaction(), view, Relinked(oneShot));
            return null;
        }
        catch (UseCaseException e)
        {
            return $"its earlier spec cannot be restored: {e.Message}";
        }
    }

    private ServiceSpec Relinked(ServiceSpec released)
    {
        var spec = released.Clone();
        foreach (var file in RecreatedFiles.Relink(view, spec))
        {
            RecreatedFiles.RequireGrant(view, view.FindByName<Service>(NameOf(spec)), file);
        }

        return spec;
    }

    private bool IsLeftAlone(ServiceDependency dependency) =>
        _oneShots.Contains(dependency.Service)
        && specs.Services.Any(other => NameOf(other.Spec) == dependency.Service && ObstacleOf(other.Spec) is not null);

    private void PlanRemovals()
    {
        var isOneShot = ReleaseRoles.OneShotTest(view, target.Stack);
        var added = view.All<Service>()
            .Where(service => !service.PendingDelete && StackLabels.BelongsTo(target.Stack, service.Spec.Annotations))
            .ExceptBy(specs.Services.Select(released => NameOf(released.Spec)), service => NameOf(service.Spec));
        foreach (var service in added.OrderBy(service => NameOf(service.Spec), StringComparer.Ordinal))
        {
            if (!isOneShot(service) || !IsRunning(service))
            {
                _removed.Add(service);
                continue;
            }

            var change = Record(Action.Keep, service.Id, service.Spec, service.Spec);
            change.Note = LeavingNote;
            if (service.SkippedRun is not { RemovesService: true })
            {
                var leaving = ServiceChange.Skip(service.Id, service, service.Spec, target.Number);
                leaving.SkippedRun.RemovesService = true;

                // A deployment that brings it back does not interrupt it either.
                leaving.Spec = service.Spec.Clone();
                _services.Add(new PlannedService(service, leaving.Spec, service.Id) { WithoutRun = leaving });
            }
        }

        foreach (var service in _removed)
        {
            Record(Action.Remove, service.Id, service.Spec, next: null).Note = RemovalNote;
        }
    }

    private void Skip(string id, Service? stored, ServiceSpec spec)
    {
        var isRunning = stored is not null && IsRunning(stored);
        var isSame = stored is { DependencyWait: null, SkippedRun: not { RemovesService: true } }
            && spec.Equals(stored.Spec);
        if (isSame && (isRunning || ReleaseJudge.HasRunToItsEnd(view.Assess(stored!, now))))
        {
            Record(Action.Keep, id, spec, spec).Note = isRunning ? RunningNote : "";
            return;
        }

        var skipped = ServiceChange.Skip(id, stored, spec, target.Number);
        skipped.SkippedRun.IsDue = ReleaseRoles.HasNeverCompleted(target, NameOf(spec));
        _services.Add(new PlannedService(stored, skipped.Spec, id) { WithoutRun = skipped });
        var change = Record(stored is null ? Action.Create : Action.Update, id, stored?.Spec, spec);
        var note = stored?.DependencyWait is null ? MigrationNote : CancellationNote;
        change.Note = isRunning ? RunningNote : note;
    }

    // A migration that still waits for its dependencies would run as soon as the rollback has restored them.
    private void Cancel(Service migration)
    {
        if (migration.PreviousSpec is not { } previous)
        {
            _removed.Add(migration);
            return;
        }

        var cancelled = ServiceChange.CancelHeld(migration, view.Tasks.OfService(migration.Id));
        _services.Add(new PlannedService(migration, previous, migration.Id) { WithoutRun = cancelled });
        Record(Action.Update, migration.Id, migration.Spec, previous).Note = CancellationNote;
    }

    private void Restore(string id, Service? stored, ServiceSpec spec)
    {
        // A paused rollout may have left tasks of another spec.
        var isSame = stored is not null && spec.Equals(stored.Spec) && !Holds.Of(stored).Exists(IsOnRollout);
        if (isSame && stored!.Command is not { AwaitsRelease: true })
        {
            Record(Action.Keep, id, spec, spec);
            return;
        }

        _services.Add(new PlannedService(stored, spec, id));
        Record(stored is null ? Action.Create : Action.Update, id, stored?.Spec, spec);

        static bool IsOnRollout(Hold hold) => hold.Kind is Kind.Dependency or Kind.UpdatePaused or Kind.SkippedRun;
    }

    private ServiceSpec SpecFor(ReleasedSpec released, Service? stored)
    {
        var spec = Relinked(released.Spec);
        foreach (var dependency in released.Spec.DependsOn.Where(IsLeftAlone))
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

        DeployerSpecs.Confine(UserCall.Deployer, spec.Task);
        return spec;
    }

    // What a deployment carries over from the running service, a rollback does too.
    private ServiceSpec KeepingStateOf(Service stored, ServiceSpec released)
    {
        var spec = released.Autoscale is null ? released : ServiceScales.AtScaleOf(stored.Spec, released);
        spec.Task.ForceUpdate = stored.ActiveSpec().Task.ForceUpdate;
        if (spec.Task.Container is { } container && CredentialScope.Inherited(stored.Spec, container) is { } inherited)
        {
            container.PullOptions = inherited;
        }

        KeyDirectories.Keep(stored.Spec, spec);
        ProjectSpecs.Restore(view, spec, stored);
        _keptData[stored.Id] = AttachmentRules.Keep(spec, RemovedServices.DataOf(view, stored));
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
            Note = _keptData.GetValueOrDefault(id) is { Length: > 0 } kept ? $"it {kept}" : "",
            OldSpec = SpecFacts.WithoutRegistryAuth(old),
            NewSpec = SpecFacts.WithoutRegistryAuth(next),
        };
        _changes.Add(change);
        return change;
    }
}
