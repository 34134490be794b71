using SwarmOrleans.Contracts;

namespace SwarmOrleans.Control.Volumes;

/// <summary>The nodes' volumes, through their agents. Every failure is a <see cref="NodeStreamException"/>.</summary>
public interface IVolumeAgents
{
    /// <summary>Describes volumes; <paramref name="measure"/> adds their sizes.</summary>
    Task<NodeVolumes> InspectAsync(string nodeId, IEnumerable<string> volumes, bool measure, CancellationToken cancellationToken);

    /// <summary>Has a node remove unused images until that many bytes fit, and returns its free bytes.</summary>
    Task<long> MakeRoomAsync(string nodeId, long bytes, CancellationToken cancellationToken);

    /// <summary>Deletes a volume, if it exists.</summary>
    Task RemoveAsync(string nodeId, string volume, CancellationToken cancellationToken);

    /// <summary>Marks a copy as superseded on its node, durably, if it has the id of <paramref name="mark"/>.</summary>
    Task SupersedeAsync(string nodeId, string volume, CopyIdentity mark, CancellationToken cancellationToken);

    /// <summary>Copies an unused volume beside the target's, verified and synced, with a restore's IMPORT.</summary>
    Task<StagedCopy> StageAsync(
        string sourceNodeId,
        string targetNodeId,
        RestoreCommand import,
        Action<int> progress,
        CancellationToken cancellationToken);
}

/// <summary>A volume that is ready for its swap.</summary>
/// <param name="Volume">Its name.</param>
/// <param name="Labels">Those that it has on the source.</param>
/// <param name="FormerIdentity">Of the data that the target has in place; null for none.</param>
public sealed record StagedCopy(string Volume, IDictionary<string, string> Labels, CopyIdentity? FormerIdentity);
