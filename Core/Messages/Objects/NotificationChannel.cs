namespace SwarmOrleans.Contracts;

public sealed partial class NotificationChannel : IStoreObject
{
    ObjectKind IStoreObject.Kind => ObjectKind.NotificationChannel;
}
