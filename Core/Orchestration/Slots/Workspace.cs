using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Orchestration.Objects;
using TaskFactory = SwarmOrleans.Orchestration.Objects.TaskFactory;

namespace SwarmOrleans.Orchestration.Slots;

/// <summary>The tasks of a service while a decision is made: originals stay as they are, changes are clones.</summary>
internal sealed class Workspace
{
    private readonly ServiceInput _input;
    private readonly bool _isPerNode;
    private readonly Dictionary<string, SwarmTask> _originals;
    private readonly Dictionary<string, SwarmTask> _changed = [];
    private readonly Dictionary<string, SwarmTask> _created = [];
    private readonly Dictionary<string, SwarmTask> _standbys = [];
    private readonly HashSet<string> _removed = [];
    private readonly HashSet<string> _kept = [];
    private readonly HashSet<string> _awaitedStops = [];
    private readonly Dictionary<string, Node> _lostNodes = [];
    private readonly Dictionary<string, Node> _targetNodes = [];
    private readonly Dictionary<SlotKey, SwarmTask[]> _slots;
    private readonly Dictionary<string, Node?> _nodes = [];
    private Dictionary<System.Type, object>? _derived;
    private SlotKey[]? _sortedSlots;
    private SwarmTask[]? _tasks;
    private Service? _service;
    private bool _serviceChanged;
    private Service? _beforePreviousSpec;
    private DirtyCheck? _dirty;
    private Service? _stable;

    public Workspace(ServiceInput input)
    {
        _input = input;
        _service = input.Service;
        _isPerNode = input.Service.IsPerNode();
        Progress = input.Progress?.Clone() ?? new ServiceProgress { Id = input.ServiceId };
        ClockSkew.Rebase(Progress, input.Now);
        Starts = new ProgressIndex<string, DelayedStart>(Progress.Starts, s => s.TaskId);
        Restarts = new ProgressIndex<SlotKey, SlotRestarts>(Progress.Restarts, r => new SlotKey(r.Slot, r.NodeId));
        Moves = new ProgressIndex<SlotKey, RebalanceRun.Types.Move>(Progress.Rebalance?.Moves ?? [], m => SlotKey.Numbered(m.Slot));
        _originals = new Dictionary<string, SwarmTask>(input.Tasks.Count);
        _slots = new Dictionary<SlotKey, SwarmTask[]>(input.Tasks.Count);
        foreach (var task in input.Tasks)
        {
            if (task.IsStandby)
            {
                _standbys.Add(task.Id, task);
                continue;
            }

            _originals.Add(task.Id, task);
            Enlist(task);
        }
    }

    public DateTimeOffset Now => _input.Now;

    public Timestamp Timestamp => Timestamp.FromDateTimeOffset(_input.Now);

    public Cluster? Cluster => _input.Cluster;

    public ServiceProgress Progress { get; }

    public DecisionNotes Notes { get; } = new();

    public bool HasStoredProgress => _input.Progress is not null;

    public ProgressIndex<string, DelayedStart> Starts { get; }

    public ProgressIndex<SlotKey, SlotRestarts> Restarts { get; }

    /// <summary>Rebalance moves in progress. Only the rebalance step writes them back.</summary>
    public ProgressIndex<SlotKey, RebalanceRun.Types.Move> Moves { get; }

    /// <summary>The service as decided so far. Change it only through <see cref="EditService"/>.</summary>
    public Service Service => _service!;

    public ulong SpecVersion => Service.SpecVersion?.Index ?? 0;

    /// <summary>What a task is wanted to be once it may start.</summary>
    public TaskState Goal => Service.IsJob() ? TaskState.Complete : TaskState.Running;

    public DateTimeOffset? WakeAt { get; private set; }

    /// <summary>Tasks that have been replaced since they have ended or lost their node.</summary>
    public int Replaced { get; set; }

    /// <summary>Slots that had a task at the beginning or were given one, in order; as they are now, whatever is done while they are gone through.</summary>
    public IReadOnlyList<SlotKey> Slots => _sortedSlots ??= Sorted(_slots.Keys);

    /// <summary>All tasks as they are now; what is changed afterwards is not seen in it.</summary>
    public IReadOnlyList<SwarmTask> Tasks
    {
        get
        {
            return _tasks ??= _removed.Count == 0 && _changed.Count == 0
                ? [.. _originals.Values, .. _created.Values]
                : [.. _originals.Keys.Select(Find).OfType<SwarmTask>(), .. _created.Values];
        }
    }

    /// <summary>The tasks that are in no slot, and not among the others, until they are recalled (REL-16).</summary>
    public IReadOnlyCollection<SwarmTask> Standbys => _standbys.Values;

    /// <summary>The service's direct and indirect dependencies.</summary>
    public List<Service> Dependencies => field ??= TransitiveDependencies.Of(_input, _input.Service!);

