using System.Collections.Immutable;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>
/// Computes a whole plan once, and then keeps it current: for each changed item, it adds the claims of the new version
/// and removes those of the old. Not thread-safe.
/// </summary>
internal sealed class OverlayPlanner
{
    private readonly NetworkState _state;
    private readonly string _nodeId;
    private readonly HostLink _link;
    private readonly RouterConfig? _router;
    private readonly DaemonPlan? _daemon;
    private readonly HashSet<LocalNetwork> _networks;

    // The inputs as they are in the plan.
    private readonly Dictionary<string, NetworkNode> _nodes;
    private readonly Dictionary<string, ServiceView> _services;
    private readonly Dictionary<string, TaskView> _tasks;
    private List<LocalTask> _local;
    private ImmutableHashSet<string> _open;
    private ImmutableHashSet<string> _lost;
    private ImmutableDictionary<string, Avoidance> _avoided = ImmutableDictionary<string, Avoidance>.Empty;

    /// <inheritdoc cref="RouterPlan.Of"/>
    public OverlayPlanner(NetworkState state, IReadOnlyCollection<LocalTask> tasks, string nodeId, HostLink link)
    {
        _state = state;
        _nodeId = nodeId;
        _link = link;
        _router = RouterPlan.Of(state, tasks, nodeId, link);
        _daemon = _router is null ? null : DaemonPlan.Of(state, tasks, _router.Self);
        _networks = [.. LocalTask.NetworksOf(tasks)];
        _nodes = new Dictionary<string, NetworkNode>(state.Nodes);
        _services = state.Services.ToDictionary(s => s.Key, s => ViewOf(s.Value));
        _tasks = state.Tasks.ToDictionary(t => t.Key, t => TaskView.Of(state, t.Value));
        _local = [.. tasks];
        _open = [.. _tasks.Values.Where(IsOpen).Select(view => view.Task.Id)];
        _lost = [.. state.Tasks.Values.Where(task => task.IsLost).Select(task => task.Id)];
        foreach (var (id, view) in _tasks)
        {
            FollowAvoidance(id, view);
        }

        // Changes are recorded from here on.
        _router?.TakeChange();
        _daemon?.TakeChanges();
    }

    /// <summary>The whole plan.</summary>
    /// <param name="previous">The planner that this one replaces.</param>
    /// <param name="version">The state's version.</param>
    public OverlayPlan First(OverlayPlanner? previous, long version) => new(_router, _daemon, _open, version)
    {
        RouterChange = previous?._router is { } old ? _router?.ChangeFrom(old) : null,
        Avoided = _avoided,
        Lost = _lost,
    };

    /// <summary>False if an input has changed on which the claims of all items depend.</summary>
    public bool CanFollow(ChangedIds changed, IReadOnlyCollection<LocalTask> tasks, HostLink link)
    {
        if (changed.Nodes.Contains(_nodeId) || link != _link)
        {
            return false;
        }

        return _local.SequenceEqual(tasks, ReferenceEqualityComparer.Instance)
            || _networks.SetEquals(LocalTask.NetworksOf(tasks));
    }

    /// <summary>The next plan. The work depends on the changed items, their tasks and the local tasks only.</summary>
    public OverlayPlan Follow(ChangedIds changed, IReadOnlyCollection<LocalTask> tasks, long version)
    {
        var taskIds = new HashSet<string>(changed.Tasks);
        foreach (var id in changed.Nodes)
        {
            FollowNode(id);
            taskIds.UnionWith(_state.TasksOfNode(id));
        }

        var serviceIds = ServicesOf(taskIds);
        serviceIds.UnionWith(changed.Services);
        foreach (var id in serviceIds)
        {
            var hasFlipped = _services.TryGetValue(id, out var service) && service.IsServed != _state.IsServed(id);
            if (hasFlipped || changed.Services.Contains(id))
            {
                taskIds.UnionWith(_state.TasksOfService(id));
            }
        }

        var openedOrClosed = new List<string>();
        foreach (var id in taskIds)
        {
            FollowTask(id, openedOrClosed);
        }

        // A service's claims depend on the backends that its tasks have claimed.
        foreach (var id in serviceIds)
        {
            FollowService(id);
        }

        FollowLocalTasks(tasks);
        return new OverlayPlan(_router, _daemon, _open, version)
        {
            RouterChange = _router?.TakeChange(),
            Avoided = _avoided,
            Lost = _lost,
            Change = new PlanChange(_state.ToChanges(changed), _daemon?.TakeChanges() ?? [], openedOrClosed),
        };
    }

