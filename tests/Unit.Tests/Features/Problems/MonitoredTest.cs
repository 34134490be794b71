using SwarmOrleans.Cli.CommandTree;
using SwarmOrleans.Cli.Output;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Access;
using SwarmOrleans.Control.Images;
using SwarmOrleans.Control.Monitoring;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Control.Routes;
using SwarmOrleans.Control.Secrets;
using SwarmOrleans.Control.Services;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Silo.ControlApi;
using SwarmOrleans.Silo.Deploying;
using SwarmOrleans.Silo.Diagnosing;
using SwarmOrleans.Silo.Explaining;
using SwarmOrleans.Silo.Ingress;
using SwarmOrleans.Silo.Lifecycle;
using SwarmOrleans.Silo.LocalVolumes;
using SwarmOrleans.Silo.Monitoring;
using SwarmOrleans.Silo.Notifying;
using SwarmOrleans.Silo.Planning;
using SwarmOrleans.Silo.Releasing;
using SwarmOrleans.Silo.Users;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Unit.CommandLine;
using SwarmOrleans.Tests.Unit.Releases;
using SwarmOrleans.Tests.Unit.Silo.LocalVolumes;

namespace SwarmOrleans.Tests.Unit.Remedies;

/// <summary>
/// A manager in virtual time: the real use cases, reconciler, scheduler, probes and list of problems, under the real
/// <c>swarmctl</c>. Only the machines are fakes.
/// </summary>
public abstract class MonitoredTest : IManagerHealth
{
    private readonly RandomIdSource _ids = new(new Random(2));
    private readonly StoreProblems _stored;
    private ulong _seen;
    private int _seconds;

    private protected MonitoredTest()
    {
        List = new ProblemList(Swarm.Time);
        _stored = new StoreProblems(List);
    }

    private protected static CancellationToken Stop => TestContext.Current.CancellationToken;

    private protected ReleaseWorld Swarm { get; } = new();

    /// <summary>Set it first to use that swarm instead, which has three nodes and local volumes.</summary>
    private protected ClaimWorld? WithVolumes { get; set; }

    private protected FakeMachines Machines { get; } = new();

    private protected ProblemList List { get; }

    /// <summary>Stands for a probe that calls other managers.</summary>
    private protected Func<IEnumerable<Symptom>> Probed { get; set; } = () => [];

    private protected Func<Task> EachSecond { get; set; } = () => Task.CompletedTask;

    /// <summary>Null for a manager that asks no registry.</summary>
    private protected RegistryConnector? Registries { get; set; }

    /// <summary>Further gRPC services of the manager.</summary>
    private protected List<object> MoreServices { get; } = [];

    private protected ISwarmStore Store => WithVolumes?.Store ?? Swarm.Store;

    private protected StoreView View => Store.Current;

    private protected DateTimeOffset Now => Swarm.Time.GetUtcNow();

    private IProblemProbe[] Probes => field ??=
    [
        new SettingsProbe(Store, Swarm.Time),
        new NetworksProbe(Store),
        new ProxiesProbe(Store, new ProxyStatuses(Store, Machines, Swarm.Time)),
        new HostsProbe(Store, Machines),
        new OomProbe(Store, Machines, Swarm.Time),
        new ChecksProbe(Store, Machines, Machines, _ids, Swarm.Time),
    ];

    public Task<GroupHealth> ObserveAsync(CancellationToken cancellationToken) =>
        Task.FromResult(new GroupHealth(null, new HashSet<string>()));

    private protected Problem? Find(string kind) => List.List().FirstOrDefault(problem => problem.Kind == kind);

    private protected async Task<Problem> UntilListedAsync(string kind)
    {
        await UntilAsync($"{kind} is listed", () => Find(kind) is not null);
        return Find(kind)!;
    }

    private protected async Task UntilAsync(string what, Func<bool> holds, int seconds = 700)
    {
        for (var second = 0; second < seconds && !holds(); second++)
        {
            await PassAsync(1);
        }

        Assert.True(holds(), $"not within {seconds} s: {what}\n{Status()}");
    }

