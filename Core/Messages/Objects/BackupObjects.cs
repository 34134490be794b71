namespace SwarmOrleans.Contracts;

public sealed partial class BackupTarget : IStoreObject
{
    /// <summary>The ID of the only row.</summary>
    public const string RowId = "default";

    ObjectKind IStoreObject.Kind => ObjectKind.BackupTarget;
}

public sealed partial class BackupRecord : IStoreObject
{
    ObjectKind IStoreObject.Kind => ObjectKind.BackupRecord;
}

public sealed partial class VolumeRestore : IStoreObject
{
    ObjectKind IStoreObject.Kind => ObjectKind.VolumeRestore;
}

public sealed partial class Recovery : IStoreObject
{
    /// <summary>The ID of the only row.</summary>
    public const string RowId = "default";

    ObjectKind IStoreObject.Kind => ObjectKind.Recovery;
}

public sealed partial class WalStream : IStoreObject
{
    ObjectKind IStoreObject.Kind => ObjectKind.WalStream;
}
