using SwarmOrleans.Contracts;
using SwarmOrleans.Restic;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>
/// Decides which of restic's locks are abandoned (BAK-23): those that a machine had taken before it was DOWN, was
/// removed or has rebooted. It remembers those losses for as long as a lock lasts. Pure.
/// </summary>
internal sealed class LostMachines
{
    // A deposed leader interrupts its restic at once, and kills it after five seconds.
    private static readonly TimeSpan ReturnTime = TimeSpan.FromSeconds(30);

    private readonly List<Loss> _losses = [];
    private Dictionary<string, Machine> _machines = [];
    private DateTimeOffset _observedAt;

    /// <summary>Changes whenever further locks may be abandoned.</summary>
    public int Version { get; private set; }

    public bool IsEmpty => _losses.Count == 0;

    public void Observe(StoreView view, DateTimeOffset now)
    {
        var machines = view.All<Node>().ToDictionary(node => node.Id, Machine.Of);
        foreach (var (id, before) in _machines)
        {
            if (machines.GetValueOrDefault(id) is not { } after)
            {
                Add(before, now);
            }
            else if (after.Start != before.Start)
            {
                // It may already have taken new locks.
                Add(before, _observedAt);
            }
        }

        foreach (var machine in machines.Values.Where(machine => machine.IsDown))
        {
            if (_machines.GetValueOrDefault(machine.NodeId) is not { IsDown: true })
            {
                Add(machine, now);
            }
        }

        _machines = machines;
        _observedAt = now;
        _losses.RemoveAll(loss => (now - loss.At).Duration() > RepositoryLock.Lifetime);
        foreach (var loss in _losses)
        {
            NoteReturn(loss, now);
        }
    }

    /// <param name="held">The lock.</param>
    /// <param name="health">Of its repository, read after the lock.</param>
    public bool IsAbandoned(RepositoryLock held, RepositoryHealth health)
    {
        var losses = _losses.FindAll(loss => loss.Machine.Name == held.MachineName && held.Time <= loss.At);
        if (losses.Count == 0)
        {
            return false;
        }

        var mayDeleteData = held.IsExclusive && (health.OpenPrunes > 0 || losses.Exists(l => l.Machine.IsOldManager));
        if (!mayDeleteData)
        {
            return true;
        }

        // A machine that is only cut off or frozen may go on deleting data. Only its return shows that it has stopped.
        var namesakes = _machines.Values.Where(machine => machine.Name == held.MachineName);
        return losses.TrueForAll(loss => loss.HasReturned)
            && namesakes.All(machine => losses.Exists(loss => loss.Machine.NodeId == machine.NodeId));
    }

    private void Add(Machine machine, DateTimeOffset at)
    {
        _losses.RemoveAll(loss => loss.Machine.NodeId == machine.NodeId && loss.Machine.Name == machine.Name);
        _losses.Add(new Loss(machine, at));
        Version++;
    }

    private void NoteReturn(Loss loss, DateTimeOffset now)
    {
        var isReady = _machines.GetValueOrDefault(loss.Machine.NodeId)?.State == NodeStatus.Types.State.Ready;
        loss.ReadySince = isReady ? loss.ReadySince ?? now : null;
        if (!loss.HasReturned && now - loss.ReadySince >= ReturnTime)
        {
            loss.HasReturned = true;
            Version++;
        }
    }

    // An old manager is one of 0.6.0, which does not store that it prunes.
    private sealed record Machine(
        string NodeId, string Name, string Start, NodeStatus.Types.State State, bool IsOldManager)
    {
        public bool IsDown => State == NodeStatus.Types.State.Down;

        public static Machine Of(Node node)
        {
            var description = node.Description ?? new NodeDescription();
            var name = description.MachineName.Length > 0 ? description.MachineName : description.Hostname;
            var isOldManager = node.Role == NodeRole.Manager && node.Level() <= ProtocolLevels.Oldest;
            var state = node.Status?.State ?? NodeStatus.Types.State.Unknown;
            return new Machine(node.Id, name.Split('.')[0], node.Status?.MachineStart ?? "", state, isOldManager);
        }
    }

    private sealed record Loss(Machine Machine, DateTimeOffset At)
    {
        public DateTimeOffset? ReadySince { get; set; }

        public bool HasReturned { get; set; }
    }
}
