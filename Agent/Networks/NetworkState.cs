using SwarmOrleans.Contracts;
using AssignmentAction = SwarmOrleans.Contracts.AssignmentChange.Types.AssignmentAction;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The managers' view of the overlay networks, corrected by what this node knows sooner. Not thread-safe.</summary>
internal sealed class NetworkState
{
    // A plan is computed whole once the changes outnumber the items by this much.
    private const int MaxExtraChanges = 1024;

    private readonly Dictionary<string, NetworkNode> _nodes = [];
    private readonly Dictionary<string, NetworkService> _services = [];
    private readonly Dictionary<string, NetworkTask> _tasks = [];
    private readonly IdGroups _tasksByNode = new();
    private readonly IdGroups _tasksByService = new();

    // By service, the number of open tasks on reachable nodes.
    private readonly Dictionary<string, int> _serving = [];

    // As the managers list them.
    private readonly Dictionary<string, NetworkTask> _withdrawn = [];
    private readonly Dictionary<string, StandaloneContainers> _standalone = [];
    private readonly Dictionary<string, NodeAvoidance> _avoided = [];

    // The tasks that were stopping while their node was down.
    private readonly HashSet<string> _fenced = [];

    // Null if anything may have changed.
    private ChangedIds? _changed;

    public IReadOnlyDictionary<string, NetworkNode> Nodes => _nodes;

    /// <summary>Grows with each change of a node.</summary>
    public long NodesVersion { get; private set; }

    public IReadOnlyDictionary<string, NetworkService> Services => _services;

    public IReadOnlyDictionary<string, NetworkTask> Tasks => _tasks;

    /// <summary>Applies one message of the assignment stream. True if anything may have changed.</summary>
    public bool Apply(AssignmentsMessage message)
    {
        var isComplete = message is { Type: AssignmentsMessage.Types.Type.Complete, ResumesNetworkItems: false };
        var earlier = isComplete ? new Dictionary<string, NetworkNode>(_nodes) : _nodes;
        if (isComplete)
        {
            _nodes.Clear();
            _services.Clear();
            _tasks.Clear();
            _tasksByNode.Clear();
            _tasksByService.Clear();
            _serving.Clear();
            _changed = null;
        }

        var count = 0;
        foreach (var change in message.Changes)
        {
            if (change.Assignment?.NetworkItem is { } item)
            {
                Apply(item, earlier, isGone: change.Action == AssignmentChange.Types.AssignmentAction.Remove);
                count++;
            }
        }

        if (isComplete)
        {
            _fenced.IntersectWith(_tasks.Keys);
            foreach (var id in _withdrawn.Keys.Except(Tasks.Keys).ToList())
            {
                _withdrawn.Remove(id);
            }
        }

        if (_changed?.Count > _nodes.Count + _services.Count + _tasks.Count + MaxExtraChanges)
        {
            _changed = null;
        }

        return isComplete || count > 0;
    }

    /// <summary>The items that have changed since the last call; null if any may have.</summary>
    public ChangedIds? TakeChanges()
    {
        var changed = _changed;
        _changed = new ChangedIds();
        return changed;
    }

    public IEnumerable<string> TasksOfNode(string nodeId) => _tasksByNode.Of(nodeId);

    public IEnumerable<string> TasksOfService(string serviceId) => _tasksByService.Of(serviceId);

    /// <summary>True if the service has an open task on a reachable node.</summary>
    public bool IsServed(string serviceId) => _serving.ContainsKey(serviceId);

    /// <summary>True if the task's node is known and not down.</summary>
    public bool IsReachable(NetworkTask task) => Nodes.GetValueOrDefault(task.NodeId) is { IsDown: false };

    public IEnumerable<string> FencedTasksOf(string serviceId) =>
        _fenced.Count == 0 ? [] : TasksOfService(serviceId).Where(_fenced.Contains);

    /// <summary>True if the managers list the task as a backend, whatever this node knows.</summary>
    public bool IsListedAsOpen(string taskId) =>
        (_withdrawn.GetValueOrDefault(taskId) ?? _tasks.GetValueOrDefault(taskId))?.IsOpen == true;

