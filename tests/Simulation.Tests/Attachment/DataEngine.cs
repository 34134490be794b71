using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Contracts;
using SwarmOrleans.Tests.Simulation.Guarding;
using SwarmOrleans.Tests.Simulation.Sabotage;
using SwarmOrleans.Tests.Simulation.World;

namespace SwarmOrleans.Tests.Simulation.Attachment;

/// <summary>A simulated engine whose agent also sees bound directories, and whether a volume has files.</summary>
internal sealed class DataEngine(SimWorld world, SimAgent agent, Disks disks) : IGuardedEngine
{
    private readonly SimGuardedEngine _engine = new(world, agent);

    public KeyedGate IdentityGate => _engine.IdentityGate;

    public AsyncSignal ReportRequested { get; } = new();

    public Task<IReadOnlyList<EngineContainer>> ListContainersAsync(CancellationToken cancellationToken) =>
        _engine.ListContainersAsync(cancellationToken);

    public Task<EngineContainer?> FindContainerAsync(string id, CancellationToken cancellationToken) =>
        _engine.FindContainerAsync(id, cancellationToken);

    public Task<string> GetMemberNodeIdAsync(CancellationToken cancellationToken) =>
        _engine.GetMemberNodeIdAsync(cancellationToken);

    public Task StopContainerAsync(string id, TimeSpan? grace, CancellationToken cancellationToken) =>
        _engine.StopContainerAsync(id, grace, cancellationToken);

    public Task<bool> StoreIdentityAsync(IdentityUpdate update, CancellationToken cancellationToken) =>
        _engine.StoreIdentityAsync(update, cancellationToken);

    public async Task<ObservedCopy> ObserveAsync(string volume, CancellationToken cancellationToken)
    {
        var copy = await _engine.ObserveAsync(volume, cancellationToken);
        copy.Identity = disks.Find(agent.NodeId, volume) is null ? null : copy.Identity;
        copy.IsUnwritten = IsUnwritten(volume);
        return copy;
    }

    public Task<ObservedSource?> ObserveSourceAsync(string volume, CancellationToken cancellationToken) =>
        Task.FromResult(LocalMounts.IsBind(volume) ? Observe(volume) : null);

    public void CreateSource(string path) => disks.Ensure(agent.NodeId, path);

    // The guard asks only in order to mark the directory, which it can do on a real disk alone.
    public Task<string?> LocateFilesAsync(string volume, CancellationToken cancellationToken)
    {
        Mark(volume);
        return Task.FromResult<string?>(null);
    }

    /// <returns>Whether the directory has a new lineage.</returns>
    public bool Mark(string path)
    {
        if (disks.Find(agent.NodeId, path) is not { Lineage: "" } folder
            || world.Saboteur.Does(InjectedBug.IgnoreLineages))
        {
            return false;
        }

        folder.Lineage = world.Ids.NewId();
        return true;
    }

    public bool IsUnwritten(string volume) =>
        disks.Find(agent.NodeId, volume) is { } folder
        && (folder.IsEmpty || world.Saboteur.Does(InjectedBug.OverlookWrites));

    public ObservedSource Observe(string path)
    {
        var folder = disks.Find(agent.NodeId, path);
        return new ObservedSource
        {
            Path = path,
            MountPoint = "/",
            IsMissing = folder is null,
            IsEmpty = folder?.IsEmpty != false,
            Lineage = folder?.Lineage ?? "",
            LastChange = folder?.LastChange ?? 0,
        };
    }
}
