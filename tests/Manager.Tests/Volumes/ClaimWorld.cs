using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Backups;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Objects;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Orchestration.Explaining;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Silo.Reconciling;
using SwarmOrleans.Silo.Scheduling;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Tables;
using SwarmOrleans.Store.Trying;
using SwarmOrleans.Testing;

namespace SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

/// <summary>Nodes a, b and c with the real reconciler and scheduler. Agents obey in the next round.</summary>
internal sealed class ClaimWorld : IVolumeAgents
{
    private readonly FakeTimeProvider _time = new();
    private readonly RandomIdSource _ids = new(new Random(1));
    private PlacementWork? _placement;
    private ulong _seen;

    public ClaimWorld()
    {
        Store = new TrialStore(new StoreView(1, TableSet.Empty), _time);
        Commit(new StoreTransaction().Create(NodeOf("a")).Create(NodeOf("b")).Create(NodeOf("c"))
            .Create(new Cluster { Id = "cluster", Spec = new ClusterSpec { Annotations = new() { Name = "default" }, Orchestration = new() { TaskHistoryRetentionLimit = 1 } } }));
    }

    public TrialStore Store { get; private set; }

    public StoreView View => Store.Current;

    public Services Services => new(Store, _ids, _time);

    public LocalVolumeCatalog Catalog => new(Store, this);

    public VolumeOperations Operations => new(Store, this, VolumeBackups.Instance, _ids);

    public Func<SwarmTask, bool> Rejects { get; set; } = _ => false;

    /// <summary>Tasks that exit with status 0 before they are healthy.</summary>
    public Func<SwarmTask, bool> Completes { get; set; } = _ => false;

    /// <summary>What the agents answer, by node.</summary>
    public Dictionary<string, NodeVolumes> Answers { get; } = [];

    /// <summary>The warnings that were predicted for the last change.</summary>
    public IReadOnlyList<string> Warnings { get; private set; } = [];

    /// <summary>What the last change of a node was predicted to do to the ready replicas.</summary>
    public IReadOnlyList<string> WarningsOfDrain { get; private set; } = [];

    /// <summary>A mount is a volume name or a bind path, optionally with ":ro".</summary>
    public static ServiceSpec Spec(string name, string mounts, ulong replicas = 1, VolumeAffinity affinity = default) => new()
    {
        Annotations = new Annotations { Name = name },
        Replicated = new ReplicatedService { Replicas = replicas },
        Task = new TaskSpec
        {
            Placement = new Placement { VolumeAffinity = affinity },
            Container = new ContainerSpec
            {
                Image = "image",
                Mounts =
                {
                    mounts.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select((m, i) => new Mount
                    {
                        Type = m[0] == '/' ? Mount.Types.Type.Bind : Mount.Types.Type.Volume, Source = m.Split(':')[0], Readonly = m.Contains(':'), Target = $"/m{i}",
                    }),
                },
            },
        },
    };

    public static ServiceSpec Preferring(string name, string mounts, ulong replicas = 1) =>
        Spec(name, mounts, replicas, VolumeAffinity.Prefer);

    /// <summary>Gives a spec the consent to leave the data of a volume or path.</summary>
    public static void Leave(ServiceSpec spec, string data) => spec.Annotations.Labels[AttachmentRules.Label] = data;

    public void Pass(TimeSpan time) => _time.Advance(time);

    public Service Service(string name) => View.FindByName<Service>(name)!;

    public List<SwarmTask> Tasks(string name) => [.. View.Tasks.OfService(Service(name).Id).Where(t => t.IsWanted()).OrderBy(t => t.Slot).ThenBy(t => t.NodeId)];

    /// <summary>One letter per slot; "-" for a pending task.</summary>
    public string NodesOf(string name) => string.Concat(Tasks(name).Select(t => t.Observed() >= TaskState.Assigned ? t.NodeId : "-"));

    public string Explain(string name) => TaskExplainer.Explain(Tasks(name)[0], ExplainInputs.Of(View, _time.GetUtcNow())).Summary;

    public string Copies(string volume) => string.Join(' ', LocalVolumeQueries.List(View, volume).Select(v => $"{v.NodeId}={v.State}"));

    public Task ReportAsync(string node, params string[] volumes) => Catalog.ReportAsync(node, new VolumeInventory { Local = { volumes } }, default);

    public async Task DeployAsync(params ServiceSpec[] specs)
    {
        foreach (var spec in specs)
        {
            Warnings = VolumeWarnings.OfService(View, await Services.CreateAsync(spec, default));
        }

        await SettleAsync();
    }

    public async Task UpdateAsync(string name, Action<ServiceSpec> change)
    {
        var service = Service(name).Clone();
        change(service.Spec);
        Warnings = VolumeWarnings.OfService(View, await Services.UpdateAsync(service.Id, service.Meta.Version, service.Spec, default, default));
        await SettleAsync();
    }

    public Task ChangeNodeAsync(string id, Action<Node> change)
    {
        var node = View.Find<Node>(id)!.Clone();
        change(node);
        var forecast = new NodeChangeWarnings(View, [node]);
        Warnings = forecast.OfVolumes;
        WarningsOfDrain = [.. forecast.OfServices.SelectMany(warnings => warnings)];
        Commit(new StoreTransaction().Update(node));
        return SettleAsync();
    }

