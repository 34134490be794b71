using Google.Protobuf;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.ClusterVolumes;
using SwarmOrleans.Tests.Simulation.Consensus;
using SwarmOrleans.Tests.Simulation.Continuous;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.Restores;
using SwarmOrleans.Tests.Simulation.Sabotage;

namespace SwarmOrleans.Tests.Simulation.World;

/// <summary>A cluster of managers and agents on one thread and in virtual time; everything random comes from the seed.</summary>
internal sealed class SimWorld
{
    public SimWorld(SimScheduler scheduler, int seed, int managers, int agents, InjectedBug bug = InjectedBug.None, bool hasNetworks = false, IChecker? checker = null)
    {
        Saboteur = new Saboteur(bug, Keyring);
        Group = new SimGroup(scheduler, seed, managers, Saboteur);
        Ids = new RandomIdSource(new Random(seed));
        LocalVolumes = new SimLocalVolumes(this);
        Secrets = new SecretChecker(() => Time.Elapsed);
        Commits = new CommitWatch(
            new SwarmStore(new SwarmStoreOptions { ManagerId = "observer", BootId = "observer", Keyring = Keyring, TimeProvider = Time }),
            new ClusterState(() => Time.Elapsed),
            checker is null ? Checkers() : [.. Checkers(), checker]);
        Group.OnAgreed = (index, entry) =>
        {
            if (entry.Payload is not null)
            {
                Guard(() => Commits.Apply(index, entry.Term, entry.Payload));
            }
        };
        for (var i = 1; i <= managers; i++)
        {
            Managers.Add($"m{i}", new SimManager(this, $"m{i}"));
        }

        for (var i = 1; i <= agents; i++)
        {
            Agents.Add($"w{i:00}", new SimAgent(this, $"w{i:00}", i, hasNetworks));
        }
    }

    public SimGroup Group { get; }

    /// <summary>Makes the mistake that this world is to show, if any.</summary>
    public Saboteur Saboteur { get; }

    public SimTime Time => Group.Time;

    /// <summary>The clocks of all machines.</summary>
    public List<SimClock> Clocks { get; } = [];

    public SimStorage Storage => field ??= new SimStorage(this);

    public SimTarget Target => field ??= new SimTarget(this);

    public SimBackupAgents Backups => field ??= new SimBackupAgents(this);

    public SimWalAgents Wal => field ??= new SimWalAgents(this);

    public SimLocalVolumes LocalVolumes { get; }

    /// <summary>Called before a container starts on an agent's machine.</summary>
    public Action<SimAgent, SwarmTask>? OnContainerStart { get; set; }

    public IIdSource Ids { get; }

    public Keyring Keyring { get; } = Keyring.Generate();

    public SortedDictionary<string, SimManager> Managers { get; } = new(StringComparer.Ordinal);

    public SortedDictionary<string, SimAgent> Agents { get; } = new(StringComparer.Ordinal);

    /// <summary>Applies and checks every entry at the moment of its commit.</summary>
    public CommitWatch Commits { get; }

    /// <summary>A replica that is never behind.</summary>
    public SwarmStore Observer => Commits.Observer;

    /// <summary>Looks at what agents are sent.</summary>
    public SecretChecker Secrets { get; }

    /// <summary>Brings up managers, the cluster's first objects and the agents.</summary>
    public async Task StartAsync()
    {
        foreach (var manager in Managers.Values)
        {
            manager.Start();
        }

        var result = await Managers["m1"].Store.CommitAsync(FirstObjects(), CancellationToken.None);
        Assert.True(result.IsCommitted, result.Outcome.ToString());
        foreach (var agent in Agents.Values)
        {
            agent.Start();
        }
    }

    public SimClock NewClock()
    {
        var clock = new SimClock(Time);
        Clocks.Add(clock);
        return clock;
    }

    /// <summary>A failure of this work fails the run.</summary>
    public void Watch(Task task) => _ = WatchAsync(task);

    /// <summary>A broken rule fails the run, whoever would catch it here.</summary>
    public void Guard(Action check)
    {
        try
        {
            check();
        }
        catch (Exception e)
        {
            Group.Scheduler.Fail(e);
        }
    }

    public Task PauseAsync(double seconds) => Task.Delay(TimeSpan.FromSeconds(seconds), Time);

    private List<IChecker> Checkers()
    {
        List<IChecker> checkers = [new TaskLifeChecker(), new StateTimeChecker(), new PlacementChecker(), new SlotChecker(), new UpdateBudgetChecker(), new JobChecker(), Secrets];
        checkers.Add(new AgreementChecker(() => Observer.Current, Time));
        if (Environment.GetEnvironmentVariable("SIMULATION_HISTORY") is { } serviceName)
        {
            checkers.Insert(0, new History(serviceName));
        }

        return checkers;
    }

    private async Task WatchAsync(Task task)
    {
        try
        {
            await task;
        }
        catch (Exception e)
        {
            Group.Scheduler.Fail(e);
        }
    }

    private StoreTransaction FirstObjects()
    {
        var transaction = new StoreTransaction().Create(new Cluster
        {
            Id = "cluster",
            Spec = new ClusterSpec
            {
                Annotations = new Annotations { Name = "default" },
                Orchestration = new OrchestrationConfig { TaskHistoryRetentionLimit = 2 },
                Dispatcher = new DispatcherConfig { HeartbeatPeriod = Duration.FromTimeSpan(TimeSpan.FromSeconds(2)) },
            },
        });
        foreach (var (id, role, number) in Managers.Keys.Select(m => (m, NodeRole.Manager, 0)).Concat(Agents.Values.Select(a => (a.NodeId, NodeRole.Worker, a.Number))))
        {
            transaction.Create(new Node { Id = id, Role = role, Spec = SimMachines.SpecOf(role, number), Status = new NodeStatus { State = NodeStatus.Types.State.Unknown } });
        }

        foreach (var id in SimMachines.Secrets)
        {
            transaction.Create(new Secret { Id = id, Spec = new SecretSpec { Annotations = new Annotations { Name = id }, Data = ByteString.CopyFromUtf8(id) } });
        }

        return transaction;
    }
}
