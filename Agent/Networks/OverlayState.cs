using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The inputs of a node's overlay networking: the managers' state and the local tasks. Thread-safe.</summary>
/// <param name="nodeId">This node.</param>
/// <param name="changed">Called after each change.</param>
internal sealed class OverlayState(string nodeId, Action changed)
{
    private readonly NetworkState _state = new();
    private readonly Dictionary<string, LocalTask> _tasks = [];
    private readonly NodeWithdrawal _withdrawal = new();
    private readonly Lock _lock = new();
    private OverlayPlanner? _planner;
    private bool _isReceived;
    private long _version;

    /// <summary>Grows with each change.</summary>
    public long Version => Volatile.Read(ref _version);

    /// <summary>This node as the others know it.</summary>
    public NetworkNode? Self => Read((state, _) => state.Nodes.GetValueOrDefault(nodeId));

    public int NodeCount => Read((state, _) => state.Nodes.Count);

    /// <summary>Called after a change of a node.</summary>
    public Action? NodesChanged { get; init; }

    public List<NetworkNode> ListPeers() => Read((state, _) => state.Nodes.Values.Where(n => n.Id != nodeId).ToList());

    /// <inheritdoc cref="NetworkState.SetPath"/>
    public bool SetPath(NetworkNode node, bool isTunnel, NodePath path)
    {
        var isSet = false;
        Change(() => isSet = _state.SetPath(node, isTunnel, path));
        return isSet;
    }

    /// <summary>Applies one message of the assignment stream.</summary>
    public void Apply(AssignmentsMessage message) => Change(() =>
    {
        var isFirst = !_isReceived;
        _isReceived = true;
        var hasChanged = _state.Apply(message);
        _withdrawal.NoteAssignments(_state);
        return hasChanged || isFirst;
    });

    public void Avoid(PeerLink link, Avoidance avoidance) =>
        Change(() => _state.Avoid(link.NodeId, _state.AvoidanceOf(link.NodeId).With(link.IsEncrypted, avoidance)));

    /// <summary>Changes what the withdrawal of this node's backends depends on.</summary>
    public void ChangeWithdrawal(Action<NodeWithdrawal> change) => Change(() =>
    {
        change(_withdrawal);
        return false;
    });

    /// <summary>The task is on this node.</summary>
    public void Join(LocalTask task) => Change(() =>
    {
        _tasks[task.Id] = task;
        _state.Readmit(task.Id);
        return true;
    });

    /// <summary>The local task has ended.</summary>
    public void Leave(string taskId) => Change(() => _tasks.Remove(taskId) | _state.Withdraw(taskId));

    /// <summary>The local task gets no new connections, whatever the managers say (NET-15).</summary>
    public void Withdraw(string taskId) => Change(() => _state.Withdraw(taskId));

    /// <summary>The container of the local task has been started again.</summary>
    /// <returns>False if it was not withdrawn.</returns>
    public bool Readmit(string taskId)
    {
        var wasWithdrawn = false;
        Change(() => wasWithdrawn = _state.Readmit(taskId));
        return wasWithdrawn;
    }

    /// <summary>Withdraws a task of another node, if the sender is that node's router.</summary>
    public void Withdraw(string taskId, string sender) =>
        Change(() => TaskOf(sender, taskId) is { IsOpen: true } && _state.Withdraw(taskId));

    /// <summary>Readmits a task of another node, if the sender is that node's router.</summary>
    public void Readmit(string taskId, string sender) =>
        Change(() => TaskOf(sender, taskId) is not null && _state.Readmit(taskId, isRunning: true));

    /// <summary>The withdrawn tasks of other nodes that the managers still list, with their nodes' numbers.</summary>
    public List<(string TaskId, uint Node)> ListDisputed() => Read((state, _) => state.Disputed
        .Where(task => task.NodeId != nodeId && state.Nodes.ContainsKey(task.NodeId))
        .Select(task => (task.Id, state.Nodes[task.NodeId].Number))
        .ToList());

