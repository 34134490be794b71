using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.History;

namespace SwarmOrleans.Silo.Scheduling;

/// <summary>Registers the loops that give tasks addresses and nodes, evict them and delete old ones.</summary>
internal static class SchedulingServices
{
    public static void AddScheduling(this IServiceCollection services)
    {
        services.AddLeaderLoop(
            (store, s) => new AllocatorLoop(store) { OwnSubnets = s.GetService<ManagerOptions>()?.OwnSubnets ?? [] });
        services.AddLeaderLoop((store, s) => new SchedulerLoop(store, s.Time(), s.GetService<DecisionJournal>()));
        services.AddLeaderLoop((store, s) => new ConstraintEnforcerLoop(store, s.Time()));
        services.AddLeaderLoop((store, _) => new ReaperLoop(store));
    }
}
