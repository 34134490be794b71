using Grpc.Core;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.EngineApi;

/// <summary>gRPC clients for the local manager, so that all front ends share validation and authorization.</summary>
internal sealed class SwarmClients(CallInvoker invoker)
{
    public Contracts.Control.ControlClient Control { get; } = new(invoker);

    public Watch.WatchClient Watch { get; } = new(invoker);

    public Logs.LogsClient Logs { get; } = new(invoker);

    public CA.CAClient Authority { get; } = new(invoker);

    public Logins.LoginsClient Logins { get; } = new(invoker);

    /// <summary>Answers while this manager is locked.</summary>
    public Locking.LockingClient Locking { get; } = new(invoker);
}
