using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The desired state of a node's overlay networking.</summary>
/// <param name="Router">Its router; null if the managers do not list the node.</param>
/// <param name="Daemon">Its network daemon.</param>
/// <param name="Open">Ids of the tasks that get new connections.</param>
/// <param name="Snapshot">The managers' state, for the agent's next start.</param>
/// <param name="Version">The version of <see cref="OverlayState"/> that this follows from.</param>
internal sealed record OverlayPlan(RouterConfig? Router, DaemonConfig Daemon, IReadOnlySet<string> Open, AssignmentsMessage Snapshot, long Version);

/// <summary>The inputs of a node's overlay networking: the managers' state and the local tasks. Thread-safe.</summary>
/// <param name="nodeId">This node.</param>
/// <param name="changed">Called after each change.</param>
internal sealed class OverlayState(string nodeId, Action changed)
{
    private readonly NetworkState _state = new();
    private readonly Dictionary<string, LocalTask> _tasks = [];
    private readonly Lock _lock = new();
    private bool _isReceived;
    private long _version;

    /// <summary>Grows with each change.</summary>
    public long Version => Volatile.Read(ref _version);

    /// <summary>This node as the others know it.</summary>
    public NetworkNode? Self => Read((state, _) => state.Nodes.GetValueOrDefault(nodeId));

    /// <summary>Applies one message of the assignment stream.</summary>
    public void Apply(AssignmentsMessage message) => Change(() =>
    {
        _isReceived = true;
        return _state.Apply(message);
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
        Change(() => TaskOf(sender, taskId) is not null && _state.Readmit(taskId));

    /// <summary>The standalone containers that use the addresses of a local task.</summary>
    public void SetStandalone(string taskId, StandaloneContainers containers) => Change(() => _state.SetStandalone(taskId, containers));

    /// <summary>Another input of the plan has changed.</summary>
    public void Invalidate() => Change(() => true);

    /// <summary>Null while too little is known; the router then stays as it is.</summary>
    /// <param name="link">The host's link to the other nodes.</param>
    /// <param name="macvlan">The devices of an unconverted node.</param>
    public OverlayPlan? Plan(HostLink link, MacvlanDevices? macvlan = null) => Read((state, tasks) =>
    {
        var router = RouterPlan.Of(state, tasks, nodeId, link, macvlan);
        return !_isReceived || (tasks.Count > 0 && router is null) ? null : new OverlayPlan(
            router,
            router is null ? new DaemonConfig() : DaemonPlan.Of(state, tasks, router.Self),
            state.Tasks.Values.Where(t => t.IsOpen).Select(t => t.Id).ToHashSet(),
            state.ToMessage(),
            _version);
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
        var near = state.Tasks.Values.Where(t => t.Addresses.Any(a => networks.Contains(a.NetworkId))).Select(t => t.NodeId).ToHashSet();
        return [.. state.Nodes.Values.Where(n => !n.IsDown && n.Id != nodeId && (isPublished || near.Contains(n.Id))).Select(n => n.Number)];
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
        lock (_lock)
        {
            if (!change())
            {
                return;
            }

            _version++;
        }

        changed();
    }
}
