using SwarmOrleans.Agent.Executors;
using SwarmOrleans.Agent.Networks;
using SwarmOrleans.Agent.Secrets;
using SwarmOrleans.Agent.Tasks;
using SwarmOrleans.Agent.Volumes;
using SwarmOrleans.Security;

namespace SwarmOrleans.Daemon.Leaving;

/// <summary>Ends what a node has left running, when its agent will not come back.</summary>
internal static class StoppedNode
{
    /// <summary>Removes its tasks, networks and mounts. A removed manager's anonymous volumes stay.</summary>
    /// <returns>How many tasks were ended.</returns>
    public static async Task<int> EndTasksAsync(
        StateDirectory state, ExecutorKind kind, Uri engine, CancellationToken cancellationToken)
    {
        var ended = 0;
        if (File.Exists(state.TaskDatabase))
        {
            ended = await RemoveTasksAsync(state, kind, engine, cancellationToken);
        }

        await new MountRecordFiles(state.WorkerDirectory).UnmountAllAsync(TimeProvider.System, cancellationToken);
        return ended;
    }

    private static async Task<int> RemoveTasksAsync(
        StateDirectory state, ExecutorKind kind, Uri engine, CancellationToken cancellationToken)
    {
        var time = TimeProvider.System;
        await using var executor = await ExecutorSelection.CreateAsync(
            kind, engine, state.ProcessDirectory, Environment.MachineName, time, cancellationToken);
        using var database = new TaskDatabase(state.TaskDatabase);
        var files = MemoryDirectory.Of(state.Path) ?? state.FilesDirectory;
        try
        {
            await OverlayNetworking.RestoreAsync(state.Path, time);
            var ended = await LeftTasks.RemoveAsync(executor, database, files, time, cancellationToken);
            if (executor is DockerExecutor docker)
            {
                var options = new OverlayOptions { NodeId = "", StateDirectory = state.Path };
                await using var overlay = new OverlayNetworking(options);
                await docker.RemoveOverlayAsync(overlay, disconnects: true);
            }

            return ended;
        }
        finally
        {
            MemoryDirectory.RemoveIfEmpty(files);
        }
    }
}
