using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Calls;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>
/// Reports a machine's volumes and directories when <see cref="Agent.Volumes.LocalVolumeAgent"/> would, and no more
/// often. So the managers learn of a first write only where they have asked for that.
/// </summary>
internal sealed class DataReports(SimWorld world, SimAgent agent, Disks disks, DataEngine engine)
{
    private static readonly TimeSpan RefreshInterval = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    private readonly HashSet<Folder> _written = [];
    private Dictionary<Folder, string> _watched = [];
    private LocalVolumeResponse _asked = new();

    /// <summary>The agent has a new session, and remembers nothing of the last one.</summary>
    public void Restart()
    {
        _asked = new LocalVolumeResponse();
        _watched = [];
        _written.Clear();
        engine.ReportRequested.Set();
    }

    public async Task RunAsync()
    {
        disks.VolumesChanged += OnVolumesChanged;
        disks.Written += OnWritten;
        while (true)
        {
            var interval = await ReportAsync();
            await world.PauseAsync(0.1);
            if (interval > TimeSpan.Zero)
            {
                await engine.ReportRequested.WaitAsync(interval, world.Time, default);
            }
        }
    }

    private void OnVolumesChanged(string node)
    {
        if (node == agent.NodeId)
        {
            engine.ReportRequested.Set();
        }
    }

    private void OnWritten(Folder folder)
    {
        if (_watched.ContainsKey(folder))
        {
            _written.Add(folder);
            engine.ReportRequested.Set();
        }
    }

    // Returns the time until the next report.
    private async Task<TimeSpan> ReportAsync()
    {
        var inventory = await InventoryAsync();

        // Reports overtake and are overtaken by the guard's calls.
        await world.PauseAsync(0.05 * world.Group.Random.NextDouble());
        if (!agent.IsUp || agent.IsIsolated)
        {
            return RetryInterval;
        }

        LocalVolumeResponse response;
        try
        {
            var catalog = new LocalVolumeCatalog(world.Managers["m1"].Store, world.LocalVolumes);
            response = await catalog.ReportAsync(agent.NodeId, inventory, default);
        }
        catch (UseCaseException)
        {
            return RetryInterval;
        }

        var isOutdated = response.WatchedPaths.Except(_asked.WatchedPaths).Any();
        _asked = response;
        isOutdated |= response.Unmarked.Where(engine.Mark).ToList().Count > 0;
        isOutdated |= Watch(response.Unwritten);
        foreach (var update in response.Updates)
        {
            await engine.IdentityGate.RunAsync(
                update.Volume, async () => isOutdated |= await engine.StoreIdentityAsync(update, default), default);
        }

        return isOutdated ? TimeSpan.Zero : response.AwaitsSource ? RetryInterval : RefreshInterval;
    }

    // True if a watch is new. It has missed the earlier writes.
    private bool Watch(IEnumerable<string> names)
    {
        var before = _watched;
        _watched = [];
        foreach (var name in names)
        {
            if (disks.Find(agent.NodeId, name) is { } folder)
            {
                _watched[folder] = name;
            }
        }

        _written.IntersectWith(_watched.Keys);
        return _watched.Keys.Except(before.Keys).Any();
    }

    private async Task<VolumeInventory> InventoryAsync()
    {
        var inventory = new VolumeInventory { Local = { disks.VolumesOn(agent.NodeId) } };
        inventory.HasIdentities = !world.Saboteur.Does(InjectedBug.IgnoreIdentities);
        foreach (var volume in inventory.Local)
        {
            await engine.IdentityGate.RunAsync(volume, () => AddAsync(volume), default);
        }

        inventory.Sources.Add(_asked.WatchedPaths.ToDictionary(path => path, engine.Observe));
        inventory.Written.AddRange(_written.Select(folder => _watched[folder]).Where(inventory.Sources.ContainsKey));
        return inventory;

        Task AddAsync(string volume)
        {
            if (world.LocalVolumes.Identities.TryGetValue((agent.NodeId, volume), out var identity))
            {
                inventory.Identities.Add(volume, identity);
            }

            inventory.Unwritten.AddRange(engine.IsUnwritten(volume) ? [volume] : []);
            return Task.CompletedTask;
        }
    }
}
