using Google.Protobuf.WellKnownTypes;
using Microsoft.Extensions.Time.Testing;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Networks;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Orchestration.Objects;
using SwarmOrleans.Orchestration.Releases;
using SwarmOrleans.Silo.Reconciling;
using SwarmOrleans.Silo.Releasing;
using SwarmOrleans.Silo.Scheduling;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Tables;
using SwarmOrleans.Store.Trying;
using SwarmOrleans.Testing;
using Outcome = SwarmOrleans.Contracts.Release.Types.Outcome;

namespace SwarmOrleans.Tests.Unit.Releases;

/// <summary>
/// Project shop on one node, with the real reconciler, scheduler and judge, a second at a time. An image's name says
/// what its tasks do: "good", "deaf" (never ready), "done" (exits with 0), "missing", or "crash" after a number of
/// seconds, such as "crash12". Its tag is free.
/// </summary>
internal sealed class ReleaseWorld
{
    public const string Stack = "shop";

    private const long Memory = 1 << 30;

    // The verdicts get a new loop this often, as after a change of the leader.
    private const int LeaderSeconds = 15;

    private readonly RandomIdSource _ids = new(new Random(1));
    private RequestVerdictLoop? _verdicts;
    private Func<string, ReportedRequests>? _report;

    public ReleaseWorld()
    {
        Store = new TrialStore(new StoreView(1, TableSet.Empty), Time);
        var cluster = new ClusterSpec
        {
            Annotations = new Annotations { Name = "default" },
            Orchestration = new OrchestrationConfig { TaskHistoryRetentionLimit = 5 },
        };
        var ingress = new NetworkSpec { Annotations = new Annotations { Name = "ingress" }, Ingress = true };
        Commit(new StoreTransaction().Create(NewNode()).Create(new Cluster { Id = "cluster", Spec = cluster }));
        new Networks(Store, _ids).CreateAsync(ingress, default).GetAwaiter().GetResult();
    }

    public FakeTimeProvider Time { get; } = new();

    /// <summary>If set, it runs the tasks, and they restart in place.</summary>
    public LastingContainers? Containers { get; set; }

    /// <summary>If set, the nodes have volumes, and a task starts only if their guard admits it.</summary>
    public FakeDisks? Disks { get; set; }

    /// <summary>The tasks of a node that is down report nothing, not even their shutdown.</summary>
    public bool AreDownNodesSilent { get; set; }

    /// <summary>If set, it is called every second, and returns what the proxies report by a service's id.</summary>
    public Func<Func<string, ReportedRequests>>? Visit { get; set; }

    /// <summary>Answers the swarm's tests.</summary>
    public FakeProbes Probes => field ??= new FakeProbes(this);

    public TrialStore Store { get; }

    public StoreView View => Store.Current;

    public Services Services => new(Store, _ids, Time);

    public StackDeployments Deployments => new(Store, _ids, Time) { Probes = Probes };

    public StackReleases Releases => new(new DeployerStore(Store), _ids, Time) { Probes = Probes };

    public IReadOnlyList<Release> History => View.ReleasesOf(Stack);

    /// <summary>The fewest tasks of "web" that have served at one moment since it was last set.</summary>
    public int FewestServing { get; set; } = int.MaxValue;

    public static ServiceSpec Spec(string name, string image, ulong replicas = 1) => new()
    {
        Annotations = new Annotations { Name = $"{Stack}_{name}", Labels = { ["com.docker.stack.namespace"] = Stack } },
        Replicated = new ReplicatedService { Replicas = replicas },
        Task = new TaskSpec
        {
            Container = new ContainerSpec { Image = image },
            Project = new ProjectService { Project = Stack, Service = name },
        },
    };

    public static ServiceSpec Routed(string image, ulong replicas = 1)
    {
        var spec = Spec("web", image, replicas);
        spec.Annotations.Labels["swarmorleans.route"] = "shop.internal:80";
        return spec;
    }

    /// <summary>A migration, and a routed service that waits for it.</summary>
    public static ServiceSpec[] Migrated(string migration, string image)
    {
        var migrate = Spec("migrate", migration);
        migrate.Task.Restart = new RestartPolicy { Condition = RestartPolicy.Types.RestartCondition.None };
        var web = Routed(image);
        web.DependsOn.Add(new ServiceDependency
        {
            Service = migrate.Annotations.Name,
            Condition = ServiceDependency.Types.Condition.Completed,
        });
        return [migrate, web];
    }

