namespace SwarmOrleans.Contracts;

public sealed partial class StackOrder : IStoreObject
{
    ObjectKind IStoreObject.Kind => ObjectKind.StackOrder;
}
