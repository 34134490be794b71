using SwarmOrleans.Contracts;

namespace SwarmOrleans.Csi;

/// <summary>The CSI plugins of this node. All methods here throw <see cref="CsiException"/> on failure, and may be repeated.</summary>
public interface ICsiPlugins
{
    /// <summary>Identifies this node to each plugin that responds.</summary>
    Task<IReadOnlyList<NodeCSIInfo>> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>Connects to the controller service of a plugin.</summary>
    Task<ICsiController> ControllerAsync(string name, CancellationToken cancellationToken);

    /// <summary>Connects to the node service of a plugin.</summary>
    Task<ICsiNode> NodeAsync(string name, CancellationToken cancellationToken);
}

/// <summary>The calls that the leader makes.</summary>
public interface ICsiController
{
    /// <summary>Creates the storage.</summary>
    Task<VolumeInfo> CreateAsync(VolumeSpec spec, IDictionary<string, string> secrets, CancellationToken cancellationToken);

    /// <summary>Deletes the storage.</summary>
    Task DeleteAsync(Volume volume, IDictionary<string, string> secrets, CancellationToken cancellationToken);

    /// <summary>Attaches the volume to a node, and returns the publish context.</summary>
    Task<IDictionary<string, string>> PublishAsync(Volume volume, string csiNodeId, IDictionary<string, string> secrets, CancellationToken cancellationToken);

    /// <summary>Detaches the volume from a node.</summary>
    Task UnpublishAsync(Volume volume, string csiNodeId, IDictionary<string, string> secrets, CancellationToken cancellationToken);
}

/// <summary>The calls that agents make.</summary>
public interface ICsiNode
{
    /// <summary>The plugin's socket and directories.</summary>
    CsiEndpoint Endpoint { get; }

    /// <summary>Stages and publishes the volume.</summary>
    Task MountAsync(VolumeAssignment volume, IDictionary<string, string> secrets, CancellationToken cancellationToken);

    /// <summary>Unpublishes and unstages the volume at the recorded paths.</summary>
    Task UnmountAsync(MountRecord mount, CancellationToken cancellationToken);
}
