using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Security;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Group;
using SwarmOrleans.Silo.History;

namespace SwarmOrleans.Silo.TaskLogs;

/// <summary>Registers the logs of tasks.</summary>
internal static class LogServices
{
    // Engines send a line at a time, of a megabyte at most.
    private const int LargestMessage = 4 << 20;

    public static void AddTaskLogs(this IServiceCollection services)
    {
        services.AddSingleton<LogRelay>();
        services.AddSingleton<INodeLogs>(s => new PeerNodeLogs(
            s.Store(), s.Get<LogRelay>(), new PeerChannels(s.Get<SecurityConfig>())));
        services.AddSingleton(s => new LogSubscriptions(s.Store(), s.Get<INodeLogs>(), s.Ids(), s.Time())
        {
            Timeline = s.Get<ManagerHistory>().Timeline,
        });
        services.AddRpc<LogBrokerService>(LargestMessage);
        services.AddRpc<LogsService>();
        services.AddRpc<NodeLogsService>();
    }
}
