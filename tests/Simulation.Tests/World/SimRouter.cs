using System.Threading.Channels;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Tests.Simulation.World;

/// <summary>
/// A node's part in the swarm's networks, less the kernel: the real account of what managers say, and the real questions that routers ask each other before a task
/// stops, on simulated links.
/// </summary>
internal sealed class SimRouter : IPeerSocket
{
    private static readonly TimeSpan WaitTimeout = TimeSpan.FromSeconds(2);

    private readonly Channel<(byte[] Message, string Node)> _received = Channel.CreateUnbounded<(byte[] Message, string Node)>();
    private readonly SimWorld _world;
    private readonly SimAgent _agent;
    private readonly OverlayState _state;
    private readonly BackendRemoval _closed;

    public SimRouter(SimWorld world, SimAgent agent)
    {
        (_world, _agent) = (world, agent);
        _state = new OverlayState(agent.NodeId, Follow);
        _closed = new BackendRemoval(this, world.Time, _state.Withdraw);
    }

    /// <summary>Called when a task is about to get its stop signal, with how long that was put off.</summary>
    public Action<string, TimeSpan> OnStop { get; set; } = (_, _) => { };

    /// <summary>The tasks that the node sends new connections to.</summary>
    public IReadOnlySet<string> Open { get; private set; } = new HashSet<string>();

    public void Apply(AssignmentsMessage message) => _state.Apply(message);

    public void Join(SwarmTask task)
    {
        if (LocalTask.Of(task) is { } local)
        {
            _state.Join(local);
        }
    }

    public void Leave(string taskId) => _state.Leave(taskId);

    /// <summary>As <see cref="OverlayNetworking"/> does it, whose rules are in force at once here.</summary>
    public async Task CloseAsync(string taskId, CancellationToken cancellationToken)
    {
        var begin = _world.Time.Elapsed;
        while (_state.IsOpen(taskId) && _world.Time.Elapsed - begin < WaitTimeout)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(50), _world.Time, cancellationToken);
        }

        await _closed.WaitAsync(taskId, _state.LoadBalancersOf(taskId), cancellationToken);
        OnStop(taskId, _world.Time.Elapsed - begin);
    }

    public async Task SendAsync(byte[] message, string node)
    {
        var receiver = _world.Agents.Values.FirstOrDefault(a => HopOf(a) == node);
        await Task.Yield();
        if (receiver is { IsIsolated: false, IsUp: true } && !_agent.IsIsolated && _world.Group.Random.NextDouble() >= _world.Group.Faults.Loss)
        {
            receiver.Machine.Router!._received.Writer.TryWrite((message, HopOf(_agent)));
        }
    }

    public async Task<(byte[] Message, string Node)?> ReceiveAsync() => await _received.Reader.ReadAsync();

    public void Dispose()
    {
        // The world goes as a whole.
    }

    private void Follow() => _closed.Open = Open = _state.Plan(HostLink.Ethernet)?.Open ?? Open;

    private string HopOf(SimAgent agent) => Mesh.Hop(_world.Observer.Current.Find<Node>(agent.NodeId)!.NetworkNumber);
}
