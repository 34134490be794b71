using Microsoft.Extensions.DependencyInjection;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Features;
using SwarmOrleans.Silo.Grains;

namespace SwarmOrleans.Silo.Lifecycle;

/// <summary>Registers the live views of tasks.</summary>
internal static class LiveTaskServices
{
    public static void AddLiveTasks(this IServiceCollection services)
    {
        services.AddSingleton<ITaskInspector, TaskInspector>();
        services.AddSingleton(s => new LiveTaskReader(
            s.Serving(), id => s.Get<ISiloGrains>().UsageClient?.GetGrain<ILiveTaskGrain>(id), s.Time()));
        services.AddRpc<LiveTaskService>();
        services.AddSingleton<LiveTasks.LiveTasksBase>(s => s.Get<LiveTaskService>());
    }
}
