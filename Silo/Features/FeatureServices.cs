using System.Diagnostics.CodeAnalysis;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Features;

/// <summary>The words in which a feature registers itself. Nothing is created before it is needed.</summary>
internal static class FeatureServices
{
    private const DynamicallyAccessedMemberTypes RpcMembers = DynamicallyAccessedMemberTypes.PublicConstructors
        | DynamicallyAccessedMemberTypes.PublicMethods
        | DynamicallyAccessedMemberTypes.NonPublicMethods;

    /// <summary>
    /// Serves a gRPC service. Unless it is registered already, one instance is built from its constructor.
    /// </summary>
    /// <param name="services">The manager's services.</param>
    /// <param name="largestRequest">A limit in bytes in the place of the general one.</param>
    public static void AddRpc<[DynamicallyAccessedMembers(RpcMembers)] T>(
        this IServiceCollection services, int? largestRequest = null)
        where T : class
    {
        services.TryAddSingleton<T>();
        services.AddSingleton(new RpcRegistration(typeof(T), endpoints => endpoints.MapGrpcService<T>()));
        if (largestRequest is not null)
        {
            services.AddGrpc().AddServiceOptions<T>(options => options.MaxReceiveMessageSize = largestRequest);
        }
    }

    /// <param name="services">The manager's services.</param>
    /// <param name="create">Gets the replica and the other services.</param>
    public static void AddLeaderLoop<T>(this IServiceCollection services, Func<ISwarmStore, IServiceProvider, T> create)
        where T : class, ILeaderLoop =>
        services.AddSingleton(new LeaderLoopRegistration(typeof(T), s => create(s.Replica(), s)));

    public static void AddBackground(
        this IServiceCollection services, Func<IServiceProvider, CancellationToken, Task> run) =>
        services.AddSingleton(new BackgroundRegistration(run));

    /// <summary>Background work that starts before the manager has found a leader.</summary>
    public static void AddEarlyBackground(
        this IServiceCollection services, Func<IServiceProvider, CancellationToken, Task> run) =>
        services.AddSingleton(new EarlyBackgroundRegistration(run));

    public static T Get<T>(this IServiceProvider services)
        where T : notnull => services.GetRequiredService<T>();

    /// <summary>The store for requests.</summary>
    public static ISwarmStore Store(this IServiceProvider services) => services.Get<ISwarmStore>();

    public static SwarmStore Replica(this IServiceProvider services) => services.Get<ManagerContext>().Replica;

    public static ISwarmStore Serving(this IServiceProvider services) => services.Get<ManagerContext>().Serving;

    public static TimeProvider Time(this IServiceProvider services) => services.Get<TimeProvider>();

    public static IIdSource Ids(this IServiceProvider services) => services.Get<IIdSource>();

    public static ILogger<T> Logger<T>(this IServiceProvider services) =>
        services.Get<ILoggerFactory>().CreateLogger<T>();
}
