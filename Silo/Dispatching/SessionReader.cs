using SwarmOrleans.Contracts;

namespace SwarmOrleans.Silo.Dispatching;

/// <summary>The pending changes of one stream to an agent. A new stream of the same kind supersedes it, or changes could be lost on the abandoned one.</summary>
internal sealed class SessionReader
{
    private readonly Lock _lock = new();
    private HashSet<string> _dirtyTasks = [];
    private HashSet<NetworkKey> _dirtyNetworks = [];
    private HashSet<string> _dirtyVolumes = [];
    private bool _isResync;

    /// <summary>There is something to tell, or another has taken its place.</summary>
    public AsyncSignal Changed { get; } = new();

    /// <summary>True when another stream reads instead.</summary>
    public bool IsReplaced { get; private set; }

    public void MarkTask(string taskId)
    {
        lock (_lock)
        {
            _dirtyTasks.Add(taskId);
        }

        Changed.Set();
    }

    public void MarkVolume(string volumeId)
    {
        lock (_lock)
        {
            _dirtyVolumes.Add(volumeId);
        }

        Changed.Set();
    }

    /// <summary>Something that networks consist of has changed.</summary>
    public void MarkNetwork(NetworkKey key)
    {
        lock (_lock)
        {
            _dirtyNetworks.Add(key);
        }

        Changed.Set();
    }

    /// <summary>Changes were missed: everything must be compared again.</summary>
    public void MarkAll()
    {
        lock (_lock)
        {
            _isResync = true;
        }

        Changed.Set();
    }

    public (HashSet<string> Tasks, HashSet<NetworkKey> Networks, HashSet<string> Volumes, bool IsResync) TakeDirty()
    {
        lock (_lock)
        {
            var taken = (_dirtyTasks, _dirtyNetworks, _dirtyVolumes, _isResync);
            (_dirtyTasks, _dirtyNetworks, _dirtyVolumes) = ([], [], []);
            _isResync = false;
            return taken;
        }
    }

    public void Replace()
    {
        IsReplaced = true;
        Changed.Set();
    }
}
