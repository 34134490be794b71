using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Silo.Releasing;

/// <summary>Registers the history of releases, rollbacks, and the loops that decide outcomes.</summary>
internal static class ReleaseServices
{
    public static void AddReleases(this IServiceCollection services)
    {
        services.AddSingleton<ITaskProbes>(s => new TaskProbes(s.Store(), s.Get<INodeStreams>(), s.Time()));
        services.AddSingleton(s => new StackReleases(s.Store(), s.Ids(), s.Time(), SupportedFeatures.Require)
        {
            Probes = s.Get<ITaskProbes>(),
        });
        services.AddRpc<ReleaseService>();
        services.AddLeaderLoop((store, s) => new ReleaseLoop(store, s.Ids(), s.Time()));
        services.AddLeaderLoop((store, s) =>
            new RequestVerdictLoop(store, Collector(s), s.Get<ITaskProbes>(), s.Ids(), s.Time()));
    }

    private static CollectRequests Collector(IServiceProvider services) =>
        new ProxyRequests(services.Get<INodeStreams>(), services.Time()).CollectAsync;
}
