using System.Globalization;

namespace SwarmOrleans.Contracts;

public sealed partial class VolumeClaim : IStoreObject
{
    ObjectKind IStoreObject.Kind => ObjectKind.VolumeClaim;

    /// <summary>The id of a slot's claim on a volume.</summary>
    public static string IdOf(string service, ulong slot, string volume) => string.Create(CultureInfo.InvariantCulture, $"{service}/{slot}/{volume}");
}

public sealed partial class VolumeCopy : IStoreObject
{
    ObjectKind IStoreObject.Kind => ObjectKind.VolumeCopy;

    /// <summary>The id of a node's copy of a volume.</summary>
    public static string IdOf(string nodeId, string volume) => $"{nodeId}/{volume}";
}

public sealed partial class VolumeOperation : IStoreObject
{
    /// <summary>No task may use its volumes on its nodes.</summary>
    public bool IsLocking => Phase <= Types.Phase.Copying;

    /// <summary>Its source and target, as far as it has them.</summary>
    public IEnumerable<string> NodeIds => new[] { SourceNodeId, TargetNodeId }.Where(id => id.Length > 0);

    /// <summary>For messages, such as "move of volume data from a to b".</summary>
    public string Title => $"{Type.ToString().ToLowerInvariant()} of volume {string.Join(", ", Volumes)} " + Type switch
    {
        Types.Type.Move => $"from {SourceNodeName} to {TargetNodeName}",
        Types.Type.Backup => $"on {SourceNodeName}",
        _ => $"on {TargetNodeName}",
    };

    ObjectKind IStoreObject.Kind => ObjectKind.VolumeOperation;
}
