using System.Net;
using Google.Protobuf.WellKnownTypes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Raft;
using SwarmOrleans.Raft.Engine;
using SwarmOrleans.Raft.Snapshots;
using SwarmOrleans.Raft.Transport;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Reconciling;
using SwarmOrleans.Store;
using SwarmOrleans.Store.Encryption;

namespace SwarmOrleans.Benchmarks.ClusterLoad.Processes;

/// <summary>Fills the state directory of a stopped manager with services whose tasks run, as the managers and agents themselves would have written them.</summary>
internal static class StoredState
{
    private const int TasksPerService = 1000;
    private const int NodesAtOnce = 500;
    private const int ServicesAtOnce = 8;
    private const int ContainerIdLength = 64;

    /// <summary>Writes the state through store and log, and a snapshot of all of it.</summary>
    /// <param name="directory">State directory of the manager.</param>
    /// <param name="address">Its remote API.</param>
    /// <param name="tasks">Number of running tasks; a service has a thousand.</param>
    /// <param name="nodes">Number of nodes that they run on.</param>
    public static async Task FillAsync(string directory, string address, int tasks, int nodes)
    {
        using var state = StateDirectory.Open(directory);
        var keyring = state.LoadKeyring() ?? throw new InvalidOperationException($"{directory} is not a manager's");
        await using var store = new SwarmStore(new SwarmStoreOptions
        {
            ManagerId = state.LoadIdentity().Self.NodeId,
            BootId = RandomIdSource.Secure.NewId(),
            Keyring = new Keyring(keyring.Keys, keyring.Current),
        });
        var endPoint = IPEndPoint.Parse(address);
        var options = new RaftLogOptions
        {
            Directory = state.RaftDirectory,
            Address = endPoint,
            Consumer = store,
            Listener = new RaftListener(endPoint),
            Connector = new RaftConnector(endPoint, _ => throw new InvalidOperationException("there is no other member")),
            Peers = _ => throw new InvalidOperationException("there is no other member"),
            SnapshotBytes = long.MaxValue,
        };
        long term;
        await using (var log = await RaftLog.StartAsync(options, CancellationToken.None))
        {
            store.Attach(log);
            await store.ReadAsync(CancellationToken.None);
            var nodeIds = await AddNodesAsync(store, nodes);
            await Parallel.ForEachAsync(
                Enumerable.Range(0, Math.Max(1, tasks / TasksPerService)),
                new ParallelOptions { MaxDegreeOfParallelism = ServicesAtOnce },
                async (i, _) => await AddServiceAsync(store, i, Math.Min(tasks, TasksPerService), nodeIds));
            term = log.Leadership.Term - LeadershipTracker.FirstTerm;
        }

        var files = new SnapshotFiles(options.Paths.Snapshots);
        files.SetCurrent(await files.WriteAsync(store.Capture(), store.AppliedIndex, term, CancellationToken.None));
    }

    /// <summary>Adds nodes, and services of that size whose tasks run on them.</summary>
    public static async Task FillAsync(SwarmStore store, int tasks, int nodes, int tasksPerService)
    {
        var nodeIds = await AddNodesAsync(store, nodes);
        for (var i = 0; i * tasksPerService < tasks; i++)
        {
            await AddServiceAsync(store, i, tasksPerService, nodeIds);
        }
    }

    private static async Task<string[]> AddNodesAsync(SwarmStore store, int count)
    {
        var nodes = Enumerable.Range(0, count).Select(MakeNode).ToArray();
        foreach (var some in nodes.Chunk(NodesAtOnce))
        {
            var transaction = new StoreTransaction();
            some.ToList().ForEach(n => transaction.Create(n));
            await CommitAsync(store, transaction);
        }

        return [.. nodes.Select(n => n.Id)];
    }

    private static Node MakeNode(int i) => new()
    {
        Id = RandomIdSource.Secure.NewId(),
        Role = NodeRole.Worker,
        Spec = new NodeSpec { Membership = NodeSpec.Types.Membership.Accepted, Availability = NodeSpec.Types.Availability.Active },
        Status = new NodeStatus { State = NodeStatus.Types.State.Ready, Addr = "127.0.0.1" },
        Description = new NodeDescription
        {
            Hostname = $"node-{i}",
            Platform = new Platform { Os = "linux", Architecture = "x86_64" },
            Resources = new Resources { NanoCpus = 1_000_000_000_000, MemoryBytes = 1L << 40 },
        },
    };

    private static async Task AddServiceAsync(SwarmStore store, int number, int tasks, string[] nodes)
    {
        var service = new Service
        {
            Id = RandomIdSource.Secure.NewId(),
            SpecVersion = new ObjectVersion(),
            Spec = Loads.LoadServices.Spec($"service-{number}", tasks),
            Endpoint = new Contracts.Endpoint { Spec = new EndpointSpec() },
        };
        await CommitAsync(store, new StoreTransaction().Create(service));
        await new ServiceRunner(store, RandomIdSource.Secure, TimeProvider.System).ReconcileAsync(service.Id, CancellationToken.None);
        var running = new StoreTransaction();
        var random = new Random(number);
        foreach (var created in store.Current.Tasks.OfService(service.Id))
        {
            var task = created.Clone();
            task.NodeId = nodes[(int)(((number * (long)tasks) + (long)task.Slot) % nodes.Length)];
            task.Status = new SwarmTaskStatus
            {
                State = TaskState.Running,
                Message = "started",
                Timestamp = Timestamp.FromDateTimeOffset(TimeProvider.System.GetUtcNow()),
                AppliedBy = store.ManagerId,
                AppliedAt = Timestamp.FromDateTimeOffset(TimeProvider.System.GetUtcNow()),
                Container = new ContainerStatus { ContainerId = random.GetHexString(ContainerIdLength, lowercase: true), Pid = random.Next(1 << 22) },
                PortStatus = new PortStatus(),
            };
            running.Update(task);
        }

        await CommitAsync(store, running);
    }

    public static async Task CommitAsync(SwarmStore store, StoreTransaction transaction)
    {
        var result = await store.CommitAsync(transaction, CancellationToken.None);
        if (!result.IsCommitted)
        {
            throw new InvalidOperationException(result.Conflict?.Message ?? result.Outcome.ToString());
        }
    }
}