    /// <summary>The withdrawn tasks that the managers still list as backends.</summary>
    public IEnumerable<NetworkTask> Disputed => _withdrawn.Values.Where(task => task.IsOpen || task.IsStandby);

    public NodeAvoidance AvoidanceOf(string nodeId) => _avoided.GetValueOrDefault(nodeId);

    /// <summary>True if that is a change.</summary>
    public bool Avoid(string nodeId, NodeAvoidance avoidance)
    {
        if (avoidance == AvoidanceOf(nodeId))
        {
            return false;
        }

        _avoided.Remove(nodeId);
        if (avoidance != default)
        {
            _avoided.Add(nodeId, avoidance);
        }

        _changed?.Nodes.Add(nodeId);
        return true;
    }

    /// <summary>False if the node has changed since the path was chosen for it.</summary>
    public bool SetPath(NetworkNode node, bool isTunnel, NodePath path)
    {
        if (!node.Equals(_nodes.GetValueOrDefault(node.Id)))
        {
            return false;
        }

        SetNode(node.Id, isTunnel ? new(node) { TunnelPath = path } : new(node) { PlainPath = path });
        return true;
    }

    /// <summary>Takes the task out of load balancing and DNS until its next start. True if that is a change.</summary>
    public bool Withdraw(string taskId)
    {
        var isNew = Tasks.TryGetValue(taskId, out var task) && _withdrawn.TryAdd(taskId, task);
        return _standalone.Remove(taskId) | (isNew && Correct(taskId));
    }

    /// <summary>The managers' view of the task counts again. True if that is a change.</summary>
    /// <param name="taskId">The task.</param>
    /// <param name="isRunning">Its node has confirmed that it runs.</param>
    public bool Readmit(string taskId, bool isRunning = false)
    {
        if (!_withdrawn.Remove(taskId, out var listed))
        {
            return false;
        }

        // Only a container that restarts in place comes back without an update from the managers.
        if (isRunning || listed.Starts > 0)
        {
            SetTask(taskId, listed);
        }

        return true;
    }

    /// <summary>Sets the standalone containers of a local task. True if the task is listed.</summary>
    public bool SetStandalone(string taskId, StandaloneContainers containers)
    {
        _standalone[taskId] = containers;
        return Correct(taskId);
    }

    /// <summary>A message from which <see cref="Apply(AssignmentsMessage)"/> restores this state.</summary>
    public AssignmentsMessage ToMessage()
    {
        var items = Nodes.Values.Select(n => new NetworkItem { Node = n })
            .Concat(Services.Values.Select(s => new NetworkItem { Service = s }))
            .Concat(Tasks.Values.Select(t => new NetworkItem { Task = t }));
        return new AssignmentsMessage
        {
            Type = AssignmentsMessage.Types.Type.Complete,
            Changes = { items.Select(item => new AssignmentChange { Assignment = new Assignment { NetworkItem = item } }) },
        };
    }

    /// <summary>The changes that bring those items to their present state.</summary>
    public List<AssignmentChange> ToChanges(ChangedIds changed)
    {
        var changes = new List<AssignmentChange>(changed.Count);
        foreach (var id in changed.Nodes)
        {
            var isListed = _nodes.TryGetValue(id, out var node);
            changes.Add(ToChange(new NetworkItem { Node = node ?? new NetworkNode { Id = id } }, isListed));
        }

        foreach (var id in changed.Services)
        {
            var isListed = _services.TryGetValue(id, out var service);
            changes.Add(ToChange(new NetworkItem { Service = service ?? new NetworkService { Id = id } }, isListed));
        }

        foreach (var id in changed.Tasks)
        {
            var isListed = _tasks.TryGetValue(id, out var task);
            changes.Add(ToChange(new NetworkItem { Task = task ?? new NetworkTask { Id = id } }, isListed));
        }

        return changes;
    }

    private static AssignmentChange ToChange(NetworkItem item, bool isListed) => new()
    {
        Assignment = new Assignment { NetworkItem = item },
        Action = isListed ? AssignmentAction.Update : AssignmentAction.Remove,
    };

