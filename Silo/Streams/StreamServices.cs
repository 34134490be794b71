using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Silo.Features;

namespace SwarmOrleans.Silo.Streams;

/// <summary>Registers byte streams to agents.</summary>
internal static class StreamServices
{
    public static void AddNodeStreams(this IServiceCollection services)
    {
        services.AddSingleton<NodeStreamBroker>();
        services.AddSingleton<INodeStreams>(s => s.Get<NodeStreamBroker>());
    }
}
