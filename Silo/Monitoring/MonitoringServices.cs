using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Control.Problems;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Ingress;

namespace SwarmOrleans.Silo.Monitoring;

/// <summary>Registers the list of problems.</summary>
internal static class MonitoringServices
{
    public static void AddMonitoring(this IServiceCollection services)
    {
        services.AddSingleton<ProblemList>();
        services.AddSingleton<ProxyStatuses>();
        services.AddSingleton<IProblemProbe, ManagersProbe>();
        services.AddSingleton<IProblemProbe, GroupsProbe>();
        services.AddSingleton<IProblemProbe, SettingsProbe>();
        services.AddSingleton<IProblemProbe, NetworksProbe>();
        services.AddSingleton<IProblemProbe, ImagesProbe>();
        services.AddSingleton<IProblemProbe, BackupsProbe>();
        services.AddSingleton<IProblemProbe, ProxiesProbe>();
        services.AddSingleton<IProblemProbe>(s => new HostsProbe(s.Replica(), new HostLookup(s.Time())));
        services.AddSingleton<IHealthFacts>(s =>
            new HealthFacts(() => s.Get<ISiloGrains>().UsageClient, s.Time()));
        services.AddSingleton<IProblemProbe, OomProbe>();
        services.AddSingleton<IProblemProbe>(s =>
            new RequestsProbe(s.Replica(), () => s.Get<ISiloGrains>().UsageClient, s.Time()));
        services.AddSingleton(s => new ProblemMonitor(
            s.Serving(), s.Get<ProblemList>(), s.GetServices<IProblemProbe>(), s.Time(), s.Logger<ProblemMonitor>()));
        services.AddRpc<ProblemService>();
        services.AddEarlyBackground(RunAsync);
    }

    private static async Task RunAsync(IServiceProvider services, CancellationToken cancellationToken)
    {
        using var gauges = ProblemGauges.Create(services.Get<ProblemList>());
        await services.Get<ProblemMonitor>().RunAsync(cancellationToken);
    }
}