    public IEnumerable<Node> Nodes => _input.AllNodes();

    public Func<string, IEnumerable<SwarmTask>> TasksOnNode => _input.TasksOnNode;

    public Func<string, IEnumerable<SwarmTask>> TasksOfService => _input.TasksOfService;

    public Func<Release?> FindRelease => _input.FindRelease;

    public Func<string, ServiceInput?> FindDependency => _input.FindDependency;

    public Func<string, Service?> FindService => _input.FindService;

    public Func<string, IEnumerable<IStoreObject>> VolumeRows => _input.VolumeRows;

    public IEnumerable<Volume> ClusterVolumes => _input.AllVolumes();

    public Func<SwarmTask, bool> HasLostItsClaim => _input.HasLostItsClaim;

    public Func<SwarmTask, bool>? UsesLockedVolume => _input.UsesLockedVolume;

    public Func<string, Network?> FindNetwork => _input.FindNetwork;

    public Func<ServiceSpec, string?> FindRouteConflict => _input.FindRouteConflict;

    public PortHolder FindPortHolder => _input.FindPortHolder;

    public Func<PortConfig.Types.Protocol, uint, bool> HasListener => _input.HasListener;

    /// <summary>What a feature derives from the input, created once for the decision.</summary>
    public T GetOrCreate<T>(Func<ServiceInput, T> create)
        where T : class
    {
        _derived ??= [];
        if (!_derived.TryGetValue(typeof(T), out var value))
        {
            value = create(_input);
            _derived.Add(typeof(T), value);
        }

        return (T)value;
    }

    public Node? NodeOf(SwarmTask task) => task.NodeId.Length == 0 ? null : FindNode(task.NodeId);

    public Node? FindNode(string id)
    {
        if (!_nodes.TryGetValue(id, out var node))
        {
            _nodes.Add(id, node = _input.FindNode(id));
        }

        return node;
    }

    public SlotKey KeyOf(SwarmTask task) => SlotKey.Of(task, _isPerNode);

    public SwarmTask? Find(string id) =>
        _removed.Contains(id) ? null : _changed.GetValueOrDefault(id) ?? _created.GetValueOrDefault(id) ?? _originals.GetValueOrDefault(id);

    /// <summary>The tasks of a slot as they are now. The array is never changed: a change makes another.</summary>
    public SwarmTask[] InSlot(SlotKey key) => _slots.GetValueOrDefault(key) ?? [];

    public bool IsDirty(SwarmTask task)
    {
        var service = ServiceFor(task.Slot);
        if (!ReferenceEquals(_dirty?.Spec, service.Spec))
        {
            _dirty = new DirtyCheck(service);
        }

        return _dirty!.IsDirty(task, NodeOf(task));
    }

    public SwarmTask Create(SlotKey key, TaskState desired, string reason)
    {
        Notes.Created(key, reason);
        var task = TaskFactory.Create(ServiceFor(key.Slot), Cluster, key, desired, _input.Ids.NewId(), Timestamp);
        task.PreferredNodeId = VolumeInheritance.NodeFor(task, InSlot(key));
        task.MayStartSlowly = SlowStartMarks.NeedsMark(this, task);
        task.MayUpgradeData = SlowStartMarks.MayUpgradeData(this, task);
        task.AwaitsTest = TestGate.Applies(this);
        _created.Add(task.Id, task);
        _tasks = null;
        Enlist(task);
        return task;
    }

    public void LetStart(SwarmTask task) => Edit(task).DesiredState = Goal;

    /// <summary>Records why a task is about to be given up, unless it has been already.</summary>
    public void NoteStop(SwarmTask task, string reason)
    {
        if (Find(task.Id)?.IsWanted() == true)
        {
            Notes.Stopped(KeyOf(task), reason);
        }
    }

    public void Stop(SwarmTask task, TaskState desired, string reason)
    {
        if (task.DesiredState < desired)
        {
            if (desired == TaskState.Shutdown || !task.HasEnded())
            {
                NoteStop(task, reason);
            }

            var changed = Edit(task);
            changed.DesiredState = desired;
            if (desired == TaskState.Shutdown && _service?.StopTimeout is { } timeout && IsDirty(task))
            {
                changed.StopTimeout = timeout;
            }
        }
    }

    public SwarmTask Edit(SwarmTask task)
    {
        if (_created.TryGetValue(task.Id, out var created))
        {
            return created;
        }

        if (!_changed.TryGetValue(task.Id, out var changed))
        {
            changed = task.Clone();
            _changed.Add(task.Id, changed);
            _tasks = null;
            var key = KeyOf(task);
            _slots[key] = Array.ConvertAll(_slots[key], t => t.Id == task.Id ? changed : t);
        }

        return changed;
    }

