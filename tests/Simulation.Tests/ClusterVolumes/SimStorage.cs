using SwarmOrleans.Csi;
using SwarmOrleans.Testing;
using SwarmOrleans.Tests.Simulation.Checkers;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.ClusterVolumes;

/// <summary>A storage system of single-writer volumes that protects nothing itself. Calls are slow, and fail before or after their effect.</summary>
internal sealed class SimStorage(SimWorld world)
{
    private readonly Dictionary<string, string> _attached = [];
    private readonly HashSet<(string Volume, string Node)> _mounted = [];
    private readonly Dictionary<string, string> _volumeOfTask = [];

    public HashSet<string> Volumes { get; } = [];

    public double FailureRate { get; set; }

    public ICsiPlugins PluginOf(string nodeId) => new FakeCsiPlugin(nodeId, CallAsync);

    public void PowerOff(string nodeId) => _mounted.RemoveWhere(m => m.Node == nodeId);

    public void OnStart(string nodeId, Contracts.SwarmTask task)
    {
        foreach (var volume in task.Volumes.Select(v => $"vol-{v.Source}"))
        {
            Require(_mounted.Contains((volume, nodeId)), $"task {task.Id} starts on {nodeId} without {volume}");
            Require(UsersOf(volume, nodeId).All(id => id == task.Id), $"task {task.Id} is a second writer of {volume} on {nodeId}");
            _volumeOfTask[task.Id] = volume;
        }
    }

    private async Task CallAsync(CsiCall call, CancellationToken cancellationToken)
    {
        await TravelAsync(cancellationToken);
        Apply(call);
        await TravelAsync(cancellationToken);
    }

    private void Apply(CsiCall call)
    {
        var (name, volume, node) = call;
        var holder = _attached.GetValueOrDefault(volume);
        switch (name)
        {
            case "create":
                Volumes.Add(volume);
                break;
            case "delete":
                Require(holder is null, $"{call}: it is attached to {holder}");
                Volumes.Remove(volume);
                break;
            case "attach":
                Require(Volumes.Contains(volume) && (holder ?? node) == node, $"{call}: it is deleted, or attached to {holder}");
                _attached[volume] = node;
                break;
            case "detach" when holder == node:
                Require(!_mounted.Contains((volume, node)), $"{call}: it is mounted");
                _attached.Remove(volume);
                break;
            case "mount":
                Require(holder == node, $"{call}: it is attached to {holder ?? "no node"}");
                _mounted.Add((volume, node));
                break;
            case "unmount":
                Require(!UsersOf(volume, node).Any(), $"{call}: a running task uses it");
                _mounted.Remove((volume, node));
                break;
        }
    }

    private IEnumerable<string> UsersOf(string volume, string nodeId) => world.Agents[nodeId].Machine.Running.Where(id => _volumeOfTask.GetValueOrDefault(id) == volume);

    private async Task TravelAsync(CancellationToken cancellationToken)
    {
        await world.Time.SleepAsync(TimeSpan.FromMilliseconds(world.Group.Random.Next(1, 400)), cancellationToken);
        cancellationToken.ThrowIfCancellationRequested();
        if (world.Group.Random.NextDouble() < FailureRate)
        {
            throw new CsiException("injected failure");
        }
    }

    private void Require(bool holds, string violation)
    {
        if (!holds)
        {
            world.Group.Scheduler.Fail(new ViolationException(nameof(SimStorage), violation));
        }
    }
}