    // For ingress proxies, and for the nodes that wait until those have dropped a task.
    private static bool IsOpen(TaskView view) =>
        view.Task.IsOpen || (view.Task.IsStandby && view.IsReachable) || view.IsLastResort(isEncrypted: false);

    private HashSet<string> ServicesOf(HashSet<string> taskIds)
    {
        var serviceIds = new HashSet<string>();
        foreach (var id in taskIds)
        {
            if (_tasks.TryGetValue(id, out var old))
            {
                serviceIds.Add(old.Task.ServiceId);
            }

            if (_state.Tasks.TryGetValue(id, out var task))
            {
                serviceIds.Add(task.ServiceId);
            }
        }

        return serviceIds;
    }

    private void FollowNode(string id)
    {
        _nodes.Remove(id, out var old);
        if (_state.Nodes.TryGetValue(id, out var node))
        {
            _nodes.Add(id, node);
            Count(node, 1);
        }

        if (old is not null)
        {
            Count(old, -1);
        }
    }

    private void FollowTask(string id, List<string> openedOrClosed)
    {
        var wasListed = _tasks.Remove(id, out var old);
        if (_state.Tasks.TryGetValue(id, out var task))
        {
            var view = TaskView.Of(_state, task);
            _tasks.Add(id, view);
            Count(view, 1);
        }

        if (wasListed)
        {
            Count(old, -1);
        }

        FollowAvoidance(id, _tasks.GetValueOrDefault(id));
        _lost = task?.IsLost == true ? _lost.Add(id) : _lost.Remove(id);
        var isOpen = task is not null && IsOpen(_tasks[id]);
        if (isOpen != _open.Contains(id))
        {
            _open = isOpen ? _open.Add(id) : _open.Remove(id);
            openedOrClosed.Add(id);
        }
    }

    private void FollowAvoidance(string id, TaskView view)
    {
        var isAvoided = view.Task is { IsRouted: true, IsOpen: true } or { IsStandby: true }
            && view.IsAvoided(isEncrypted: false);
        _avoided = isAvoided ? _avoided.SetItem(id, view.Avoidance.Plain) : _avoided.Remove(id);
    }

    private void FollowService(string id)
    {
        _services.Remove(id, out var old);
        if (_state.Services.TryGetValue(id, out var service))
        {
            var view = ViewOf(service);
            _services.Add(id, view);
            if (old is not null && service.Equals(old.Service) && view.Filled.SequenceEqual(old.Filled))
            {
                return;
            }

            Count(view, 1);
        }

        if (old is not null)
        {
            Count(old, -1);
        }
    }

    private void FollowLocalTasks(IReadOnlyCollection<LocalTask> tasks)
    {
        if (_router is null || _local.SequenceEqual(tasks, ReferenceEqualityComparer.Instance))
        {
            return;
        }

        foreach (var task in tasks.Except<LocalTask>(_local, ReferenceEqualityComparer.Instance))
        {
            RouterPlan.CountLocalTask(_router, task, 1);
        }

        foreach (var task in _local.Except<LocalTask>(tasks, ReferenceEqualityComparer.Instance))
        {
            RouterPlan.CountLocalTask(_router, task, -1);
        }

        _local = [.. tasks];
    }

    private void Count(NetworkNode node, int count)
    {
        if (_router is not null)
        {
            RouterPlan.CountNode(_router, node, count);
        }
    }

    private void Count(TaskView task, int count)
    {
        _daemon?.CountTask(task, count);
        if (_router is not null)
        {
            RouterPlan.CountTask(_router, task, count);
        }
    }

    private void Count(ServiceView service, int count)
    {
        _daemon?.CountService(service.Service, count);
        if (_router is not null)
        {
            LoadBalancerPlan.CountService(_router, service.Service, service.Filled, count);
        }
    }

    private ServiceView ViewOf(NetworkService service) =>
        new(service, _state.IsServed(service.Id), _router is null ? [] : LoadBalancerPlan.Filled(_router, service));

    private sealed record ServiceView(NetworkService Service, bool IsServed, List<BackendPool> Filled);
}
