using SwarmOrleans.Contracts;

namespace SwarmOrleans.Agent.Abstractions;

/// <summary>A way to run tasks on this machine (AGT-4).</summary>
public interface IExecutor : IAsyncDisposable
{
    /// <summary>The engine whose volumes the agent guards; null for an executor without volumes.</summary>
    IGuardedEngine? GuardedEngine => null;

    /// <summary>How it treats routed tasks; null for an executor that cannot see their sockets.</summary>
    NodeRouting? Routing => null;

    /// <summary>Null for an executor without an engine.</summary>
    IEngineHealth? EngineHealth => null;

    /// <summary>Whether new containers get a limit for a log that has none.</summary>
    void LimitLogs(bool isEnabled)
    {
    }

    /// <summary>The machine: platform, resources, engine.</summary>
    Task<NodeDescription> DescribeAsync(CancellationToken cancellationToken);

    /// <summary>The node object as the managers see it has changed.</summary>
    Task ConfigureAsync(Node node, CancellationToken cancellationToken);

    /// <summary>Pulls the image of a task that this node is about to get.</summary>
    /// <exception cref="TaskException">It cannot be pulled.</exception>
    Task PrefetchAsync(ContainerSpec spec, CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Why a prefetched spec certainly cannot open a running task's database; null if it may.</summary>
    /// <exception cref="TaskException">The engine does not answer.</exception>
    Task<SuccessorRefusal?> CheckSuccessorAsync(
        SwarmTask task, ContainerSpec successor, CancellationToken cancellationToken) =>
        Task.FromResult<SuccessorRefusal?>(null);

    /// <summary>The databases of a running PostgreSQL that sort with a library; null if it does not tell now.</summary>
    Task<IReadOnlyList<DatabaseCollation>?> ReadCollationsAsync(SwarmTask task, CancellationToken cancellationToken) =>
        Task.FromResult<IReadOnlyList<DatabaseCollation>?>([]);

    /// <summary>A controller for a task, which may be running already from before a restart of the agent.</summary>
    /// <param name="task">The task, its templates expanded.</param>
    /// <param name="files">Its secrets and configs; the controller writes them when it prepares the task, they are removed at its end.</param>
    /// <exception cref="TaskException">The task can never run here.</exception>
    ITaskController CreateController(SwarmTask task, ITaskFiles files);
}

/// <summary>
/// Runs one task. Each call can be cancelled, and made again after that or after a restart. Calls come one at a time,
/// but a container with a health check is observed, and may be stopped, during the wait.
/// </summary>
public interface ITaskController : IAsyncDisposable
{
    /// <summary>Its container, for health checks and restarts in place; null if a task has neither.</summary>
    IRestartableContainer? Restartable => null;

    /// <summary>Settings of the task that could not be applied.</summary>
    IReadOnlyList<string> Warnings => [];

    /// <summary>The volumes of its image that are below its own mounts; null while that is not known.</summary>
    IReadOnlyList<string>? NestedVolumes => null;

    /// <summary>The volumes of its image that end with its container; null while that is not known.</summary>
    IReadOnlyList<string>? UnmountedVolumes => null;

    /// <summary>The release series of its database server; empty for none, and null while that is not known.</summary>
    string? ServerVersion => null;

    /// <summary>Null if the task is ready whatever its routed ports do.</summary>
    IPortScanner? PortScanner => null;

    /// <summary>The end of the output of its last health check, if that has failed.</summary>
    string HealthOutput => "";

    /// <summary>The task's assignment has changed.</summary>
    Task UpdateAsync(SwarmTask task, CancellationToken cancellationToken);

    /// <summary>Gets everything that the start needs: image, directories, container. Done already counts as success.</summary>
    Task PrepareAsync(CancellationToken cancellationToken);

    /// <summary>Mounts its cluster volumes, and holds them until it ends. Idempotent.</summary>
    Task MountAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Starts it, and does not wait until it is ready. Started already counts as success.</summary>
    /// <exception cref="TaskCompletedException">It has exited with status 0 before it counted as running.</exception>
    Task StartAsync(CancellationToken cancellationToken);

    /// <summary>Waits until it ends.</summary>
    /// <exception cref="TaskException">It ended with a failure.</exception>
    Task WaitAsync(CancellationToken cancellationToken);

    /// <summary>The same, for a task whose status changes while it runs: each new status is passed to <paramref name="report"/>.</summary>
    Task WaitAsync(Action<ContainerStatus> report, CancellationToken cancellationToken) => WaitAsync(cancellationToken);

    /// <summary>Its start or run has failed, and no shutdown follows: gives up its addresses and volumes.</summary>
    Task AfterFailureAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    /// <summary>Stops it with its signal, and kills it after its grace.</summary>
    Task ShutdownAsync(CancellationToken cancellationToken);

    /// <summary>Ends a task that was never started, without a call to its runtime: gives up its addresses.</summary>
    void Abandon()
    {
    }

    /// <summary>Its removal is to leave its anonymous volumes.</summary>
    void KeepVolumes()
    {
    }

    /// <summary>Removes what it left behind, running or not.</summary>
    Task RemoveAsync(CancellationToken cancellationToken);

    /// <summary>Container or process id and exit code, as far as known.</summary>
    Task<ContainerStatus?> GetStatusAsync(CancellationToken cancellationToken);

    /// <summary>The ports that it has published on this machine since it was started, with the numbers that they have; null when it publishes none.</summary>
    Task<PortStatus?> GetPortsAsync(CancellationToken cancellationToken) => Task.FromResult<PortStatus?>(null);

    /// <summary>
    /// What the task has written, the oldest first, without its context. Unlike all others it may be called at any time, and again while it still yields.
    /// </summary>
    /// <param name="options">What of it. When it is followed, the end is the task's; else the present state of things.</param>
    /// <param name="cancellationToken">Ends it.</param>
    /// <exception cref="TaskException">There is nothing to read.</exception>
    IAsyncEnumerable<LogMessage> ReadLogsAsync(LogSubscriptionOptions options, CancellationToken cancellationToken) => AsyncEnumerable.Empty<LogMessage>();

    /// <summary>Its health checks, and its processes if asked. It may be called at any time.</summary>
    /// <exception cref="TaskException">Its runtime does not answer.</exception>
    Task<TaskInspection> InspectAsync(bool listsProcesses, CancellationToken cancellationToken) =>
        throw new TaskException("this task cannot be inspected");

    /// <summary>Opens a session in the task. Like reading logs, it may be called at any time. For a one-off task's command, the task is prepared but not started.</summary>
    /// <exception cref="TaskException">The session cannot be opened.</exception>
    Task<IExecChannel> OpenAsync(ExecRequest request, CancellationToken cancellationToken) => throw new TaskException("this task does not support sessions");
}

/// <summary>A step of a task failed.</summary>
/// <param name="message">For the user: it becomes the task's error.</param>
/// <param name="isTemporary">True when the same step may succeed later.</param>
/// <param name="exitCode">Exit code of the process; 0 if there was none.</param>
/// <param name="inner">The cause.</param>
public sealed class TaskException(string message, bool isTemporary = false, int exitCode = 0, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>True when the same step may succeed later.</summary>
    public bool IsTemporary { get; } = isTemporary;

    /// <summary>Exit code of the process; 0 if there was none.</summary>
    public int ExitCode { get; } = exitCode;

    /// <summary>A process has exited with a status other than 0. The cause may be empty.</summary>
    internal static TaskException OfExit(long code, string cause) =>
        new($"task: non-zero exit ({code}){(cause.Length > 0 ? ": " : "")}{cause}", exitCode: (int)code);
}
