using SwarmOrleans.Contracts;
using SwarmOrleans.Contracts.Constraints;
using SwarmOrleans.Contracts.Templates;
using SwarmOrleans.Orchestration.Objects;

namespace SwarmOrleans.Orchestration.Volumes;

/// <summary>Claims, copies and operations, indexed for placement. The scheduler's table includes the claims that it has not committed yet.</summary>
internal sealed class ClaimTable
{
    private readonly Dictionary<string, VolumeClaim> _claims = [];
    private readonly GroupedRows<(string Volume, string NodeId), VolumeClaim> _byCopy = new();
    private readonly GroupedRows<(string Volume, string Service), VolumeClaim> _byService = new();
    private readonly GroupedRows<string, string> _claimants = new();
    private readonly GroupedRows<string, VolumeCopy> _copies = new();
    private readonly GroupedRows<string, VolumeOperation> _operations = new();
    private readonly GroupedRows<string, Service> _mountedBy = new();

    public VolumeClaim? Find(string id) => _claims.GetValueOrDefault(id);

    public IReadOnlyCollection<VolumeClaim> ClaimsOn(string nodeId, string volume) => _byCopy[(volume, nodeId)];

    public IReadOnlyCollection<VolumeClaim> ClaimsBy(string service, string volume) => _byService[(volume, service)];

    public IEnumerable<VolumeClaim> ClaimsByOthers(string service, string volume) => _claimants[volume].Where(s => s != service).SelectMany(s => ClaimsBy(s, volume));

    public IReadOnlyCollection<VolumeCopy> CopiesOf(string volume) => _copies[volume];

    /// <summary>The copy on the first node of a location.</summary>
    public VolumeCopy? CopyAt(VolumeLocation location) => _copies.Find(location.Volume, location.NodeIds[0]);

    public VolumeCopy.Types.Mark? MarkOf(string nodeId, string volume) => _copies.Find(volume, nodeId)?.Mark;

    public IReadOnlyCollection<VolumeOperation> OperationsOn(string volume) => _operations[volume];

    /// <summary>The volumes, and all that services mount together with them, transitively.</summary>
    public HashSet<string> Related(IEnumerable<string> volumes)
    {
        var related = volumes.ToHashSet();
        var open = new Queue<string>(related);
        while (open.TryDequeue(out var volume))
        {
            foreach (var other in _mountedBy[volume].SelectMany(NamedVolumes).Where(related.Add))
            {
                open.Enqueue(other);
            }
        }

        return related;
    }

    /// <summary>The placement constraints of the other services that mount one of the volumes.</summary>
    public List<ConstraintSet> ConstraintsOfOthers(string serviceId, IEnumerable<string> volumes) =>
        [.. volumes.SelectMany(v => _mountedBy[v]).Where(s => s.Id != serviceId && s.Spec.Task.Placement?.Constraints.Count > 0).DistinctBy(s => s.Id).Select(s => ConstraintSet.Of(s.Spec.Task))];

    /// <summary>Applies a change of a claim, copy, operation or service.</summary>
    /// <returns>The volumes whose waiting tasks it may affect.</returns>
    public IEnumerable<string> Apply(IStoreObject? old, IStoreObject? now)
    {
        switch (now ?? old)
        {
            case VolumeClaim claim:
                SetClaim(claim.Id, (VolumeClaim?)now);
                return [claim.Volume];
            case VolumeCopy copy:
                _copies.Set(copy.Volume, copy.NodeId, (VolumeCopy?)now);
                return [copy.Volume];
            case VolumeOperation operation:
                foreach (var volume in operation.Volumes)
                {
                    _operations.Set(volume, operation.Id, now is null || operation.Phase == VolumeOperation.Types.Phase.Done ? null : operation);
                }

                return operation.Volumes;
            case Service service:
                Array.ForEach(NamedVolumes((Service?)old), name => _mountedBy.Set(name, service.Id, null));
                Array.ForEach(NamedVolumes((Service?)now), name => _mountedBy.Set(name, service.Id, service));
                return [];
            default:
                return [];
        }
    }

    private static string[] NamedVolumes(Service? service) =>
        service?.Spec?.Task is { Container.Mounts: { Count: > 0 } mounts } task && !service.IsPerNode() && task.Placement?.VolumeAffinity != VolumeAffinity.None
            ? [.. mounts.Where(m => m.Type == Mount.Types.Type.Volume && LocalMounts.IsLocal(m) && !TextTemplate.HasActions(m.Source)).Select(m => m.Source)]
            : [];

    private void SetClaim(string id, VolumeClaim? now)
    {
        if (_claims.Remove(id, out var old))
        {
            Index(old, null);
        }

        if (now is not null)
        {
            _claims.Add(id, now);
            Index(now, now.Role == VolumeClaim.Types.Role.Unpinned ? null : now);
        }
    }

    private void Index(VolumeClaim key, VolumeClaim? row)
    {
        _byCopy.Set((key.Volume, key.NodeId), key.Id, row);
        _byService.Set((key.Volume, key.Service), key.Id, row);
        _claimants.Set(key.Volume, key.Service, ClaimsBy(key.Service, key.Volume).Count > 0 ? key.Service : null);
    }
}
