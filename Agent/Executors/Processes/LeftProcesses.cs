using Microsoft.Extensions.Logging;
using SwarmOrleans.Agent.Abstractions;
using SwarmOrleans.Agent.Secrets;

namespace SwarmOrleans.Agent.Executors;

/// <summary>The process tasks of a node that now uses Docker, whose executor can neither adopt nor stop them.</summary>
public static partial class LeftProcesses
{
    /// <summary>Stops them and deletes their output. The next agent finds them gone, and reports that.</summary>
    /// <param name="directory">Where processes keep their files.</param>
    /// <param name="database">The node's tasks.</param>
    /// <param name="time">Clock.</param>
    /// <param name="logger">Told of each task.</param>
    /// <param name="cancellationToken">Gives up; the next start continues.</param>
    /// <exception cref="TaskException">A process cannot be stopped.</exception>
    public static async Task RemoveAsync(
        string directory,
        ITaskDatabase database,
        TimeProvider time,
        ILogger logger,
        CancellationToken cancellationToken)
    {
        if (!Directory.Exists(directory))
        {
            return;
        }

        await using var executor = new ProcessExecutor(directory, hostname: "", time);
        var inputs = new TaskInputs(new DependencySet(), directory, executor.DescribeAsync);
        var left = database.Load().Where(task => Directory.Exists(Path.Combine(directory, task.Id)));
        await Task.WhenAll(left.Select(async task =>
        {
            LogRemoval(logger, task.Id);
            await using var controller = executor.CreateController(task, inputs.FilesOf(task));
            await controller.RemoveAsync(cancellationToken);
        }));
    }

    [LoggerMessage(6206, LogLevel.Warning, "removing the process of task {TaskId}, because this node now uses Docker")]
    private static partial void LogRemoval(ILogger logger, string taskId);
}
