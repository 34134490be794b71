using Grpc.Core;
using SwarmOrleans.Cli.Progress;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Cli.Commands.Volumes;

/// <summary>Asks the agents whether containers still hold directories or files that were replaced.</summary>
internal static class ReplacedDirectories
{
    private const int MaxTasks = 64;

    /// <summary>One for each service and directory. A node that does not answer gives none.</summary>
    public static async Task<List<Replaced>> FindAsync(
        CallInvoker manager, IEnumerable<ServiceState> services, CancellationToken cancellationToken)
    {
        var client = new LiveTasks.LiveTasksClient(manager);
        var tasks = services.SelectMany(state => state.OnNodes.Where(HasBindMount), (state, task) => (state, task));
        var found = await Task.WhenAll(tasks.Take(MaxTasks).Select(each => AskAsync(each.state, each.task)));
        return [.. found.SelectMany(each => each).DistinctBy(each => (each.Service.Name, each.Source))];

        async Task<IEnumerable<Replaced>> AskAsync(ServiceState service, SwarmTask task)
        {
            try
            {
                var request = new LiveTaskRequest { TaskId = task.Id };
                var live = await client.GetLiveTaskAsync(request, cancellationToken: cancellationToken);
                var sources = live.Inspection?.ReplacedSources ?? [];
                return sources.Select(source => new Replaced(service, source));
            }
            catch (RpcException) when (!cancellationToken.IsCancellationRequested)
            {
                return [];
            }
        }
    }

    /// <summary>A new task gets the present files, or waits if the old one has written its own.</summary>
    public static IEnumerable<string> WarningsOf(IEnumerable<Replaced> found, Predicate<ServiceState> keepsTasks)
    {
        foreach (var (service, source) in found)
        {
            if (keepsTasks(service))
            {
                yield return $"{source} was deleted, moved or replaced, and {service.Name} still has the former one; "
                    + $"once its data is at that path, run \"swarmctl service restart {service.Name}\"";
            }
        }
    }

    private static bool HasBindMount(SwarmTask task) =>
        task is { DesiredState: TaskState.Running, Spec.Container: { } container }
        && container.Mounts.Any(mount => mount.Type == Mount.Types.Type.Bind);

    internal sealed record Replaced(ServiceState Service, string Source);
}