    /// <summary>As <c>compose up</c> sends it. A spec with update settings sets its order and failure action.</summary>
    public static DeployStackRequest Request(params ServiceSpec[] specs)
    {
        var request = new DeployStackRequest { Name = Stack, Services = { specs }, Prune = true };
        foreach (var spec in specs)
        {
            request.UpdateDefaults[spec.Annotations.Name] = new UpdateDefaults
            {
                Order = spec.Update is null,
                FailureAction = spec.Update is null,
                Monitor = spec.Update?.Monitor is null,
            };
        }

        return request;
    }

    public Service Service(string name) => View.FindByName<Service>($"{Stack}_{name}")!;

    public List<SwarmTask> Serving(string name) =>
        [.. View.Tasks.OfService(Service(name).Id).Where(task => task.IsWanted() && task.IsServing())];

    public string Images(string name) => string.Join(' ', Serving(name).Select(task => task.Spec.Container.Image));

    public Task<DeployedStack> StartAsync(params ServiceSpec[] specs) =>
        Deployments.ReleaseAsync(Request(specs), default);

    public async Task<Release> DeployAsync(params ServiceSpec[] specs) => await EndAsync(await StartAsync(specs));

    public async Task<DeployedStack> StartRollbackAsync(ulong number = 0)
    {
        var request = new RollBackStackRequest { Name = Stack, Number = number };
        return await Releases.RollBackAsync(await Releases.PrepareAsync(request, default), default);
    }

    public async Task<Release> RollBackAsync(ulong number = 0) => await EndAsync(await StartRollbackAsync(number));

    public async Task<Release> EndAsync(DeployedStack deployed)
    {
        for (var second = 0; View.Find<Release>(deployed.Release!.Id)!.Outcome == Outcome.Running; second++)
        {
            Assert.True(second < 1000, "the release does not end");
            await StepAsync();
        }

        return View.Find<Release>(deployed.Release.Id)!;
    }

    public Task UpdateAsync(string name, Action<ServiceSpec> change, bool isDockerApi = false)
    {
        var service = Service(name).Clone();
        change(service.Spec);
        var request = new UpdateServiceRequest
        {
            ServiceId = service.Id,
            ServiceVersion = service.Meta.Version,
            Spec = service.Spec,
            KeepSettings = isDockerApi,
            MonitorsWholeRollout = !isDockerApi,
        };
        return Services.UpdateAsync(request, default);
    }

