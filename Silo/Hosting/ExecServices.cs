using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Exec;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Silo.Rpc;
using SwarmOrleans.Silo.Streams;
using SwarmOrleans.Store;

namespace SwarmOrleans.Silo.Hosting;

/// <summary>Registers exec, run, cp and port-forward.</summary>
internal static class ExecServices
{
    private const int LargestFrame = 1 << 20;

    public static void AddExec(this IServiceCollection services, ISwarmStore store, NodeStreamBroker streams, Func<Orleans.IGrainFactory?>? grains, TimeProvider time)
    {
        var dialer = new TaskDialer(streams, new TaskRouter(store), grains ?? (() => null), time);
        services.AddSingleton(_ => new ExecSessions(store, dialer.OpenAsync, RandomIdSource.Secure, time));
        services.AddSingleton<TaskExecService>();
        services.AddGrpc().AddServiceOptions<TaskExecService>(o => o.MaxReceiveMessageSize = LargestFrame);
    }
}
