using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Control;
using SwarmOrleans.Control.Validation;
using SwarmOrleans.Silo.Features;

namespace SwarmOrleans.Silo.Deploying;

/// <summary>Registers stacks and Compose projects.</summary>
internal static class DeploymentServices
{
    public static void AddDeployments(this IServiceCollection services)
    {
        services.AddSingleton(s => new StackDeployments(
            s.Store(), s.Ids(), s.Time(), SupportedFeatures.Require, s.Get<ManagerOptions>().ResolveImage));
        services.AddSingleton<StackRemovals>();
        services.AddRpc<StackService>();
        services.AddRpc<ProjectDirectoryService>();
        services.AddRpc<SeededVolumeService>();
        services.AddBackground((s, stop) =>
            new StackExpiryLoop(s.Serving(), s.Time(), s.Logger<StackExpiryLoop>()).RunAsync(stop));
    }
}