    /// <summary>True if the task is on this node, and is a backend or a standby here.</summary>
    public bool IsLocalBackend(string taskId) => Read((state, _) => _tasks.ContainsKey(taskId)
        && state.Tasks.GetValueOrDefault(taskId) is { IsOpen: true } or { IsStandby: true });

    /// <summary>The standalone containers that use the addresses of a local task.</summary>
    public void SetStandalone(string taskId, StandaloneContainers containers) => Change(() => _state.SetStandalone(taskId, containers));

    /// <summary>Another input of the plan has changed.</summary>
    public void Invalidate() => Change(() => true);

    /// <summary>The last plan may not have been applied, so the next one is computed whole.</summary>
    public void DiscardPlan()
    {
        lock (_lock)
        {
            _planner = null;
        }
    }

    /// <summary>The managers' state, for the agent's next start.</summary>
    public AssignmentsMessage ToMessage() => Read((state, _) => state.ToMessage());

    /// <summary>The next plan. Null while too little is known; the router then stays as it is.</summary>
    /// <param name="link">The host's link to the other nodes.</param>
    public OverlayPlan? Plan(HostLink link) => Read((state, tasks) =>
    {
        if (!_isReceived || (tasks.Count > 0 && !state.Nodes.ContainsKey(nodeId)))
        {
            return null;
        }

        var ids = state.TakeChanges();
        var previous = _planner;
        if (ids is not null && previous is not null && previous.CanFollow(ids, tasks, link))
        {
            return previous.Follow(ids, tasks, _version);
        }

        _planner = new OverlayPlanner(state, tasks, nodeId, link);
        return _planner.First(previous, _version);
    });

    /// <summary>True if the task gets new connections.</summary>
    public bool IsOpen(string taskId) => Read((state, _) => state.Tasks.GetValueOrDefault(taskId)?.IsOpen == true);

    /// <summary>Null unless the task is on this node and has not ended.</summary>
    public LocalTask? Find(string taskId) => Read((_, _) => _tasks.GetValueOrDefault(taskId));

    /// <summary>Numbers of the other nodes that may have the local task as a backend: all if it publishes a port, else those with a task on one of its networks.</summary>
    public IReadOnlyList<uint> LoadBalancersOf(string taskId) => Read<IReadOnlyList<uint>>((state, _) =>
    {
        var attachments = _tasks.GetValueOrDefault(taskId)?.Attachments ?? [];
        var networks = attachments.Select(a => a.Network.Id).ToHashSet();
        var isPublished = attachments.Any(a => a.Network.IsIngress);
        var others = state.Nodes.Values.Where(n => !n.IsDown && n.Id != nodeId);
        return [.. others.Where(n => isPublished || IsNear(n)).Select(n => n.Number)];

        bool IsNear(NetworkNode node) =>
            state.TasksOfNode(node.Id).Any(id => state.Tasks[id].Addresses.Any(a => networks.Contains(a.NetworkId)));
    });

    /// <summary>Runs a pure function on a consistent state.</summary>
    public T Read<T>(Func<NetworkState, IReadOnlyCollection<LocalTask>, T> read)
    {
        lock (_lock)
        {
            return read(_state, _tasks.Values);
        }
    }

    private NetworkTask? TaskOf(string sender, string taskId)
    {
        var task = _state.Tasks.GetValueOrDefault(taskId);
        var node = task is null ? null : _state.Nodes.GetValueOrDefault(task.NodeId);
        return node is not null && Mesh.Hop(node.Number) == sender ? task : null;
    }

    private void Change(Func<bool> change)
    {
        bool haveNodesChanged;
        lock (_lock)
        {
            var nodes = _state.NodesVersion;
            var hasChanged = change();
            haveNodesChanged = nodes != _state.NodesVersion;
            var own = _withdrawal.IsWithdrawn(_state) ? Avoidance.Withdrawn : Avoidance.None;
            hasChanged |= _state.Avoid(nodeId, new NodeAvoidance(own, own));
            if (!hasChanged)
            {
                return;
            }

            _version++;
        }

        changed();
        if (haveNodesChanged)
        {
            NodesChanged?.Invoke();
        }
    }
}