    /// <summary>Makes a task a standby. From the next decision on, it is in no slot.</summary>
    public void SetAside(SwarmTask task, string reason)
    {
        Notes.Add(reason);
        var standby = Edit(task);
        standby.IsStandby = true;
        standby.IsBeingReplaced = true;
    }

    /// <summary>Puts a standby back into its slot.</summary>
    public SwarmTask Recall(SwarmTask standby)
    {
        _standbys.Remove(standby.Id);
        _originals.Add(standby.Id, standby);
        Enlist(standby);
        var task = Edit(standby);
        task.IsStandby = false;
        task.IsBeingReplaced = false;
        return task;
    }

    public void Remove(SwarmTask task)
    {
        if (!_created.Remove(task.Id))
        {
            _removed.Add(task.Id);
        }

        _changed.Remove(task.Id);
        _tasks = null;
        var key = KeyOf(task);
        _slots[key] = Array.FindAll(_slots[key], t => t.Id != task.Id);
    }

    /// <summary>The task fills its slot though it has ended: history is trimmed around it.</summary>
    public void Keep(SwarmTask task) => _kept.Add(task.Id);

    public bool IsKept(SwarmTask task) => _kept.Contains(task.Id);

    /// <summary>Something waits for the task to stop. For how long that has been so, whatever has become of the wall clock.</summary>
    public TimeSpan AwaitStop(SwarmTask task)
    {
        _awaitedStops.Add(task.Id);
        return _input.AwaitedFor(task.Id);
    }

    /// <summary>The task's status is unknown because its node is down. The decision is valid only while the node stays down.</summary>
    public bool IsLost(SwarmTask task)
    {
        var node = NodeOf(task);
        if (node is not null && TaskFacts.HasLostItsTasks(node))
        {
            _lostNodes[node.Id] = node;
        }

        return TaskFacts.HasLostItsTasks(node);
    }

    /// <summary>The decision is valid only while the node can take a replacement.</summary>
    public void RelyOn(Node node) => _targetNodes[node.Id] = node;

    public Service EditService()
    {
        if (!_serviceChanged)
        {
            _service = Service.Clone();
            _serviceChanged = true;
        }

        return Service;
    }

    /// <summary>The following steps see the previous spec, at the current scale. The stored spec does not change.</summary>
    public void UsePreviousSpec()
    {
        _beforePreviousSpec = Service;
        _service = Service.Clone();
        (_service.Spec, _service.SpecVersion) = (ServiceScales.AtScaleOf(_service.Spec, _service.PreviousSpec), _service.PreviousSpecVersion);
    }

    public void Wake(DateTimeOffset at)
    {
        if (WakeAt is null || at < WakeAt)
        {
            WakeAt = at;
        }
    }

    /// <param name="isGone">Nothing is left of the service: its progress may go.</param>
    /// <param name="removesService">The service's object goes.</param>
    public ServiceDecision Finish(bool isGone = false, bool removesService = false)
    {
        if (_beforePreviousSpec is { } current)
        {
            (Service.Spec, Service.SpecVersion) = (current.Spec, current.SpecVersion);
        }

        Starts.Flush();
        Restarts.Flush();
        var isChanged = _created.Count + _changed.Count + _removed.Count > 0 || _serviceChanged || removesService
            || (isGone ? _input.Progress is not null : !Progress.Equals(_input.Progress ?? new ServiceProgress { Id = _input.ServiceId }));
        return new ServiceDecision
        {
            Create = [.. _created.Values],
            Update = [.. _changed.Values],
            Remove = [.. _removed.Select(id => _originals[id])],
            Service = _serviceChanged ? _service : null,
            RemovesService = removesService,
            Progress = isGone ? null : Progress,
            AwaitedStops = _awaitedStops,
            LostNodes = _lostNodes.Values,
            TargetNodes = _targetNodes.Values,
            Restarts = Replaced,
            Notes = Notes.Count(),
            WakeAt = WakeAt,
            IsEmpty = !isChanged,
        };
    }

    // During a canary, only the canary slots run the service's spec.
    private Service ServiceFor(ulong slot) => Service.Canary is null || slot > Canaries.SlotBase
        ? Service
        : _stable ??= new Service(Service) { Spec = Service.PreviousSpec, SpecVersion = Service.PreviousSpecVersion };

    private void Enlist(SwarmTask task)
    {
        var key = KeyOf(task);
        if (_slots.TryGetValue(key, out var tasks))
        {
            _slots[key] = [.. tasks, task];
            return;
        }

        _slots.Add(key, [task]);
        _sortedSlots = null;
    }

    private static SlotKey[] Sorted(IReadOnlyCollection<SlotKey> keys)
    {
        SlotKey[] sorted = [.. keys];
        Array.Sort(sorted);
        return sorted;
    }
}
