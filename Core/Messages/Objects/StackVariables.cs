namespace SwarmOrleans.Contracts;

public sealed partial class StackVariables : IStoreObject
{
    ObjectKind IStoreObject.Kind => ObjectKind.StackVariables;
}