    private bool Correct(string taskId)
    {
        if (!Tasks.TryGetValue(taskId, out var task))
        {
            _withdrawn.Remove(taskId);
            return false;
        }

        if (_withdrawn.ContainsKey(taskId))
        {
            var closed = new NetworkTask { Id = task.Id, ServiceId = task.ServiceId, NodeId = task.NodeId };
            closed.IsStopping = task.IsStopping;
            closed.Addresses.AddRange(task.Addresses);
            SetTask(taskId, closed);
        }
        else if (_standalone.TryGetValue(taskId, out var containers))
        {
            SetTask(taskId, new NetworkTask(task) { Standalone = containers });
        }

        return true;
    }

    private void Apply(NetworkItem item, Dictionary<string, NetworkNode> earlier, bool isGone)
    {
        switch (item.ItemCase)
        {
            case NetworkItem.ItemOneofCase.Node:
                var isKnown = !isGone && NodePaths.Parse(item.Node.Address) is not null;
                var previous = earlier.GetValueOrDefault(item.Node.Id);
                SetNode(item.Node.Id, isKnown ? NodePaths.Continue(item.Node, previous) : null);
                break;
            case NetworkItem.ItemOneofCase.Service:
                SetService(item.Service.Id, isGone ? null : item.Service);
                break;
            case NetworkItem.ItemOneofCase.Task:
                SetTask(item.Task.Id, isGone ? null : item.Task);
                if (_withdrawn.Remove(item.Task.Id, out var listed) && listed.Starts == item.Task.Starts)
                {
                    _withdrawn.Add(item.Task.Id, item.Task);
                }

                Correct(item.Task.Id);
                break;
        }
    }

    private void SetNode(string id, NetworkNode? node)
    {
        if (Equals(node, _nodes.GetValueOrDefault(id)))
        {
            return;
        }

        CountServingTasks(id, -1);
        Set(_nodes, id, node);
        NodesVersion++;
        CountServingTasks(id, 1);
        _changed?.Nodes.Add(id);
        if (node is { IsDown: true })
        {
            foreach (var taskId in TasksOfNode(id).ToList())
            {
                SetTask(taskId, _tasks[taskId]);
            }
        }
    }

    private void SetService(string id, NetworkService? service)
    {
        if (!Equals(service, _services.GetValueOrDefault(id)))
        {
            Set(_services, id, service);
            _changed?.Services.Add(id);
        }
    }

    private void SetTask(string id, NetworkTask? task)
    {
        task = WithFence(id, task);
        var old = _tasks.GetValueOrDefault(id);
        if (Equals(task, old))
        {
            return;
        }

        if (old is not null)
        {
            _tasksByNode.Remove(old.NodeId, id);
            _tasksByService.Remove(old.ServiceId, id);
            CountServing(old, -1);
        }

        if (task is not null)
        {
            _tasksByNode.Add(task.NodeId, id);
            _tasksByService.Add(task.ServiceId, id);
            CountServing(task, 1);
        }

        Set(_tasks, id, task);
        _changed?.Tasks.Add(id);
    }

    // A fence outlasts the return of the node, whose agent needs a while to stop the task.
    private NetworkTask? WithFence(string id, NetworkTask? task)
    {
        var wasFenced = _fenced.Remove(id) || task?.IsFenced == true;
        if (task is not { IsStopping: true } || !(wasFenced || _nodes.GetValueOrDefault(task.NodeId)?.IsDown == true))
        {
            return task;
        }

        _fenced.Add(id);
        return task.IsFenced ? task : new NetworkTask(task) { IsFenced = true };
    }

    private void CountServingTasks(string nodeId, int count)
    {
        foreach (var id in TasksOfNode(nodeId))
        {
            CountServing(_tasks[id], count);
        }
    }

    private void CountServing(NetworkTask task, int count)
    {
        if (task.IsOpen && IsReachable(task))
        {
            _serving.AddCount(task.ServiceId, count);
        }
    }

    private static void Set<T>(Dictionary<string, T> items, string id, T? item)
        where T : class
    {
        if (item is null)
        {
            items.Remove(id);
        }
        else
        {
            items[id] = item;
        }
    }
}
