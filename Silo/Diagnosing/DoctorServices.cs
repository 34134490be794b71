using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Silo.Features;

namespace SwarmOrleans.Silo.Diagnosing;

/// <summary>Registers <c>swarmctl doctor</c>.</summary>
internal static class DoctorServices
{
    private const int LargestRequest = 64 << 10;

    public static void AddDoctor(this IServiceCollection services)
    {
        services.AddRpc<DoctorService>(LargestRequest);
    }
}