    private protected async Task PassAsync(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            await Swarm.PassAsync(1);
            if (WithVolumes is not null)
            {
                await WithVolumes.SettleAsync();
            }

            await EachSecond();
            await AssessAsync();
        }
    }

    /// <summary>Runs the probes as <c>doctor</c> does.</summary>
    private protected async Task ProbeAllAsync()
    {
        foreach (var probe in Probes)
        {
            List.Set(probe.GetType().Name, await probe.ProbeAllAsync(Stop));
        }
    }

    private protected string Status()
    {
        using var output = new StringWriter();
        StatusReport.Write(new ListProblemsResponse { Problems = { List.List() } }, int.MaxValue, Now, output);
        return output.ToString();
    }

    /// <summary>Runs a command, which must succeed, and returns its output. A second passes with each call.</summary>
    private protected async Task<string> CtlAsync(string line)
    {
        using var output = new StringWriter();
        using var planner = new ServicePlanner(Store, _ids, Swarm.Time);
        var manager = new LoopbackInvoker(Api(planner)) { Before = _ => PassAsync(1) };
        var status = await SwarmctlCommand.Create(output, output, _ => manager).RunAsync(line.Split(' '));
        Assert.True(status == 0, $"swarmctl {line}: {output}");
        return output.ToString();
    }

    private protected void Commit(StoreTransaction transaction) =>
        Assert.True(Store.CommitAsync(transaction, Stop).AsTask().Result.IsCommitted);

    private protected void Create(IStoreObject item) => Commit(new StoreTransaction().Create(item));

    private protected void Change<T>(string id, Action<T> change)
        where T : class, IStoreObject, Google.Protobuf.IDeepCloneable<T>, new()
    {
        var item = View.Find<T>(id)!.Clone();
        change(item);
        Commit(new StoreTransaction().Update(item));
    }

    private protected void SetState(string nodeId, NodeStatus.Types.State state) =>
        Change<Node>(nodeId, node => node.Status.State = state);

    /// <summary>A worker like node a, with a session.</summary>
    private protected void AddNode(string id, string address = "", string? managerId = null)
    {
        var node = new Node(View.Find<Node>("a")) { Id = id, Meta = null, Role = NodeRole.Worker, NetworkNumber = 0 };
        node.Attachments.Clear();
        node.Description.Hostname = id;
        node.Status.Addr = address;
        Create(node);
        Create(new NodeSession { Id = id, ManagerId = managerId ?? Store.ManagerId });
    }

    private async Task AssessAsync()
    {
        if (_seen == 0)
        {
            _stored.NoticeAll(View);
            _seen = View.Version;
        }

        await using var batches = Store.WatchAsync(_seen, Stop).GetAsyncEnumerator(Stop);
        while (_seen < View.Version && await batches.MoveNextAsync())
        {
            _stored.Notice(batches.Current, Now);
            _seen = batches.Current.Version;
        }

        _stored.Step(View, Now);
        List.Set("probed", Probed());
        foreach (var probe in Probes.Where(probe => _seconds % (int)probe.Interval.TotalSeconds == 0))
        {
            List.Set(probe.GetType().Name, await probe.ProbeAsync(Stop));
        }

        _seconds++;
    }

    private protected object[] Api(ServicePlanner planner)
    {
        var time = Swarm.Time;
        var explanations = new Explanations(Store, time);
        var control = new ControlService(
            new(Store, _ids, time), new(Store, time), new(Store), new(Store, this, time), new(Store, time),
            new(Store, _ids), new(Store, _ids), new(Store, _ids), new(Store, _ids), new(Store, _ids), new(Store, _ids),
            records: new NodeRecords(Store, Machines, time));
        var deployments = new StackDeployments(Store, _ids, time, registries: Registries);
        var catalog = WithVolumes?.Catalog ?? Swarm.Disks?.Catalog;
        var operations = WithVolumes?.Operations ?? Swarm.Disks?.Operations;
        var proxies = new ProxyStatuses(Store, Machines, time);
        return
        [
            control,
            .. MoreServices,
            new TestLogs(),
            new ExplainerService(explanations, planner, this),
            new AssessmentService(explanations),
            new StackService(deployments, new StackRemovals(Store), planner),
            new ReleaseService(new StackReleases(Store, _ids, time), planner),
            new IngressService(
                Store,
                new IngressSettings(Store, time),
                proxies,
                new MaintenanceSwitch(Store, time),
                new MaintenanceCheck(Store, proxies, time)),
            new LifecycleService(new ServiceCommandWrites(Store)),
            new VariableService(new StoredVariables(Store, time)),
            new LoginService(new UserLogins(Store, time)),
            new AccessService(new AccessTokens(Store, _ids, time)),
            new NotificationService(new ChannelWrites(Store, _ids), Machines, _ids, time),
            new LocalVolumeService(catalog!, operations!, null!, null!, null!),
            new CommandLine.AgentlessServices(),
        ];
    }
}
