namespace SwarmOrleans.Contracts;

public sealed partial class Release : IStoreObject
{
    ObjectKind IStoreObject.Kind => ObjectKind.Release;
}

public sealed partial class ReleaseSpecs : IStoreObject
{
    ObjectKind IStoreObject.Kind => ObjectKind.ReleaseSpecs;
}
