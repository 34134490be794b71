using Orleans;
using SwarmOrleans.Contracts;
using SwarmOrleans.Silo.Grains;
using SwarmOrleans.Silo.Streams;

namespace SwarmOrleans.Silo.Exec;

/// <summary>Opens a stream to a task's agent, through the manager that the task's grain names. The bytes bypass Orleans.</summary>
internal sealed class TaskDialer(NodeStreamBroker streams, TaskRouter router, Func<IGrainFactory?> grains, TimeProvider time)
{
    private static readonly TimeSpan GrainTimeout = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromMilliseconds(250);

    // Long enough for an agent to move its session after a manager has died.
    private static readonly TimeSpan RetryTimeout = TimeSpan.FromSeconds(10);

    public async Task<NodeStream> OpenAsync(SwarmTask task, CancellationToken cancellationToken)
    {
        for (var began = time.GetTimestamp(); ; await time.DelayAsync(RetryInterval, cancellationToken))
        {
            try
            {
                return await streams.OpenThroughAsync(await RouteAsync(task.Id, cancellationToken), task.NodeId, ExecSession.Protocol, cancellationToken);
            }
            catch (NodeStreamException e) when (e.IsTransient && time.GetElapsedTime(began) < RetryTimeout)
            {
                // The request has not been sent, so no command can run twice.
            }
        }
    }

    private async Task<string?> RouteAsync(string taskId, CancellationToken cancellationToken)
    {
        try
        {
            if (grains() is { } factory)
            {
                return await factory.GetGrain<ITaskGrain>(taskId).RouteAsync().WaitAsync(GrainTimeout, time, cancellationToken);
            }
        }
        catch (Exception) when (!cancellationToken.IsCancellationRequested)
        {
            // Operators need a shell during incidents too, when the silo is starting, stopping or cut off.
        }

        return router.ManagerOf(taskId);
    }
}
