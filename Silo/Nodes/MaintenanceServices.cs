using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Control.Nodes;
using SwarmOrleans.Silo.Features;

namespace SwarmOrleans.Silo.Maintenance;

/// <summary>Registers reboots, retirements and replacements of machines.</summary>
internal static class MaintenanceServices
{
    private const int LargestRequest = 4 << 10;

    public static void AddNodeMaintenance(this IServiceCollection services)
    {
        services.AddSingleton<IMachineChecks, MachineChecks>();
        services.AddSingleton<SshDestinations>();
        services.AddSingleton<Reboots>();
        services.AddSingleton<Retirements>();
        services.AddSingleton<RetirementRunner>();
        services.AddSingleton<Replacements>();
        services.AddSingleton<FailureForecaster>();
        services.AddSingleton(s => new ManagerListInterceptor(s.Replica()));
        services.AddRpc<MaintenanceService>(LargestRequest);
    }
}
