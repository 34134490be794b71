using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Networks;

/// <summary>The managers' view of the overlay networks, corrected by what this node knows sooner. Not thread-safe.</summary>
internal sealed class NetworkState
{
    // As the managers list them.
    private readonly Dictionary<string, NetworkTask> _withdrawn = [];
    private readonly Dictionary<string, StandaloneContainers> _standalone = [];

    public Dictionary<string, NetworkNode> Nodes { get; } = [];

    public Dictionary<string, NetworkService> Services { get; } = [];

    public Dictionary<string, NetworkTask> Tasks { get; } = [];

    /// <summary>Applies one message of the assignment stream. True if anything may have changed.</summary>
    public bool Apply(AssignmentsMessage message)
    {
        var isComplete = message.Type == AssignmentsMessage.Types.Type.Complete;
        if (isComplete)
        {
            Nodes.Clear();
            Services.Clear();
            Tasks.Clear();
        }

        var count = 0;
        foreach (var change in message.Changes)
        {
            if (change.Assignment?.NetworkItem is { } item)
            {
                Apply(item, isGone: change.Action == AssignmentChange.Types.AssignmentAction.Remove);
                count++;
            }
        }

        if (isComplete)
        {
            foreach (var id in _withdrawn.Keys.Except(Tasks.Keys).ToList())
            {
                _withdrawn.Remove(id);
            }
        }

        return isComplete || count > 0;
    }

    /// <summary>True if the task's node is known and not down.</summary>
    public bool IsReachable(NetworkTask task) => Nodes.GetValueOrDefault(task.NodeId) is { IsDown: false };

    /// <summary>Takes the task out of load balancing and DNS until its next start. True if that is a change.</summary>
    public bool Withdraw(string taskId)
    {
        var isNew = Tasks.TryGetValue(taskId, out var task) && _withdrawn.TryAdd(taskId, task);
        return _standalone.Remove(taskId) | (isNew && Correct(taskId));
    }

    /// <summary>The managers' view of the task counts again. True if that is a change.</summary>
    public bool Readmit(string taskId)
    {
        if (!_withdrawn.Remove(taskId, out var listed))
        {
            return false;
        }

        // Only a container that restarts in place comes back without an update from the managers.
        if (listed.Starts > 0)
        {
            Tasks[taskId] = listed;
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

    private bool Correct(string taskId)
    {
        if (!Tasks.TryGetValue(taskId, out var task))
        {
            _withdrawn.Remove(taskId);
            return false;
        }

        if (_withdrawn.ContainsKey(taskId))
        {
            Tasks[taskId] = new NetworkTask { Id = task.Id, ServiceId = task.ServiceId, NodeId = task.NodeId, Addresses = { task.Addresses } };
        }
        else if (_standalone.TryGetValue(taskId, out var containers))
        {
            Tasks[taskId] = new NetworkTask(task) { Standalone = containers };
        }

        return true;
    }

    private void Apply(NetworkItem item, bool isGone)
    {
        switch (item.ItemCase)
        {
            case NetworkItem.ItemOneofCase.Node:
                // A node reports its own address, and the address goes into scripts.
                var isKnown = !isGone && Subnet.TryParseAddress(item.Node.Address) is { } address && Subnet.Format(address) == item.Node.Address;
                Set(Nodes, item.Node.Id, isKnown ? item.Node : null);
                break;
            case NetworkItem.ItemOneofCase.Service:
                Set(Services, item.Service.Id, isGone ? null : item.Service);
                break;
            case NetworkItem.ItemOneofCase.Task:
                Set(Tasks, item.Task.Id, isGone ? null : item.Task);
                if (_withdrawn.Remove(item.Task.Id, out var listed) && listed.Starts == item.Task.Starts)
                {
                    _withdrawn.Add(item.Task.Id, item.Task);
                }

                Correct(item.Task.Id);
                break;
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
