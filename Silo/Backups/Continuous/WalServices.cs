using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Silo.Features;

namespace SwarmOrleans.Silo.OffsiteBackups;

/// <summary>Registers continuous backups.</summary>
internal static class WalServices
{
    public static void AddContinuousBackups(this IServiceCollection services)
    {
        services.AddSingleton<IWalAgents, WalAgents>();
        services.AddSingleton<WalArchive>();
        services.AddSingleton<ReceiverChoice>();
        services.AddSingleton<WalRestores>();
        services.AddLeaderLoop((store, s) => new WalLoop(
            store, s.Get<IWalAgents>(), s.Get<ReceiverChoice>(), s.Get<WalArchive>(), s.Time()));
    }
}