    public async Task PassAsync(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            await StepAsync();
        }
    }

    public void Commit(StoreTransaction transaction) =>
        Assert.True(Store.CommitAsync(transaction, default).AsTask().Result.IsCommitted);

    private static Node NewNode() => new()
    {
        Id = "a",
        Role = NodeRole.Manager,
        Spec = new NodeSpec { Membership = NodeSpec.Types.Membership.Accepted },
        Status = new NodeStatus { State = NodeStatus.Types.State.Ready, Addr = "192.0.2.1" },
        Description = new NodeDescription
        {
            Hostname = "a",
            Engine = new EngineDescription
            {
                EngineVersion = "28",
                Plugins = { new PluginDescription { Type = "Network", Name = "overlay" } },
            },
            NetworkOffer = new(),
            Resources = new Resources { MemoryBytes = Memory },
            Capabilities = { FrozenCapabilities.Of(allowsExec: true) },
            ProtocolLevel = ProtocolLevels.Current,
        },
    };

    // Every step has a new scheduler and reconciler, as after a change of the leader.
    private async Task StepAsync()
    {
        foreach (var id in View.All<Service>().Select(s => s.Id).Union(View.All<ServiceProgress>().Select(p => p.Id)))
        {
            await new ServiceRunner(Store, _ids, Time).ReconcileAsync(id, default);
        }

        var allocation = new AllocationWork(Store, TrialStore.Term);
        allocation.Feed(View);
        await allocation.AllocateAsync(default);
        var placement = new PlacementWork(Store, Time, TrialStore.Term);
        placement.Feed(View);
        await placement.PlaceAsync(default);
        foreach (var task in View.All<SwarmTask>().ToList())
        {
            Obey(task);
        }

        await (Disks?.StepAsync() ?? Task.CompletedTask);
        foreach (var service in View.All<Service>().Where(service => service.Canary is not null))
        {
            var input = ReleaseDecisions.InputOf(View, service.Id, _ids, Time.GetUtcNow());
            if (CanaryAnalysis.Decide(input, requests: 0, errors: 0) is { } next)
            {
                Commit(new StoreTransaction().Update(next));
            }
        }

        _report = Visit?.Invoke();
        if (_verdicts is null || Time.GetUtcNow().Second % LeaderSeconds == 0)
        {
            _verdicts = new RequestVerdictLoop(Store, CollectAsync, Probes, _ids, Time);
        }

        foreach (var transaction in await _verdicts.DecideAsync(default))
        {
            Commit(transaction);
        }

        foreach (var transaction in new ReleaseLoop(Store, _ids, Time).Decide(View))
        {
            Commit(transaction);
        }

        if (Service("web") is not null)
        {
            FewestServing = Math.Min(FewestServing, Serving("web").Count);
        }

        Time.Advance(TimeSpan.FromSeconds(1));
    }

    private Task<ReportedRequests> CollectAsync(StoreView view, string serviceId, CancellationToken _) =>
        Task.FromResult(_report?.Invoke(serviceId) ?? new ReportedRequests([], Time.GetUtcNow()));

    private void Obey(SwarmTask task)
    {
        var isSilent = AreDownNodesSilent && View.Find<Node>(task.NodeId) is { } node && TaskFacts.IsDown(node);
        if (task.Observed() is < TaskState.Assigned or > TaskState.Running || isSilent)
        {
            return;
        }

        if (Pulls.Answered(task) is { } pulled)
        {
            Commit(new StoreTransaction().Update(pulled));
            return;
        }

        if (Containers is not null)
        {
            if (Containers.Step(task, Time.GetUtcNow()) is { } reported)
            {
                Commit(new StoreTransaction().Update(new SwarmTask(task) { Status = reported }));
            }

            return;
        }

        var state = NextState(task);
        if (state > task.Observed())
        {
            var now = Timestamp.FromDateTimeOffset(Time.GetUtcNow());
            if (state == TaskState.Starting && Disks?.Admit(task) is { Length: > 0 } reason)
            {
                Hold(task, reason);
                return;
            }

            var status = new SwarmTaskStatus { State = state, Timestamp = now };
            status.Container = new ContainerStatus { ExitCode = state == TaskState.Failed ? 1 : 0 };
            Disks?.Complete(task, status);
            if (state == TaskState.Starting && task.Spec.Container.Image.StartsWith("deaf", StringComparison.Ordinal))
            {
                status.ClosedPorts = new ClosedPorts { Ports = { 80 }, Listeners = { "0.0.0.0:3000" } };
            }

            Commit(new StoreTransaction().Update(new SwarmTask(task) { Status = status }));
        }
    }

    private void Hold(SwarmTask task, string reason)
    {
        var status = new SwarmTaskStatus(task.Status) { State = TaskState.Ready, WaitsForVolume = true, Err = reason };
        if (!status.Equals(task.Status))
        {
            Commit(new StoreTransaction().Update(new SwarmTask(task) { Status = status }));
        }
    }

    private TaskState NextState(SwarmTask task)
    {
        if (!task.IsWanted() && !task.IsStandby)
        {
            return TaskState.Shutdown;
        }

        if (task.DesiredState == TaskState.Ready)
        {
            return TaskState.Ready;
        }

        var behaviour = task.Spec.Container.Image.Split(':')[0];
        if (task.Observed() < TaskState.Starting)
        {
            return behaviour == "missing" ? TaskState.Rejected : TaskState.Starting;
        }

        if (task.Observed() == TaskState.Running && behaviour.StartsWith("crash", StringComparison.Ordinal))
        {
            var life = TimeSpan.FromSeconds(int.Parse(behaviour["crash".Length..], provider: null));
            return Time.GetUtcNow() - task.StateTime() >= life ? TaskState.Failed : TaskState.Running;
        }

        return behaviour switch
        {
            "deaf" => TaskState.Starting,
            "done" when task.Observed() == TaskState.Running => TaskState.Complete,
            _ => TaskState.Running,
        };
    }
}
