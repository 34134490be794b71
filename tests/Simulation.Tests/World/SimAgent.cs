using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging.Abstractions;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Sessions;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Silo.Dispatching;
using SwarmOrleans.Tests.Simulation.ClusterVolumes;
using SwarmOrleans.Tests.Simulation.Kernel;
using SwarmOrleans.Tests.Simulation.Sabotage;

namespace SwarmOrleans.Tests.Simulation.World;

/// <summary>A worker: the real agent on a simulated machine and network.</summary>
internal sealed class SimAgent(SimWorld world, string nodeId, int number, bool hasNetworks = false) : IManagerSource
{
    private readonly MemoryMountRecords _mounts = new();
    private readonly SimClock _clock = world.NewClock();
    private CancellationTokenSource _life = new();

    public string NodeId => nodeId;

    /// <summary>Its place among the agents, from 1.</summary>
    public int Number => number;

    public SimExecutor Machine { get; init; } =
        new(
            world.Group,
            hasNetworks ? SimMachines.DescribeWithNetworks(nodeId, number) : SimMachines.Describe(nodeId, number));

    /// <summary>Its state directory. Replace it only while the agent is down.</summary>
    public MemoryTaskDatabase Disk { get; set; } = new();

    public bool IsUp { get; private set; }

    /// <summary>True while the machine's network is cut off.</summary>
    public bool IsIsolated { get; set; }

    public void Start()
    {
        _life = new CancellationTokenSource();
        IsUp = true;
        Machine.Clock = _clock;
        Machine.OnStart = task =>
        {
            world.Storage.OnStart(nodeId, task);
            world.OnContainerStart?.Invoke(this, task);
        };
        Machine.Router = hasNetworks ? new SimRouter(world, this) : null;
        var agent = new SwarmAgent(new AgentOptions
        {
            Executor = Machine,
            Database = Disk,
            ClusterVolumes = new VolumeMounter(world.Storage.PluginOf(nodeId), _mounts, _clock, NullLogger.Instance),
            Managers = this,
            TimeProvider = _clock,
            OnAssignments = Machine.Router is { } router ? router.Apply : null,
            Random = world.Group.Random,
        });
        world.Watch(agent.RunAsync(() => false, _life.Token));
    }

    /// <summary>The agent is killed; its processes go on.</summary>
    public void Crash()
    {
        IsUp = false;
        _life.Cancel();
    }

    /// <summary>The machine loses power.</summary>
    public void PowerOff()
    {
        Crash();
        Machine.EndAll();
        world.Storage.PowerOff(nodeId);
    }

    public IManagerLink Pick() => new Link(world, this, world.Managers.Values.ElementAt(world.Group.Random.Next(world.Managers.Count)));

    public void Observe(IReadOnlyList<WeightedPeer> managers)
    {
        // All managers are known from the start.
    }

    public void ReportFailure(IManagerLink link)
    {
        // The next pick is random anyway.
    }

