using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Secrets;
using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Tasks;

/// <summary>Tasks that are still running after their agent has stopped.</summary>
public static class LeftTasks
{
    /// <summary>Stops and removes them, on a node whose agent will not come back. Their volumes stay.</summary>
    /// <param name="executor">What runs them.</param>
    /// <param name="database">Where the agent has noted them.</param>
    /// <param name="filesDirectory">Where the files of their secrets and configs are.</param>
    /// <param name="time">Clock.</param>
    /// <param name="cancellationToken">Gives up; those that are left can be removed later.</param>
    /// <returns>How many had not ended yet.</returns>
    /// <exception cref="TaskException">What runs them does not answer.</exception>
    public static async Task<int> RemoveAsync(
        IExecutor executor,
        ITaskDatabase database,
        string filesDirectory,
        TimeProvider time,
        CancellationToken cancellationToken)
    {
        var count = database.Load().Count(task => task.Status is null or { State: <= TaskState.Running });
        var worker = new Worker(executor, database, new TaskInputs(new DependencySet(), filesDirectory, executor.DescribeAsync), time, new StatusReporter());

        // No session will come, so no task that has yet to start does.
        worker.Adopt(firstSession: new TaskCompletionSource().Task);
        worker.KeepVolumes();
        return await worker.StopAsync(stopTasks: true, cancellationToken) is { } failure
            ? throw new TaskException($"tasks of this node may still run: {failure.Message}", isTemporary: true, inner: failure)
            : count;
    }
}
