using SwarmOrleans.Contracts;
using SwarmOrleans.Store.Tables;

namespace SwarmOrleans.Store;

/// <summary>Indexed queries about local volumes.</summary>
public readonly struct LocalVolumeIndex
{
    private readonly StoreView _view;

    internal LocalVolumeIndex(StoreView view) => _view = view;

    /// <summary>Operations that are not done.</summary>
    public IReadOnlyCollection<VolumeOperation> ActiveOperations => _view.ByIndex<VolumeOperation>(IndexName.OperationActive, IndexKeys.All);

    /// <summary>Claims on a volume, on all nodes.</summary>
    public IReadOnlyCollection<VolumeClaim> ClaimsOf(string volume) => _view.ByIndex<VolumeClaim>(IndexName.ClaimByVolume, volume);

    /// <summary>Claims on a node's volumes.</summary>
    public IReadOnlyCollection<VolumeClaim> ClaimsOn(string nodeId) => _view.ByIndex<VolumeClaim>(IndexName.ClaimByNode, nodeId);

    /// <summary>Claims of the service with that name.</summary>
    public IReadOnlyCollection<VolumeClaim> ClaimsBy(string service) => _view.ByIndex<VolumeClaim>(IndexName.ClaimByService, service);

    /// <summary>Known copies of a volume.</summary>
    public IReadOnlyCollection<VolumeCopy> CopiesOf(string volume) => _view.ByIndex<VolumeCopy>(IndexName.CopyByVolume, volume);

    /// <summary>Known copies on a node.</summary>
    public IReadOnlyCollection<VolumeCopy> CopiesOn(string nodeId) => _view.ByIndex<VolumeCopy>(IndexName.CopyByNode, nodeId);

    /// <summary>A node's copy of a volume, or null.</summary>
    public VolumeCopy? Copy(string nodeId, string volume) => _view.Find<VolumeCopy>(VolumeCopy.IdOf(nodeId, volume));
}