    private sealed class Link(
        SimWorld world, SimAgent agent, SimManager manager) : IManagerLink, IDispatcherClient, IGuardClient
    {
        private readonly VolumeAdmissions _admissions = new(manager.Store);
        private readonly DispatcherCore? _core = manager.IsUp ? manager.Dispatcher : null;
        private readonly CancellationToken _life = manager.IsUp ? manager.Life : new CancellationToken(canceled: true);

        public string Address => manager.Id;

        public IDispatcherClient Dispatcher => this;

        public IGuardClient Guard => this;

        public ValueTask DisposeAsync() => ValueTask.CompletedTask;

        public IAsyncEnumerable<SessionMessage> SessionAsync(SessionRequest request, CancellationToken cancellationToken) =>
            StreamAsync((core, token) => core.SessionAsync(agent.NodeId, agent.NodeId, request.Clone(), token), m => m.Clone(), cancellationToken);

        public IAsyncEnumerable<AssignmentsMessage> AssignmentsAsync(string sessionId, CancellationToken cancellationToken) =>
            StreamAsync((core, token) => core.AssignmentsAsync(agent.NodeId, sessionId, token), Copy, cancellationToken);

        public IAsyncEnumerable<AssignmentsMessage> AssignmentsAsync(
            AssignmentsRequest request, CancellationToken cancellationToken) =>
            StreamAsync(
                (core, token) => core.AssignmentsAsync(agent.NodeId, request.Clone(), token), Copy, cancellationToken);

        public async Task<TimeSpan> HeartbeatAsync(string sessionId, CancellationToken cancellationToken)
        {
            await TravelAsync(cancellationToken);
            var period = world.Saboteur.Does(InjectedBug.AcceptOldHeartbeats)
                ? TimeSpan.FromSeconds(2)
                : Translate(() => _core!.Heartbeat(agent.NodeId, sessionId));
            await TravelAsync(cancellationToken);
            return period;
        }

        public Task UpdateTaskStatusAsync(UpdateTaskStatusRequest request, CancellationToken cancellationToken) =>
            ReportAsync(request.Clone(), sent => _core!.UpdateTaskStatusAsync(agent.NodeId, sent.SessionId, sent.Updates, _life), cancellationToken);

        public Task UpdateVolumeStatusAsync(UpdateVolumeStatusRequest request, CancellationToken cancellationToken) =>
            ReportAsync(request.Clone(), sent => _core!.UpdateVolumeStatusAsync(agent.NodeId, sent, _life), cancellationToken);

        public Task<AdmitTaskResponse> AdmitAsync(AdmitTaskRequest request, CancellationToken cancellationToken) =>
            AskAsync(() => _admissions.AdmitAsync(agent.NodeId, request.Clone(), _life), cancellationToken);

        public Task<IdentifyContainersResponse> IdentifyAsync(
            IdentifyContainersRequest request, CancellationToken cancellationToken) =>
            AskAsync(() => _admissions.IdentifyAsync(agent.NodeId, request.Clone(), _life), cancellationToken);

        private async Task<T> AskAsync<T>(Func<Task<T>> answer, CancellationToken cancellationToken)
        {
            await TravelAsync(cancellationToken);
            T response;
            try
            {
                response = await answer();
            }
            catch (Exception e) when (e is UseCaseException or OperationCanceledException)
            {
                throw new IOException(e.Message, e);
            }

            await TravelAsync(cancellationToken);
            return response;
        }

        private async Task ReportAsync<T>(T sent, Func<T, Task> deliver, CancellationToken cancellationToken)
        {
            await TravelAsync(cancellationToken);
            try
            {
                await deliver(sent);
            }
            catch (Exception e) when (e is DispatcherException or OperationCanceledException)
            {
                throw new IOException(e.Message, e);
            }

            await TravelAsync(cancellationToken);
        }

        private AssignmentsMessage Copy(AssignmentsMessage message)
        {
            var copy = message.Clone();
            if (world.Saboteur.Does(InjectedBug.LeakSecrets))
            {
                copy.Changes.AddRange(SimMachines.Secrets.Select(id => new AssignmentChange
                {
                    Action = AssignmentChange.Types.AssignmentAction.Update,
                    Assignment = new Assignment { Secret = new Secret { Id = id } },
                }));
            }

            world.Guard(() => world.Secrets.Deliver(agent.NodeId, copy));
            return copy;
        }

        private static T Translate<T>(Func<T> call)
        {
            try
            {
                return call();
            }
            catch (DispatcherException e)
            {
                throw new IOException(e.Message, e);
            }
        }

        private async IAsyncEnumerable<T> StreamAsync<T>(
            Func<DispatcherCore, CancellationToken, IAsyncEnumerable<T>> open, Func<T, T> copy, [EnumeratorCancellation] CancellationToken cancellationToken)
        {
            await TravelAsync(cancellationToken);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, _life);
            await using var messages = open(_core!, either.Token).GetAsyncEnumerator(either.Token);
            while (await NextAsync(messages, cancellationToken))
            {
                var message = copy(messages.Current);
                await TravelAsync(cancellationToken);
                yield return message;
            }
        }

        private async Task<bool> NextAsync<T>(IAsyncEnumerator<T> messages, CancellationToken cancellationToken)
        {
            try
            {
                return await messages.MoveNextAsync();
            }
            catch (DispatcherException) when (world.Saboteur.Does(InjectedBug.AcceptOldHeartbeats))
            {
                // Nobody tells the agent.
                await Task.Delay(Timeout.InfiniteTimeSpan, world.Time, cancellationToken);
                return false;
            }
            catch (Exception e) when (e is DispatcherException || (e is OperationCanceledException && !cancellationToken.IsCancellationRequested))
            {
                throw new IOException(e.Message, e);
            }
        }

        // A lost message shows as a broken connection, as TCP shows it.
        private async Task TravelAsync(CancellationToken cancellationToken)
        {
            await world.Group.WireAsync(cancellationToken);
            if (_life.IsCancellationRequested || agent.IsIsolated || world.Group.Random.NextDouble() < world.Group.Faults.Loss)
            {
                throw new IOException($"the connection of {agent.NodeId} to {manager.Id} broke");
            }
        }
    }
}
