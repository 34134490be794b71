using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using SwarmOrleans.Control;
using SwarmOrleans.Silo.Auditing;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>Registers the authorization of users, grants and the audit log.</summary>
internal static class UserServices
{
    public static void AddUsers(this IServiceCollection services, ManagerOptions options, ISwarmStore store, PeerChannels peers)
    {
        // The records outlast the node's membership, and must not appear in its next swarm.
        var directory = Path.Combine(options.State.Path, "audit", options.Security.Current.Self.ClusterId);
        services.AddSingleton(_ => new AuditLog(directory, options.Hostname, options.TimeProvider, options.LoggerFactory.CreateLogger<AuditLog>()));
        services.AddSingleton(s => new AuditService(s.GetRequiredService<AuditLog>(), store, peers, options.TimeProvider));
        services.AddSingleton(new GrantService(new GrantCatalog(store)));
        services.AddSingleton<UserGuard>();
    }
}