    /// <summary>Every node gets the volume's plugin.</summary>
    public async Task AddClusterVolumeAsync(Volume volume)
    {
        foreach (var id in View.All<Node>().Select(node => node.Id))
        {
            var plugin = new NodeCSIInfo { PluginName = volume.Spec.Driver.Name, NodeId = id };
            await ChangeNodeAsync(id, node => node.Description.CsiInfo.Add(plugin));
        }

        Commit(new StoreTransaction().Create(volume));
    }

    public Task DrainAsync(string id) => ChangeNodeAsync(id, n => n.Spec.Availability = NodeSpec.Types.Availability.Drain);

    public void Commit(StoreTransaction transaction) => Assert.True(Store.CommitAsync(transaction, default).AsTask().Result.IsCommitted);

    /// <summary>The store goes back to a backup, as in <c>cluster restore</c>.</summary>
    public void Restore(StoreView backup)
    {
        Store = new TrialStore(backup, _time);
        var entry = new StoreTransaction().BeginNewHistory();
        var cluster = backup.Cluster!.Clone();
        RestoredCopies.BeginCensus(cluster, backup);
        entry.Update(cluster);
        Commit(entry);
        ChangeLeader();
    }

    public Task SetNodeAsync(string id, NodeStatus.Types.State state) =>
        ChangeNodeAsync(id, node => node.Status = new NodeStatus { State = state });

    public void ChangeLeader() => _placement = null;

    public async Task SettleAsync()
    {
        for (int round = 0, idle = 0; idle < 2; round++)
        {
            Assert.True(round < 200, "the swarm does not settle");
            var before = View.Version;
            foreach (var id in View.All<Service>().OrderBy(s => s.Spec.Annotations.Name).Select(s => s.Id).Union(View.All<ServiceProgress>().Select(p => p.Id)))
            {
                await new ServiceRunner(Store, _ids, _time).ReconcileAsync(id, default);
            }

            await PlaceAsync();
            View.All<SwarmTask>().Where(t => t.Observed() is >= TaskState.Assigned and <= TaskState.Running).ToList().ForEach(Obey);
            _time.Advance(TimeSpan.FromSeconds(6));
            idle = View.Version == before ? idle + 1 : 0;
        }
    }

    public DateTimeOffset Now => _time.GetUtcNow();

    public void SetState(SwarmTask task, TaskState state) =>
        Commit(new StoreTransaction().Update(new SwarmTask(task) { Status = new() { State = state, Timestamp = Timestamp.FromDateTimeOffset(_time.GetUtcNow()) } }));

    public Task<NodeVolumes> InspectAsync(string nodeId, IEnumerable<string> volumes, bool measure, CancellationToken cancellationToken) => Task.FromResult(
        Answers.GetValueOrDefault(nodeId)?.Clone() ?? new NodeVolumes { FreeBytes = 1 << 30, Volumes = { volumes.Select(v => new NodeVolume { Name = v, SizeBytes = 1 << 20 }) } });

    public Task RemoveAsync(string nodeId, string volume, CancellationToken cancellationToken) => Task.CompletedTask;

    public Task SupersedeAsync(string nodeId, string volume, CopyIdentity mark, CancellationToken cancellationToken) =>
        throw new NotSupportedException("the simulation covers copying");

    /// <summary>What unused images take on each node.</summary>
    public long ReclaimableBytes { get; set; }

    public async Task<long> MakeRoomAsync(string nodeId, long bytes, CancellationToken cancellationToken) =>
        (await InspectAsync(nodeId, [], measure: false, cancellationToken)).FreeBytes + ReclaimableBytes;

    public Task<StagedCopy> StageAsync(
        string sourceNodeId,
        string targetNodeId,
        RestoreCommand import,
        Action<int> progress,
        CancellationToken cancellationToken) =>
        throw new NotSupportedException("the simulation covers copying");

    private static Node NodeOf(string id) => new()
    {
        Id = id,
        Spec = new NodeSpec { Membership = NodeSpec.Types.Membership.Accepted },
        Status = new NodeStatus { State = NodeStatus.Types.State.Ready },
        Description = new NodeDescription
        {
            Hostname = id,
            Engine = new EngineDescription { EngineVersion = "28" },
            Resources = new Resources { MemoryBytes = 1 << 30 },
            Capabilities = { FrozenCapabilities.Of(allowsExec: true) },
        },
    };

    private void Obey(SwarmTask task)
    {
        if (Pulls.Answered(task) is { } pulled)
        {
            Commit(new StoreTransaction().Update(pulled));
            return;
        }

        var goal = !task.IsWanted() ? TaskState.Shutdown : task.Observed() == TaskState.Assigned && Rejects(task) ? TaskState.Rejected : task.DesiredState;
        if (goal == TaskState.Running && Completes(task))
        {
            goal = TaskState.Complete;
        }

        if (goal > task.Observed() && !TaskFacts.HasLostItsTasks(View.Find<Node>(task.NodeId)))
        {
            SetState(task, goal);
        }
    }

    public async Task PlaceAsync()
    {
        if (_placement is null)
        {
            (_placement, _seen) = (new PlacementWork(Store, _time, TrialStore.Term), View.Version);
            _placement.Feed(View);
        }

        await using var batches = Store.WatchAsync(_seen, default).GetAsyncEnumerator();
        for (; _seen < View.Version && await batches.MoveNextAsync(); _seen = batches.Current.Version)
        {
            batches.Current.Changes.ToList().ForEach(_placement.Feed);
        }

        await _placement.PlaceAsync(default);
    }
}
