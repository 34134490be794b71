using Microsoft.AspNetCore.Routing;
using SwarmOrleans.Silo.Loops;

namespace SwarmOrleans.Silo.Features;

/// <summary>A gRPC service that the remote API and the control socket serve.</summary>
internal sealed record RpcRegistration(Type Service, Action<IEndpointRouteBuilder> Map);

/// <summary>A loop that runs while this manager is the leader.</summary>
internal sealed record LeaderLoopRegistration(Type Loop, Func<IServiceProvider, ILeaderLoop> Create);

/// <summary>Work that every manager does once it is in the cluster. The manager fails if it throws.</summary>
internal sealed record BackgroundRegistration(Func<IServiceProvider, CancellationToken, Task> RunAsync);

/// <summary>Work on every manager that needs no leader.</summary>
internal sealed record EarlyBackgroundRegistration(Func<IServiceProvider, CancellationToken, Task> RunAsync);
