using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Store;
using Stage = SwarmOrleans.Contracts.VolumeRestore.Types.Stage;

namespace SwarmOrleans.Control.Backups;

/// <summary>
/// Lets the services of a recovery start once they have their data and their dependencies (BAK-7). Pure.
/// </summary>
internal sealed class HeldServices
{
    // A dependency that does not become ready is not the recovery's to mend.
    private static readonly TimeSpan DependencyTimeout = TimeSpan.FromMinutes(2);

    private readonly RecoveryState _state;
    private readonly StoreView _view;
    private readonly ILookup<string, VolumeRestore> _restoresByService;
    private readonly ILookup<string, VolumeRestore> _dumpsByStack;

    public HeldServices(RecoveryState state)
    {
        _state = state;
        _view = state.View;
        var unfinished = _view.All<VolumeRestore>()
            .Where(restore => restore.Stage != Stage.Done)
            .SelectMany(restore => LostBinds.UsersOf(_view, restore), (restore, name) => (restore, Service: name))
            .ToList();
        _restoresByService = unfinished.ToLookup(pair => pair.Service, pair => pair.restore);
        _dumpsByStack = unfinished
            .Where(pair => IsDump(pair.restore) && _view.FindByName<Service>(pair.Service)?.IsStopped() != true)
            .ToLookup(pair => ProblemObjects.StackOf(_view.FindByName<Service>(pair.Service)), pair => pair.restore);
    }

    /// <summary>A write for each held service whose reason has changed or ended.</summary>
    public List<StoreTransaction> Next()
    {
        var writes = new List<StoreTransaction>();
        foreach (var service in _view.All<Service>().Where(service => service.RecoveryHold.Length > 0))
        {
            var reason = ReasonOf(service);
            if (reason is null)
            {
                writes.Add(Release(service));
            }
            else if (reason != service.RecoveryHold)
            {
                writes.Add(new StoreTransaction().Update(new Service(service) { RecoveryHold = reason }));
            }
        }

        return writes;
    }

    private bool IsDump(VolumeRestore restore) => restore.Snapshot is null
        ? restore.Bind is not { IsReadOnly: true } && VolumeRestores.LoaderOf(_view, restore) is not null
        : restore.Snapshot.Mode == BackupMode.Command;

    private string? ReasonOf(Service service)
    {
        if (_state.IsLeftOut(service))
        {
            return "it is not part of the rehearsal";
        }

        var nodeIds = LiveTasksOf(service).Select(task => task.NodeId);
        if (nodeIds.FirstOrDefault(_state.IsAwaited) is { } awaited)
        {
            return $"waiting for {_state.NameOf(awaited)} to return";
        }

        if (LostPins.Of(_state, service).Select(pin => pin.Text).FirstOrDefault() is { } constraint)
        {
            return $"waiting for a node to take over its constraint {constraint}";
        }

        var name = service.Spec.Annotations.Name;
        var restores = _restoresByService[name].ToList();
        var blocking = restores.Find(
            r => r.Stage != Stage.Loading || VolumeRestores.LoaderOf(_view, r)?.Service != name);
        if (blocking is not null)
        {
            return $"waiting for {VolumeNames.TitleOf(blocking.Volume)} to be restored; see \"swarmctl backup ls\"";
        }

        return restores.Count > 0 ? null : ReasonOfOthers(service);
    }

    // An application that finds its database empty may create its tables, which the dump then collides with.
    private string? ReasonOfOthers(Service service)
    {
        var stack = ProblemObjects.StackOf(service);
        if (stack.Length > 0 && _dumpsByStack[stack].FirstOrDefault() is { } dump)
        {
            return $"waiting for the database in volume {dump.Volume} to be restored; see \"swarmctl backup ls\"";
        }

        foreach (var dependency in service.Spec.DependsOn)
        {
            if (_view.FindByName<Service>(dependency.Service) is not { } other || _state.IsLeftOut(other))
            {
                continue;
            }

            var isStarting = _state.Idle < DependencyTimeout
                && dependency.Condition != ServiceDependency.Types.Condition.Completed
                && _state.Row.RunningServiceIds.Contains(other.Id)
                && !LiveTasksOf(other).Any(task => task.IsServing() && _view.IsConnected(task.NodeId));
            if (other.RecoveryHold.Length > 0 || isStarting)
            {
                return $"waiting for {dependency.Service}";
            }
        }

        return null;
    }

    // A start brings back what was running even if it has no restart policy.
    private StoreTransaction Release(Service service)
    {
        var transaction = new StoreTransaction();
        var lost = _view.Tasks.OfService(service.Id)
            .Where(task => !task.HasEnded() && task.NodeId.Length > 0 && _state.IsLost(task.NodeId));
        foreach (var task in lost)
        {
            transaction.Update(task.EndedAs(TaskState.Orphaned, _state.Now, "its node has not returned in a recovery"));
        }

        var released = new Service(service) { RecoveryHold = "" };
        if (_state.Row.RunningServiceIds.Contains(service.Id) && !service.IsStopped())
        {
            var sequence = (service.Command?.Sequence ?? 0) + 1;
            released.Command = new ServiceCommand { Action = ServiceCommand.Types.Action.Start, Sequence = sequence };
        }

        return transaction.Update(released);
    }

    private IEnumerable<SwarmTask> LiveTasksOf(Service service) =>
        _view.Tasks.OfService(service.Id).Where(task => task.DesiredState <= TaskState.Complete && !task.HasEnded());
}
