using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Volumes;
using SwarmOrleans.Store;
using SwarmOrleans.Tests.Simulation.Restores;

namespace SwarmOrleans.Tests.Simulation.World;

/// <summary>The machines' volumes and the agents' volume protocol. A volume's content is the number of the last write that it has.</summary>
internal sealed class SimLocalVolumes(SimWorld world) : IVolumeAgents
{
    public Dictionary<(string Node, string Volume), int> Content { get; } = [];

    public Dictionary<(string Node, string Volume), CopyIdentity> Identities { get; } = [];

    public long FreeBytes { get; set; } = 1L << 40;

    public HashSet<string> FullDisks { get; } = [];

    public async Task<NodeVolumes> InspectAsync(string nodeId, IEnumerable<string> volumes, bool measure, CancellationToken cancellationToken)
    {
        await TravelAsync(nodeId, 20, cancellationToken);
        return new NodeVolumes { FreeBytes = FreeBytes, Volumes = { volumes.Where(v => Content.ContainsKey((nodeId, v))).Select(v => new NodeVolume { Name = v, HasData = true }) } };
    }

    public async Task RemoveAsync(string nodeId, string volume, CancellationToken cancellationToken)
    {
        await TravelAsync(nodeId, 20, cancellationToken);
        Content.Remove((nodeId, volume));
    }

    public async Task SupersedeAsync(
        string nodeId, string volume, CopyIdentity mark, CancellationToken cancellationToken)
    {
        await TravelAsync(nodeId, 20, cancellationToken);
        if (Identities.GetValueOrDefault((nodeId, volume)) is { } present && present.Id == mark.Id)
        {
            Identities[(nodeId, volume)] = new CopyIdentity(present) { SupersededVersion = mark.SupersededVersion };
        }
    }

    public async Task<long> MakeRoomAsync(string nodeId, long bytes, CancellationToken cancellationToken) =>
        (await InspectAsync(nodeId, [], measure: false, cancellationToken)).FreeBytes;

    public async Task<StagedCopy> StageAsync(
        string sourceNodeId,
        string targetNodeId,
        RestoreCommand import,
        Action<int> progress,
        CancellationToken cancellationToken)
    {
        var content = await CopyAsync(sourceNodeId, targetNodeId, import, progress, cancellationToken);
        var place = new SimPlace(world, targetNodeId, import);
        Content[(targetNodeId, import.AsideName)] = content;
        new ContentSwap(place, import).Stage();
        var staged = new StagedCopy(import.Volume, new Dictionary<string, string>(), place.Identity);
        world.Backups.OnChange?.Invoke();
        await TravelAsync(targetNodeId, 100, cancellationToken);
        return staged;
    }

    private async Task<int> CopyAsync(
        string sourceNodeId,
        string targetNodeId,
        RestoreCommand import,
        Action<int> progress,
        CancellationToken cancellationToken)
    {
        var volume = import.Volume;
        await TravelAsync(sourceNodeId, 50, cancellationToken);
        if (world.Agents[sourceNodeId].Machine.UsersOf(volume).Count > 0
            || !Content.TryGetValue((sourceNodeId, volume), out var content))
        {
            throw new NodeStreamException("in use or missing", isTransient: true);
        }

        await TravelAsync(targetNodeId, 50, cancellationToken);
        await TravelAsync(sourceNodeId, 2000, cancellationToken);
        progress(1);
        await TravelAsync(targetNodeId, 2000, cancellationToken);
        return FullDisks.Contains(targetNodeId) ? throw new NodeStreamException("the disk is full")
            : import.Force || !Content.ContainsKey((targetNodeId, volume)) ? content
            : throw new NodeStreamException("not empty");
    }

    public async Task TravelAsync(string nodeId, int milliseconds, CancellationToken cancellationToken)
    {
        await Task.Delay(TimeSpan.FromMilliseconds(world.Group.Random.Next(1, milliseconds)), world.Time, cancellationToken);
        if (world.Agents.GetValueOrDefault(nodeId) is null or { IsUp: false } or { IsIsolated: true })
        {
            throw new NodeStreamException($"lost the connection to {nodeId}", isTransient: true);
        }
    }
}
