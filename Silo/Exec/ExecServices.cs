using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Silo.Loops;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Silo.Exec;

/// <summary>Registers exec, run, cp and port-forward.</summary>
internal static class ExecServices
{
    private const int LargestFrame = 1 << 20;

    public static void AddExec(this IServiceCollection services)
    {
        services.AddSingleton(SessionsOf);
        services.AddRpc<TaskExecService>(LargestFrame);
        services.AddLeaderLoop((store, s) => new OneOffReaperLoop(
            store, s.Get<IManagerReachability>().IsReachable, s.Time()));
    }

    // A session is authorized once, at its start: its cleanup must not depend on the user's permissions.
    private static ExecSessions SessionsOf(IServiceProvider s)
    {
        var store = s.Serving();
        var silo = s.Get<ISiloGrains>();
        var dialer = new TaskDialer(s.Get<NodeStreamBroker>(), new TaskRouter(store), () => silo.Grains, s.Time());
        return new ExecSessions(store, dialer.OpenAsync, s.Ids(), s.Time());
    }
}
