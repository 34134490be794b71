using Grpc.Core;
using SwarmOrleans.Contracts;
using SwarmOrleans.Control.Lifecycle;

namespace SwarmOrleans.Web.Tasks;

/// <summary>Reads a task's live view as the page's user.</summary>
internal static class LiveTaskSource
{
    public static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    public static async Task<LiveTask> ReadAsync(
        SwarmClients swarm, SwarmTask task, CancellationToken cancellationToken)
    {
        if (!LiveViews.HasStarted(task))
        {
            return new LiveTask();
        }

        try
        {
            var request = new LiveTaskRequest { TaskId = task.Id };
            return await swarm.LiveTasks.GetLiveTaskAsync(request, cancellationToken: cancellationToken);
        }
        catch (RpcException e) when (!cancellationToken.IsCancellationRequested)
        {
            return new LiveTask { Error = e.Status.Detail };
        }
    }
}
