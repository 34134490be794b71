using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Control.Admission;
using SwarmOrleans.Control.Releases;
using SwarmOrleans.Control.Secrets;
using SwarmOrleans.Control.Stacks;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Images;
using SwarmOrleans.Silo.Ingress;
using SwarmOrleans.Silo.Planning;

namespace SwarmOrleans.Silo.Deploying;

/// <summary>Registers stacks and Compose projects.</summary>
internal static class DeploymentServices
{
    public static void AddDeployments(this IServiceCollection services)
    {
        services.AddSingleton(s => new StackDeployments(
            s.Store(), s.Ids(), s.Time(), SupportedFeatures.Require, s.Get<ManagerOptions>().Registries)
        {
            Probes = s.Get<ITaskProbes>(),
        });
        services.AddSingleton<StackRemovals>();
        services.AddSingleton(StackServiceOf);
        services.AddRpc<StackService>();
        services.AddRpc<ProjectDirectoryService>();
        services.AddRpc<SeededVolumeService>();
        services.AddSingleton(s => new StoredVariables(s.Store(), s.Time()));
        services.AddRpc<VariableService>();
        services.AddBackground((s, stop) =>
            new StackExpiryLoop(s.Serving(), s.Time(), s.Logger<StackExpiryLoop>()).RunAsync(stop));
    }

    private static StackService StackServiceOf(IServiceProvider s) =>
        new(s.Get<StackDeployments>(), s.Get<StackRemovals>(), s.Get<ServicePlanner>())
        {
            Protection = s.Get<ProtectionCheck>(),
            Copier = s.Get<ManagerOptions>().Registries is { } connect
                ? new RegistryCopier(s.Store(), s.Get<ImagePushes>(), s.Get<BlobReplica>().Leases, connect, s.Time())
                : null,
        };
}
