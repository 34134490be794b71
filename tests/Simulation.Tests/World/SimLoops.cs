using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Silo.Autoscaling;
using SwarmOrleans.Silo.CanaryRollouts;
using SwarmOrleans.Silo.Certificates;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Hosting;
using SwarmOrleans.Silo.Images;
using SwarmOrleans.Silo.Ingress;
using SwarmOrleans.Silo.Keys;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Silo.Managers;
using SwarmOrleans.Silo.Networking;
using SwarmOrleans.Silo.Releasing;

namespace SwarmOrleans.Tests.Simulation.World;

/// <summary>The leader loops of a real manager. The simulation runs each, unless it has a reason here.</summary>
internal static class SimLoops
{
    public static IReadOnlyDictionary<Type, string> LeftOut { get; } = new Dictionary<Type, string>
    {
        [typeof(AutoscalerLoop)] = "it reads usage samples from grains, and the simulation has no Orleans",
        [typeof(CanaryLoop)] = "it reads request counts from grains, and the simulation has no Orleans",
        [typeof(RequestVerdictLoop)] = "it asks the nodes' proxies, and simulated nodes run none",
        [typeof(NetworkKeyLoop)] = "its keys come from the system's random generator, so a seed would not repeat",
        [typeof(DataKeyLoop)] = "it rewrites key files and asks other managers over gRPC; all share one keyring here",
        [typeof(RootRotationLoop)] = "simulated nodes have no certificates to renew",
        [typeof(CertificateSigningLoop)] = "simulated nodes request no certificates, and the cluster has no root CA",
        [typeof(RouteCertificateLoop)] = "it calls an ACME server and the nodes' proxies over the network",
        [typeof(TagCheckLoop)] = "it asks image registries over the network",
        [typeof(RoleManagerLoop)] = "it changes the members of the real Raft log; the simulated group is fixed",
    };

    public static IReadOnlyList<LeaderLoopRegistration> Registered { get; } = ReadRegistrations();

    /// <exception cref="InvalidOperationException">A loop needs a service that the simulation lacks.</exception>
    public static List<ILeaderLoop> Create(IServiceProvider services) =>
        [.. Registered.Where(loop => !LeftOut.ContainsKey(loop.Loop)).Select(loop => loop.Create(services))];

    private static List<LeaderLoopRegistration> ReadRegistrations()
    {
        var services = new ServiceCollection();
        ManagerHost.AddFeatures(services);
        using var provider = services.BuildServiceProvider();
        return [.. provider.GetServices<LeaderLoopRegistration>()];
    }
}
